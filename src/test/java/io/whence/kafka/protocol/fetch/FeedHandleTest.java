package io.whence.kafka.protocol.fetch;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.KafkaFault;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FeedHandleTest {
  private static final FetchedBounds BOUNDS = new FetchedBounds(0, 9, 9, 0, 0);

  private final FeedWorker worker = new FeedWorker();
  private final Thread thread = new Thread(worker, "worker");
  private final List<String> listenerEvents = Collections.synchronizedList(new ArrayList<>());
  private final RecordingFeed feed =
      new RecordingFeed("t", 0, new TopicId(new UUID(0, 1)), new FetchPosition(5, 0));
  private final FeedHandle handle = new FeedHandle(feed, worker, new RecordingListener());

  private final class RecordingListener implements FeedHandle.Listener {
    @Override
    public void onPosition(FeedHandle source, int generation, FetchPosition position) {
      listenerEvents.add(generation + " at " + position.nextOffset());
    }

    @Override
    public void failed(
        FeedHandle source, int generation, int consecutiveFailures, RuntimeException failure) {
      listenerEvents.add(
          generation + " failed " + consecutiveFailures + " " + failure.getMessage());
    }
  }

  @AfterEach
  void stop() throws InterruptedException {
    worker.stop();
    if (!thread.isAlive() && thread.getState() == Thread.State.NEW) {
      thread.start();
    }
    thread.join();
  }

  private void deliver(int generation, Runnable action) {
    worker.submit(handle.deliveryTask(generation, f -> action.run())::run);
  }

  private void runAll() throws Exception {
    CompletableFuture<Void> done = new CompletableFuture<>();
    worker.submit(() -> done.complete(null));
    if (thread.getState() == Thread.State.NEW) {
      thread.start();
    }
    done.get(30, SECONDS);
  }

  private static Runnable throwing() {
    return () -> {
      throw new IllegalStateException("full");
    };
  }

  @Test
  void callbackThrows_laterCallbacksAreSkippedUntilFetchPositionIsReset() throws Exception {
    List<String> executedCalls = Collections.synchronizedList(new ArrayList<>());

    deliver(3, throwing());
    deliver(3, () -> executedCalls.add("3"));
    handle.requestPosition(3);
    handle.requestPosition(4);
    deliver(4, throwing());
    handle.requestPosition(5);
    deliver(5, () -> executedCalls.add("5"));
    deliver(5, throwing());
    runAll();

    assertThat(executedCalls).containsExactly("5");
    assertThat(listenerEvents)
        .containsExactly(
            "3 failed 1 full", "4 at 5", "4 failed 2 full", "5 at 5", "5 failed 1 full");
  }

  @Test
  void errorQueuedAfterRecords_isReportedAfterTheRecordsAreDelivered() throws Exception {
    KafkaFault first = new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, "first");
    KafkaFault last = new KafkaFault(ErrorReason.NOT_AUTHORIZED, "last");

    handle.failed(first);
    worker.submit(handle.deliveryTask(0, f -> f.unchanged(BOUNDS))::run);
    handle.failed(last);
    runAll();

    assertThat(feed.faults()).containsExactly(first, last);
    assertThat(feed.isFailing()).as("no delivery cleared the last fault").isTrue();
  }

  @Test
  void severalErrorsQueuedInARow_onlyLatestIsReported() throws Exception {
    for (int i = 0; i < 10_000; i++) {
      handle.failed(new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, "before " + i));
    }
    worker.submit(handle.deliveryTask(0, f -> f.unchanged(BOUNDS))::run);
    for (int i = 0; i < 10_000; i++) {
      handle.failed(new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, "after " + i));
    }
    handle.requestPosition(0);
    handle.failed(new KafkaFault(ErrorReason.NOT_AUTHORIZED, "last"));
    runAll();
    handle.failed(new KafkaFault(ErrorReason.NOT_AUTHORIZED, "afterwards"));
    runAll();

    assertThat(feed.faults())
        .extracting(KafkaFault::message)
        .containsExactly("before 9999", "after 9999", "last", "afterwards");
    assertThat(listenerEvents).containsExactly("0 at 5");
  }

  @Test
  void callbackThrowsUnexpectedException_reportsInternalErrorAndWorkerThreadContinues()
      throws Exception {
    deliver(
        1,
        () -> {
          throw new UnsatisfiedLinkError("no codec");
        });
    deliver(2, throwing());
    deliver(
        3,
        () -> {
          throw WhenceException.of(ErrorReason.STORAGE_FULL, "already recorded by the feed");
        });
    handle.requestPosition(4);
    runAll();

    assertThat(feed.faults())
        .extracting(KafkaFault::reason)
        .containsExactly(ErrorReason.INTERNAL, ErrorReason.INTERNAL);
    assertThat(feed.faults().get(0).message()).contains("no codec");
    assertThat(listenerEvents).hasSize(4).last().isEqualTo("4 at 5");
  }

  @Test
  void partitionFeedRemoved_itsCallbacksAreNoLongerInvoked() throws Exception {
    deliver(0, () -> feed.fetched(ByteBuffer.allocate(0), BOUNDS));
    runAll();
    int calls = feed.callCount();
    deliver(0, () -> feed.fetched(ByteBuffer.allocate(0), BOUNDS));
    handle.failed(new KafkaFault(ErrorReason.INTERNAL, "none"));

    handle.remove().toCompletableFuture().get(30, SECONDS);
    runAll();

    assertThat(handle.isRemoved()).isTrue();
    assertThat(feed.callCount()).isBetween(calls, calls + 2);
    int callsAfterRemoval = feed.callCount();
    deliver(1, () -> feed.fetched(ByteBuffer.allocate(0), BOUNDS));
    handle.requestPosition(1);
    runAll();
    assertThat(feed.callCount()).isEqualTo(callsAfterRemoval);
  }

  @Test
  void removePartitionFeed_afterWorkerThreadTerminated_completesImmediately() throws Exception {
    runAll();
    worker.stop();
    thread.join();

    CompletionStage<Void> removed = handle.remove();

    assertThat(removed).isCompleted();
    assertThat(worker.isStopped()).isTrue();
  }

  @Test
  void workerThreadStopped_finishesRunningCallbackAndDropsQueuedCallbacks() throws Exception {
    List<String> executedCalls = Collections.synchronizedList(new ArrayList<>());
    CompletableFuture<Void> started = new CompletableFuture<>();
    CompletableFuture<Void> release = new CompletableFuture<>();
    deliver(
        0,
        () -> {
          started.complete(null);
          release.join();
          executedCalls.add("first");
        });
    deliver(0, () -> executedCalls.add("second"));
    thread.start();
    started.get(30, SECONDS);
    CompletionStage<Void> removed = handle.remove();

    worker.stop();
    assertThat(removed).isNotCompleted();
    release.complete(null);
    thread.join();

    assertThat(executedCalls).containsExactly("first");
    assertThat(removed).isCompleted();
  }
}
