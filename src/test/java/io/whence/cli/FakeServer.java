package io.whence.cli;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.okhttp.OkHttpServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResponse;
import io.whence.v1.ApplyResetRequest;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.ClusterServiceGrpc.ClusterServiceImplBase;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CreateTopicRequest;
import io.whence.v1.CreateTopicResponse;
import io.whence.v1.DeleteGroupRequest;
import io.whence.v1.DeleteGroupResponse;
import io.whence.v1.DeleteOffsetRequest;
import io.whence.v1.DeleteOffsetResponse;
import io.whence.v1.DeleteTopicRequest;
import io.whence.v1.DeleteTopicResponse;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.DropIndexRequest;
import io.whence.v1.DropIndexResponse;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.FetchOffsetRequest;
import io.whence.v1.FetchOffsetResponse;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.GetHistogramResponse;
import io.whence.v1.GroupOffsetsServiceGrpc.GroupOffsetsServiceImplBase;
import io.whence.v1.HistogramServiceGrpc.HistogramServiceImplBase;
import io.whence.v1.ListGroupsRequest;
import io.whence.v1.ListGroupsResponse;
import io.whence.v1.ListNodesRequest;
import io.whence.v1.ListNodesResponse;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.LogServiceGrpc.LogServiceImplBase;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.ReadRequest;
import io.whence.v1.ReadResponse;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveOffsetResponse;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.ResolverServiceGrpc.ResolverServiceImplBase;
import io.whence.v1.TrimLogRequest;
import io.whence.v1.TrimLogResponse;
import io.whence.v1.WatchTimestampRequest;
import io.whence.v1.WatchTimestampResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A loopback gRPC server that returns queued responses and records the requests. */
public final class FakeServer implements AutoCloseable {
  private final Deque<Supplier<Object>> queuedResponses = new ArrayDeque<>();
  private final List<Object> requests = new CopyOnWriteArrayList<>();
  private final List<Long> deadlineHours = new CopyOnWriteArrayList<>();
  private final List<String> tokens = new CopyOnWriteArrayList<>();
  private final Server server;
  private UnaryOperator<Object> defaultResponder;

  private FakeServer(ServerCredentials credentials) throws IOException {
    server =
        OkHttpServerBuilder.forPort(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
            .addService(new Logs())
            .addService(new Resolver())
            .addService(new Groups())
            .addService(new Histograms())
            .addService(new Cluster())
            .addService(new Exports())
            .intercept(new TokenRecorder())
            .build()
            .start();
  }

  public static FakeServer start() throws IOException {
    return start(InsecureServerCredentials.create());
  }

  public static FakeServer start(ServerCredentials credentials) throws IOException {
    return new FakeServer(credentials);
  }

  public static StatusRuntimeException failure(
      Code code, String reason, String message, Map<String, String> metadata) {
    ErrorInfo info =
        ErrorInfo.newBuilder()
            .setDomain("whence")
            .setReason(reason)
            .putAllMetadata(metadata)
            .build();
    return StatusProto.toStatusRuntimeException(
        Status.newBuilder()
            .setCode(code.getNumber())
            .setMessage(message)
            .addDetails(Any.pack(info))
            .build());
  }

  /** Returns the authorization headers of the calls that had one. */
  public List<String> tokens() {
    return List.copyOf(tokens);
  }

  public String address() {
    return "127.0.0.1:" + server.getPort();
  }

  /** Queues a response. */
  public synchronized FakeServer answer(Object response) {
    queuedResponses.add(() -> response);
    return this;
  }

  /** Sets a function that computes the response whenever the queue is empty. */
  public synchronized FakeServer answerAll(UnaryOperator<Object> responder) {
    defaultResponder = responder;
    return this;
  }

  /** Returns the deadline of each call, in whole hours. */
  List<Long> deadlineHours() {
    return List.copyOf(deadlineHours);
  }

  /** Queues a failure. */
  public synchronized FakeServer fail(RuntimeException failure) {
    queuedResponses.add(
        () -> {
          throw failure;
        });
    return this;
  }

  public <T> T request(Class<T> type) {
    return requests.stream()
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst()
        .orElseThrow(() -> new AssertionError("no " + type.getSimpleName() + " in " + requests));
  }

  public <T> List<T> requests(Class<T> type) {
    return requests.stream().filter(type::isInstance).map(type::cast).toList();
  }

  @Override
  public void close() {
    server.shutdownNow();
    try {
      // Until it terminates, the server may still accept and then reset a connection.
      server.awaitTermination(10, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @SuppressWarnings("unchecked")
  private synchronized <T> void reply(Object request, StreamObserver<T> observer) {
    record(request);
    Supplier<Object> answer = queuedResponses.poll();
    if (answer == null) {
      throw new AssertionError("no queued response for " + request);
    }
    try {
      observer.onNext((T) answer.get());
      observer.onCompleted();
    } catch (RuntimeException e) {
      observer.onError(e);
    }
  }

  /** Streams the queued responses. A queued failure ends the call. */
  @SuppressWarnings("unchecked")
  private synchronized <T> void stream(Object request, StreamObserver<T> observer) {
    record(request);
    try {
      for (Supplier<Object> answer = queuedResponses.poll();
          answer != null;
          answer = queuedResponses.poll()) {
        observer.onNext((T) answer.get());
      }
      observer.onCompleted();
    } catch (RuntimeException e) {
      observer.onError(e);
    }
  }

  private synchronized void record(Object request) {
    requests.add(request);
    Deadline deadline = Context.current().getDeadline();
    deadlineHours.add(deadline == null ? -1 : deadline.timeRemaining(TimeUnit.HOURS));
    if (queuedResponses.isEmpty() && defaultResponder != null) {
      answer(defaultResponder.apply(request));
    }
  }

  private final class Histograms extends HistogramServiceImplBase {
    @Override
    public void getHistogram(
        GetHistogramRequest request, StreamObserver<GetHistogramResponse> observer) {
      reply(request, observer);
    }
  }

  private final class Exports extends ExportServiceGrpc.ExportServiceImplBase {
    @Override
    public void exportRecords(
        ExportRecordsRequest request, StreamObserver<ExportRecordsResponse> observer) {
      reply(request, observer);
    }
  }

  private final class Cluster extends ClusterServiceImplBase {
    @Override
    public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> observer) {
      reply(request, observer);
    }
  }

  private final class Logs extends LogServiceImplBase {
    @Override
    public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void createTopic(
        CreateTopicRequest request, StreamObserver<CreateTopicResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void deleteTopic(
        DeleteTopicRequest request, StreamObserver<DeleteTopicResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void describeTopic(
        DescribeTopicRequest request, StreamObserver<DescribeTopicResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void dropIndex(DropIndexRequest request, StreamObserver<DropIndexResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void trimLog(TrimLogRequest request, StreamObserver<TrimLogResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void append(AppendRequest request, StreamObserver<AppendResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void read(ReadRequest request, StreamObserver<ReadResponse> observer) {
      reply(request, observer);
    }
  }

  private final class Groups extends GroupOffsetsServiceImplBase {
    @Override
    public void commitOffset(
        CommitOffsetRequest request, StreamObserver<CommitOffsetResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void fetchOffset(
        FetchOffsetRequest request, StreamObserver<FetchOffsetResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void deleteOffset(
        DeleteOffsetRequest request, StreamObserver<DeleteOffsetResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void deleteGroup(
        DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void getGroupLag(
        GetGroupLagRequest request, StreamObserver<GetGroupLagResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void planReset(PlanResetRequest request, StreamObserver<PlanResetResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void applyReset(ApplyResetRequest request, StreamObserver<ApplyResetResponse> observer) {
      reply(request, observer);
    }
  }

  private final class Resolver extends ResolverServiceImplBase {
    @Override
    public void watchTimestamp(
        WatchTimestampRequest request, StreamObserver<WatchTimestampResponse> observer) {
      stream(request, observer);
    }

    @Override
    public void resolveTimestamp(
        ResolveTimestampRequest request, StreamObserver<ResolveTimestampResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void resolveWindow(
        ResolveWindowRequest request, StreamObserver<ResolveWindowResponse> observer) {
      reply(request, observer);
    }

    @Override
    public void resolveOffset(
        ResolveOffsetRequest request, StreamObserver<ResolveOffsetResponse> observer) {
      reply(request, observer);
    }
  }

  private final class TokenRecorder implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      Optional.ofNullable(
              headers.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER)))
          .ifPresent(tokens::add);
      return next.startCall(call, headers);
    }
  }
}
