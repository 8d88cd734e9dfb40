package io.whence.grpc;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import io.whence.model.WhenceException;
import io.whence.service.PeerRoute;
import io.whence.service.access.PeerIdentity;
import io.whence.service.call.Caller;
import io.whence.service.call.Dispatcher;
import io.whence.service.peer.PeerMethod;
import java.util.List;
import java.util.Objects;

/**
 * Passes calls from other Whence nodes to the dispatcher. This is the only service that accepts
 * peer tokens, which the nodes of a Whence cluster use to authenticate to each other. It
 * authenticates the calling node before reading the request, and returns this node's token so that
 * the caller can authenticate the response.
 */
public final class PeerGrpcService {
  static final Metadata.Key<String> SOURCE =
      Metadata.Key.of("whence-peer-source", Metadata.ASCII_STRING_MARSHALLER);
  static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("whence-peer-token", Metadata.ASCII_STRING_MARSHALLER);
  private static final String NAME = "whence.peer.v1.PeerService";

  private final Dispatcher dispatcher;
  private final ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(NAME);

  private PeerGrpcService(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /**
   * Builds the service definition. The gRPC server must install the {@link
   * GrpcContexts#recordCaller} interceptor.
   */
  public static ServerServiceDefinition bind(Dispatcher dispatcher, List<PeerRoute> routes) {
    PeerGrpcService peerService = new PeerGrpcService(dispatcher);
    peerService.add(
        PeerMethod.PING,
        MethodType.UNARY,
        ServerCalls.asyncUnaryCall(
            (request, observer) -> {
              observer.onNext(request);
              observer.onCompleted();
            }));
    for (PeerRoute route : routes) {
      if (route instanceof PeerRoute.Unary<?, ?> unary) {
        peerService.addUnary(unary);
      } else {
        peerService.addStream((PeerRoute.Streaming<?, ?>) route);
      }
    }
    return SafeParsing.of(peerService.service.build());
  }

  static <Q extends Message, R extends Message> MethodDescriptor<Q, R> descriptor(
      PeerMethod<Q, R> method, MethodType type) {
    return MethodDescriptor.newBuilder(
            ProtoUtils.marshaller(method.request()), ProtoUtils.marshaller(method.response()))
        .setFullMethodName(MethodDescriptor.generateFullMethodName(NAME, method.name()))
        .setType(type)
        .build();
  }

  private <Q extends Message, R extends Message> void addUnary(PeerRoute.Unary<Q, R> route) {
    add(
        route.method(),
        MethodType.UNARY,
        ServerCalls.asyncUnaryCall(
            (request, observer) ->
                UnaryCall.run(dispatcher, route.operation(), request, observer)));
  }

  private <Q extends Message, R extends Message> void addStream(PeerRoute.Streaming<Q, R> route) {
    add(
        route.method(),
        MethodType.SERVER_STREAMING,
        ServerCalls.asyncServerStreamingCall(
            (request, observer) ->
                ServerStreamCall.run(dispatcher, route.operation(), request, observer)));
  }

  private <Q extends Message, R extends Message> void add(
      PeerMethod<Q, R> method, MethodType type, ServerCallHandler<Q, R> handler) {
    service.addMethod(
        descriptor(method, type), (call, headers) -> start(method.name(), call, headers, handler));
  }

  private <Q, R> ServerCall.Listener<Q> start(
      String rpc, ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> handler) {
    Caller caller;
    try {
      caller =
          dispatcher.authenticatePeer(
              rpc,
              GrpcContexts.current().caller(),
              GrpcContexts.header(headers, SOURCE),
              GrpcContexts.header(headers, TOKEN));
    } catch (WhenceException e) {
      StatusRuntimeException failure = GrpcErrors.status(e);
      call.close(failure.getStatus(), Objects.requireNonNull(failure.getTrailers()));
      return new ServerCall.Listener<>() {};
    }
    PeerIdentity peer = Objects.requireNonNull(caller.peer());
    return Contexts.interceptCall(
        Context.current().withValue(GrpcContexts.CALLER, caller),
        withResponseToken(peer.cluster().token(peer.member()), call),
        headers,
        handler);
  }

  private static <Q, R> ServerCall<Q, R> withResponseToken(String token, ServerCall<Q, R> call) {
    return new SimpleForwardingServerCall<>(call) {
      @Override
      public void sendHeaders(Metadata headers) {
        headers.put(TOKEN, token);
        super.sendHeaders(headers);
      }

      @Override
      public void close(Status status, Metadata trailers) {
        if (!status.isOk()) {
          trailers.put(TOKEN, token); // A failed call may send only trailers.
        }
        super.close(status, trailers);
      }
    };
  }
}
