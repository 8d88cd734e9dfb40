package io.whence.server;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolverServiceGrpc.ResolverServiceStub;
import io.whence.v1.StreamResolveTimestampRequest;
import io.whence.v1.StreamResolveTimestampResponse;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A StreamResolveTimestamp call that queues its responses. Thread-safe. */
final class OpenStream implements StreamObserver<StreamResolveTimestampResponse> {
  private final BlockingQueue<StreamResolveTimestampResponse> responses =
      new LinkedBlockingQueue<>();
  private final CompletableFuture<StatusRuntimeException> end = new CompletableFuture<>();
  private final StreamObserver<StreamResolveTimestampRequest> requests;

  OpenStream(ResolverServiceStub stub) {
    requests = stub.streamResolveTimestamp(this);
  }

  /** Sends an at_or_after lookup for partition 0 of a topic. */
  void send(long tag, String topic, long epochMs) {
    requests.onNext(
        StreamResolveTimestampRequest.newBuilder()
            .setTag(tag)
            .setRequest(
                ResolveTimestampRequest.newBuilder()
                    .setSource("embedded")
                    .addQueries(
                        TimestampQuery.newBuilder()
                            .setTopic(topic)
                            .addPartitions(0)
                            .setPosition(
                                Position.newBuilder()
                                    .setAtOrAfter(TimePoint.newBuilder().setEpochMs(epochMs)))))
            .build());
  }

  /** Waits for the next response. */
  StreamResolveTimestampResponse next() throws InterruptedException {
    StreamResolveTimestampResponse response = responses.poll(20, TimeUnit.SECONDS);
    if (response == null) {
      throw new AssertionError("no response; " + end);
    }
    return response;
  }

  /** Discards one response, if it arrives within 10 ms. */
  void poll() throws InterruptedException {
    StreamResolveTimestampResponse unused = responses.poll(10, TimeUnit.MILLISECONDS);
  }

  /** Waits for the call to fail. */
  StatusRuntimeException failure() throws Exception {
    return end.get(60, TimeUnit.SECONDS);
  }

  boolean isOpen() {
    return !end.isDone();
  }

  @Override
  public void onNext(StreamResolveTimestampResponse response) {
    responses.add(response);
  }

  @Override
  public void onError(Throwable failure) {
    end.complete((StatusRuntimeException) failure);
  }

  @Override
  public void onCompleted() {
    end.completeExceptionally(new AssertionError("completed by the server"));
  }
}
