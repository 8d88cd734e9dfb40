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
 * The client of {@link PeerGrpcService}. It opens another connection when the existing ones reach
 * the server's stream limit, so that watches cannot delay lookups. Thread-safe.
 */
public final class GrpcPeerChannel implements PeerChannel {
  private static final int MAX_RESPONSE_BYTES = 256 << 20;

  private final String source;
  private final Cluster cluster;
  private final Member member;
  private final Function<String, ManagedChannelBuilder<?>> builders;
  private final int callsPerConnection;

  @GuardedBy("this")
  private final List<Link> links = new ArrayList<>();

  private record Link(ManagedChannel channel, Semaphore calls) {}

  /** {@code builders} configures the threads and TLS of a channel to {@code HOST:PORT}. */
  public GrpcPeerChannel(
      String source,
      Cluster cluster,
      Member member,
      Function<String, ManagedChannelBuilder<?>> builders,
      int callsPerConnection) {
    this.source = source;
    this.cluster = cluster;
    this.member = member;
    this.builders = builders;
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
    // Pings and started writes must outlive the client call whose context is current.
    Context previous = Context.ROOT.attach();
    try {
      Link link = acquire();
      ClientCall<Q, R> call = link.channel().newCall(method, options);
      Responses<R> responses = new Responses<>(onMessage);
      call.start(responses, headers);
      call.request(Integer.MAX_VALUE);
      call.sendMessage(request);
      call.halfClose();
      var unused =
          responses.result.whenComplete(
              (ignored, failure) -> {
                link.calls().release();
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

  private synchronized Link acquire() {
    for (Link link : links) {
      if (link.calls().tryAcquire()) {
        return link;
      }
    }
    ManagedChannel channel =
        builders
            .apply(member.address())
            .directExecutor()
            .maxInboundMessageSize(MAX_RESPONSE_BYTES)
            .build();
    Link link = new Link(channel, new Semaphore(callsPerConnection - 1));
    links.add(link);
    return link;
  }

  @Override
  public void disconnect() {
    List<Link> open;
    synchronized (this) {
      open = List.copyOf(links);
      links.clear();
    }
    open.forEach(link -> link.channel().shutdownNow());
  }

  /** Accepts messages and errors only from the member that the call was meant for. */
  private final class Responses<R> extends ClientCall.Listener<R> {
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final Consumer<R> consumer;
    private @Nullable R last;

    Responses(Consumer<R> consumer) {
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
        last = message;
        consumer.accept(message);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (status.isOk() && last != null) {
        result.complete(last);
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
