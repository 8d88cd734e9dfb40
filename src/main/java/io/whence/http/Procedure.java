package io.whence.http;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.vertx.core.buffer.Buffer;
import io.whence.service.Operations;
import io.whence.service.call.Operation;
import io.whence.service.call.WorkerPool;
import io.whence.service.encoding.EncodedMessage;
import io.whence.v1.ClusterServiceGrpc;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.HistogramServiceGrpc;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.ResolverServiceGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;

/**
 * An RPC that is exposed over HTTP. Pairs the RPC's gRPC method descriptor with the {@link
 * Operation} that implements it. Immutable.
 */
record Procedure(MethodDescriptor<?, ?> method, Object operation) {
  /** The services that are exposed over HTTP. Internal services must never be listed here. */
  private static final List<ServiceDescriptor> PUBLIC_SERVICES =
      List.of(
          ClusterServiceGrpc.getServiceDescriptor(),
          ExportServiceGrpc.getServiceDescriptor(),
          GroupOffsetsServiceGrpc.getServiceDescriptor(),
          HistogramServiceGrpc.getServiceDescriptor(),
          LogServiceGrpc.getServiceDescriptor(),
          ResolverServiceGrpc.getServiceDescriptor());

  /** Returns all unary and server-streaming RPCs. */
  static List<Procedure> all(Operations operations) {
    return PUBLIC_SERVICES.stream()
        .flatMap(service -> service.getMethods().stream())
        .filter(method -> method.getType().clientSendsOneMessage())
        .map(method -> new Procedure(method, find(operations, method)))
        .toList();
  }

  private static Object find(Operations operations, MethodDescriptor<?, ?> method) {
    String rpc = Objects.requireNonNull(method.getBareMethodName());
    String field = Character.toLowerCase(rpc.charAt(0)) + rpc.substring(1);
    try {
      return Operations.class.getField(field).get(operations);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Operations must declare " + field, e);
    }
  }

  String name() {
    return Objects.requireNonNull(method.getBareMethodName());
  }

  String path() {
    return "/" + method.getFullMethodName();
  }

  boolean isStream() {
    return !method.getType().serverSendsOneMessage();
  }

  String contentType() {
    return isStream() ? "application/connect+json" : "application/json";
  }

  WorkerPool pool() {
    return isStream() ? WorkerPool.LOOKUPS : unary().pool();
  }

  @SuppressWarnings("unchecked") // Safe: parse() returns this RPC's request type.
  Operation<Message, Object> unary() {
    return (Operation<Message, Object>) operation;
  }

  @SuppressWarnings("unchecked")
  Operation.Streaming<Message, Object> stream() {
    return (Operation.Streaming<Message, Object>) operation;
  }

  Message parse(Buffer body) {
    Buffer json = isStream() ? Envelopes.unwrap(body) : body;
    return JsonMessages.parse(json.getBytes(), prototype(method.getRequestMarshaller()));
  }

  Buffer serializeResponse(Object response) {
    Buffer json =
        Buffer.buffer(
            JsonMessages.print(
                response instanceof EncodedMessage encoded ? decode(encoded) : (Message) response));
    return isStream() ? Envelopes.message(json) : json;
  }

  private Message decode(EncodedMessage encoded) {
    try (encoded) {
      return prototype(method.getResponseMarshaller())
          .getParserForType()
          .parseFrom(encoded.buffer());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Message prototype(MethodDescriptor.Marshaller<?> marshaller) {
    return (Message)
        Objects.requireNonNull(
            ((MethodDescriptor.PrototypeMarshaller<?>) marshaller).getMessagePrototype());
  }
}
