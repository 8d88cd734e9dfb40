package io.whence.service.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.whence.grpc.GrpcCalls;
import io.whence.grpc.RecordedResponses;
import io.whence.service.lookup.TimestampLookupFixture;
import io.whence.service.lookup.Workspace;
import io.whence.v1.ResolveTimestampRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the fairness, cancellation and deadlines of large calls from several connections on one
 * event loop.
 */
class EventLoopQueueTest extends TimestampLookupFixture {
  private final Connection busyConnection = new Connection();
  private final Connection quietConnection = new Connection();

  @AfterEach
  void assertAllResourcesReleased() {
    loop.runAll();
    assertThat(
            List.of(
                busyConnection.requestMemory().bytes(), quietConnection.requestMemory().bytes()))
        .containsOnly(0L);
    assertThat(many.callsInFlight()).isZero();
    assertThat(loop.timers).isEmpty();
  }

  @BeforeEach
  void putFiles() {
    logs.put("files", 300, partition -> onDisk);
    logs.put("late files", 300, partition -> partition == 299 ? onDisk : inMemory);
  }

  @Test
  void callsWaitingForDisk_doNotDelayInMemoryCallsOnAnyConnection() {
    send(busyConnection, "files", 2 * EventLoopQueue.MAX_WORKER_TASKS);
    loop.runLoop();

    List<RecordedResponses> otherConnection = send(quietConnection, "memory", 2);
    List<RecordedResponses> sameConnection = send(busyConnection, "memory", 2);
    loop.runLoop();

    assertThat(otherConnection).extracting(RecordedResponses::status).containsOnly("OK");
    assertThat(sameConnection).extracting(RecordedResponses::status).containsOnly("OK");
    assertThat(loop.work).isNotEmpty();
  }

  @Test
  void oneConnection_cannotTakeAllWorkerSlots() {
    List<RecordedResponses> first = send(busyConnection, "files", 10);
    loop.runLoop();
    assertThat(loop.work).hasSize(EventLoopQueue.MAX_WORKER_TASKS_PER_CONNECTION);

    List<RecordedResponses> second = send(quietConnection, "files", 10);
    send(new Connection(), "files", 1);
    loop.runLoop();
    assertThat(loop.work).hasSize(EventLoopQueue.MAX_WORKER_TASKS);

    loop.runAll();
    assertThat(first).extracting(RecordedResponses::status).containsOnly("OK");
    assertThat(second).extracting(RecordedResponses::status).containsOnly("OK");
    assertThat(many.callsInFlight()).isZero();
  }

  @Test
  void freedWorkerSlots_areAssignedRoundRobinByConnection() {
    send(busyConnection, "files", 10);
    loop.runLoop();
    List<RecordedResponses> second = send(quietConnection, "files", 1);
    send(new Connection(), "files", 1);
    List<RecordedResponses> third = send(new Connection(), "files", 1);
    loop.runLoop();
    assertThat(loop.work).hasSize(EventLoopQueue.MAX_WORKER_TASKS);

    loop.work.remove().run();
    loop.work.remove().run();
    loop.work.remove().run();
    loop.work.remove().run();
    loop.work.remove().run();
    loop.work.remove().run();

    assertThat(second.get(0).status()).isEqualTo("OK");
    assertThat(third.get(0).status()).isEqualTo("OK");
  }

  @Test
  void noFreeWorkerSlot_callReleasesItsBuffersAndRestartsLater() {
    send(busyConnection, "files", EventLoopQueue.MAX_WORKER_TASKS_PER_CONNECTION);
    loop.runLoop();

    List<RecordedResponses> late = send(busyConnection, "late files", 3);
    loop.runLoop();
    int fromMemory = resolver.fromMemory;
    assertThat(fromMemory).isEqualTo(3 * 299);
    Workspace released = workspaces.acquire();
    assertThat(released.capacity())
        .isGreaterThan(299)
        .isGreaterThan(workspaces.acquire().capacity());
    workspaces.release(released);

    loop.runAll();

    assertThat(resolver.fromMemory).isEqualTo(2 * fromMemory);
    assertThat(late).extracting(RecordedResponses::status).containsOnly("OK");
    answers.messages.addAll(late.get(2).messages);
    assertThat(partitions()).hasSize(300).isSorted();
    assertThat(late.get(0).messages.get(0)).isEqualTo(late.get(2).messages.get(0));
  }

  @Test
  void callCancelledWhileWaitingForWorkerSlot_isNoLongerCountedAsInFlight() {
    send(quietConnection, "files", EventLoopQueue.MAX_WORKER_TASKS_PER_CONNECTION);
    try (Context.CancellableContext client = Context.current().withCancellation()) {
      List<RecordedResponses> cancelled = new ArrayList<>();
      client.run(() -> cancelled.addAll(send(quietConnection, "files", 5)));
      loop.runLoop();
      assertThat(many.callsInFlight()).isEqualTo(7);

      client.cancel(null);
      loop.runLoop();

      assertThat(many.callsInFlight()).isEqualTo(2);
      assertThat(cancelled).extracting(RecordedResponses::status).containsOnly("DEADLINE_EXCEEDED");
    }
    assertThat(loop.timers).hasSize(2);
    loop.runAll();
    assertThat(many.callsInFlight()).isZero();
    assertThat(loop.timers).isEmpty();
    assertThat(resolver.fromFiles).isEqualTo(2 * 300);
  }

  @Test
  void callCancelledWhileWaitingForEventLoop_isNoLongerCountedAsInFlight() {
    resolver.beforeMemory(() -> loop.nanos += 10_000);
    send(busyConnection, "memory", 1);
    List<RecordedResponses> cancelled = new ArrayList<>();
    try (Context.CancellableContext client = Context.current().withCancellation()) {
      client.run(() -> cancelled.addAll(send(busyConnection, "memory", 5)));
      loop.loopTasks.remove().run();
      client.cancel(null);
      // Run the five cancellations and one more slice of the large call, which does not finish.
      for (int i = 0; i < 6; i++) {
        loop.loopTasks.remove().run();
      }
    }

    assertThat(many.callsInFlight()).isEqualTo(1);
    assertThat(cancelled).extracting(RecordedResponses::status).containsOnly("DEADLINE_EXCEEDED");
    assertThat(resolver.fromMemory).isLessThan(1_000);
  }

  @Test
  void callCancelledInWorkerQueue_isNoLongerCountedAsInFlight() {
    try (Context.CancellableContext client = Context.current().withCancellation()) {
      client.run(() -> send(busyConnection, "mixed", 1));
      assertThat(loop.work).hasSize(1);
      client.cancel(null);
      loop.runLoop();
    }

    assertThat(many.callsInFlight()).isZero();
    loop.runAll();
    assertThat(resolver.fromFiles).isZero();
  }

  @Test
  void deadlinePassesWhileQueued_failsWithDeadlineExceeded() {
    send(busyConnection, "files", EventLoopQueue.MAX_WORKER_TASKS_PER_CONNECTION);
    List<RecordedResponses> queued = send(busyConnection, "files", 1);
    loop.runLoop();
    assertThat(loop.timers).hasSize(3);

    loop.timers.get(2).task().run();

    assertThat(queued.get(0).status()).isEqualTo("DEADLINE_EXCEEDED");
    assertThat(many.callsInFlight()).isEqualTo(2);
    loop.timers.get(0).task().run();
    assertThat(many.callsInFlight()).isEqualTo(1);
    loop.runAll();
    assertThat(resolver.fromFiles).isEqualTo(300);
    assertThat(many.callsInFlight()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"mixed", "files"})
  void estimatedQueueTimeExceedsDeadline_callIsRejectedRegardlessOfSize(String topic) {
    loop.expectedWaitNanos = TimeUnit.SECONDS.toNanos(50);
    List<RecordedResponses> admitted = send(quietConnection, topic, 1);
    loop.runLoop();
    assertThat(loop.work).hasSize(1);
    loop.expectedWaitNanos = TimeUnit.SECONDS.toNanos(61);

    List<RecordedResponses> rejected = send(quietConnection, topic, 1);
    loop.runLoop();

    assertThat(loop.work).hasSize(1);
    assertThat(rejected.get(0).status()).isEqualTo("RESOURCE_EXHAUSTED");
    assertThat(rejected.get(0).failure).hasMessageContaining("deadline would pass");
    loop.runAll();
    assertThat(admitted.get(0).status()).isEqualTo("OK");
    assertThat(many.callsInFlight()).isZero();
  }

  @Test
  void longWorkerQueue_doesNotAffectInMemoryCalls() {
    loop.expectedWaitNanos = TimeUnit.HOURS.toNanos(1);

    List<RecordedResponses> calls = send(quietConnection, "memory", 1);
    loop.runLoop();

    assertThat(calls.get(0).status()).isEqualTo("OK");
  }

  private List<RecordedResponses> send(Connection connection, String topic, int count) {
    List<RecordedResponses> calls = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      RecordedResponses responses = new RecordedResponses();
      calls.add(responses);
      ResolveTimestampRequest request = request(query(topic));
      Context.current()
          .withValue(GrpcCalls.CALLER, new Caller(null, connection))
          .run(() -> GrpcCalls.sliced(many, responses, scope -> call(request, scope)));
    }
    return calls;
  }
}
