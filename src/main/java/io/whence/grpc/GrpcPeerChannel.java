package io.whence.grpc;

import com.google.common.base.Throwables;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.service.peer.Peer;
import io.whence.service.peer.PeerChannel;
import io.whence.service.peer.PeerMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client for the {@link PeerGrpcService} of another Whence node. It opens an additional
 * connection when all existing connections have reached the server's limit on concurrent streams,
 * so that long-lived streaming calls cannot delay lookups. Thread-safe.
 */
public final class GrpcPeerChannel implements PeerChannel {
  private static final int MAX_RESPONSE_BYTES = 256 << 20;

  private final String source;
  private final Cluster cluster;
  private final Member member;
  private final Function<String, ManagedChannelBuilder<?>> channelBuilderFactory;
  private final int callsPerConnection;

  @GuardedBy("this")
  private final List<PeerConnection> connections = new ArrayList<>();

  private record PeerConnection(ManagedChannel channel, Semaphore callPermits) {}

  /**
   * Creates a channel to a node. {@code channelBuilderFactory} takes a {@code HOST:PORT} address
   * and returns a channel builder with its threads and TLS configured.
   */
  public GrpcPeerChannel(
      String source,
      Cluster cluster,
      Member member,
      Function<String, ManagedChannelBuilder<?>> channelBuilderFactory,
      int callsPerConnection) {
    this.source = source;
    this.cluster = cluster;
    this.member = member;
    this.channelBuilderFactory = channelBuilderFactory;
    this.callsPerConnection = callsPerConnection;
  }

  @Override
  public <Q extends Message, R extends Message> CompletableFuture<R> call(
      PeerMethod<Q, R> method, Q request, Duration timeout) {
    return start(
        PeerGrpcService.descriptor(method, MethodType.UNARY),
        CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS),
        request,
        message -> {});
  }

  @Override
  public <Q extends Message, R extends Message> CompletableFuture<?> stream(
      PeerMethod<Q, R> method, Q request, Consumer<R> onMessage) {
    return start(
        PeerGrpcService.descriptor(method, MethodType.SERVER_STREAMING),
        CallOptions.DEFAULT,
        request,
        onMessage);
  }

  private <Q, R> CompletableFuture<R> start(
      MethodDescriptor<Q, R> method, CallOptions options, Q request, Consumer<R> onMessage) {
    Metadata headers = new Metadata();
    headers.put(PeerGrpcService.SOURCE, source);
    headers.put(PeerGrpcService.TOKEN, cluster.token(member));
    // Use the root context, so that pings and forwarded writes are not cancelled together with the
    // client call that triggered them.
    Context previous = Context.ROOT.attach();
    try {
      PeerConnection connection = acquire();
      ClientCall<Q, R> call = connection.channel().newCall(method, options);
      PeerResponseListener<R> responses = new PeerResponseListener<>(onMessage);
      call.start(responses, headers);
      call.request(Integer.MAX_VALUE);
      call.sendMessage(request);
      call.halfClose();
      var unused =
          responses.result.whenComplete(
              (ignored, failure) -> {
                connection.callPermits().release();
                if (failure != null) {
                  call.cancel("the response is no longer needed", null);
                }
              });
      return responses.result;
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(
          Peer.unreachable(member, String.valueOf(e.getMessage())));
    } finally {
      Context.ROOT.detach(previous);
    }
  }

  private synchronized PeerConnection acquire() {
    for (PeerConnection connection : connections) {
      if (connection.callPermits().tryAcquire()) {
        return connection;
      }
    }
    ManagedChannel channel =
        channelBuilderFactory
            .apply(member.address())
            .directExecutor()
            .maxInboundMessageSize(MAX_RESPONSE_BYTES)
            .build();
    PeerConnection connection = new PeerConnection(channel, new Semaphore(callsPerConnection - 1));
    connections.add(connection);
    return connection;
  }

  @Override
  public void disconnect() {
    List<PeerConnection> openConnections;
    synchronized (this) {
      openConnections = List.copyOf(connections);
      connections.clear();
    }
    openConnections.forEach(connection -> connection.channel().shutdownNow());
  }

  /**
   * Receives the responses of one call, and accepts them only if they carry the authentication
   * token of the node that was called.
   */
  private final class PeerResponseListener<R> extends ClientCall.Listener<R> {
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final Consumer<R> consumer;
    private @Nullable R lastMessage;

    PeerResponseListener(Consumer<R> consumer) {
      this.consumer = consumer;
    }

    @Override
    public void onHeaders(Metadata headers) {
      if (!isFromMember(headers)) {
        result.completeExceptionally(Peer.unreachable(member, "another process responded"));
      }
    }

    @Override
    public void onMessage(R message) {
      if (!result.isDone()) {
        lastMessage = message;
        consumer.accept(message);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (status.isOk() && lastMessage != null) {
        result.complete(lastMessage);
      } else {
        result.completeExceptionally(
            GrpcErrors.parse(status, trailers)
                .filter(failure -> isFromMember(trailers))
                .orElseGet(() -> Peer.unreachable(member, describe(status))));
      }
    }

    private boolean isFromMember(Metadata metadata) {
      return cluster
          .authenticate(GrpcContexts.header(metadata, PeerGrpcService.TOKEN))
          .filter(member::equals)
          .isPresent();
    }
  }

  private static String describe(Status status) {
    if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "no response in time";
    }
    Throwable cause = status.getCause();
    return Objects.requireNonNullElse(
        cause == null ? status.getDescription() : Throwables.getRootCause(cause).getMessage(),
        status.getCode().name());
  }
}
