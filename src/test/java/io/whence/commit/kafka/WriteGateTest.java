package io.whence.commit.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.kafka.Deadline;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Queues writes while the brokers of all groups except "healthy" are unavailable. */
class WriteGateTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final ExecutorService threads =
      Executors.newFixedThreadPool(KafkaGroupOptions.EXECUTOR_THREADS);
  private final GroupQueues queues = new GroupQueues(threads);
  private final CompletableFuture<Map<TopicPartition, WhenceException>> election =
      new CompletableFuture<>();
  private final WriteGate gate =
      new WriteGate(
          needs ->
              needs.group().equals("healthy")
                  ? CompletableFuture.completedFuture(Map.of())
                  : election);
  private final List<String> written = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    election.complete(Map.of());
    threads.shutdownNow();
  }

  private CompletableFuture<Boolean> write(
      String group, String name, Consumer<WriteGate.Ticket> beforeWriting) {
    WriteGate.Ticket ticket =
        gate.newTicket(() -> new WriteReadiness.Needs(group, false, Set.of(), List.of()));
    return queues.run(
        group,
        () ->
            ticket.run(
                () -> {
                  beforeWriting.accept(ticket);
                  return written.add(name);
                }));
  }

  @Test
  void moreGroupsOnAHungBrokerThanThreads_doNotStarveAHealthyGroup() {
    AtomicInteger blocked = new AtomicInteger();
    Consumer<WriteGate.Ticket> block =
        ticket -> {
          blocked.incrementAndGet();
          election.join();
        };
    var waiting = IntStream.range(0, 200).mapToObj(i -> write("g" + i, "late", block)).toList();

    assertThat(write("healthy", "first", ticket -> {})).succeedsWithin(LIMIT);

    assertThat(blocked).hasValueLessThanOrEqualTo(WriteGate.MAX_UNCHECKED_WRITES);
    election.complete(Map.of());
    waiting.forEach(write -> assertThat(write).succeedsWithin(LIMIT));
    assertThat(written).hasSize(201).startsWith("first");
  }

  @Test
  void writeOnAReservedThreadIsAlwaysRejected_timesOutAtItsFirstDeadline() {
    for (int i = 0; i < WriteGate.MAX_UNCHECKED_WRITES; i++) {
      var unused = write("g" + i, "late", ticket -> election.join());
    }
    await()
        .atMost(LIMIT)
        .until(() -> election.getNumberOfDependents() == WriteGate.MAX_UNCHECKED_WRITES);
    var rejection = new CoordinatorNotAvailableException("too few replicas");

    var rejected =
        write(
            "healthy",
            "never",
            ticket ->
                ticket.retryListener(Deadline.in(Duration.ofMillis(200))).beforeRetry(rejection));

    assertThat(rejected)
        .failsWithin(LIMIT)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(TimeoutException.class)
        .withCause(rejection);
  }

  @Test
  void deferredWrite_waitsOnlyOnceAndStaysFirstInItsGroup() {
    var first = write("g", "first", WriteGate.Ticket::defer);
    var second = write("g", "second", ticket -> {});
    await().atMost(LIMIT).until(() -> election.getNumberOfDependents() > 0);
    assertThat(first).isNotDone();

    election.complete(Map.of());

    assertThat(second).succeedsWithin(LIMIT);
    assertThat(written).containsExactly("first", "second");
  }

  @Test
  void coordinatorStaysUnavailable_failsTheWriteWithoutRunningIt() {
    WhenceException failure = WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "no coordinator");
    election.completeExceptionally(failure);

    assertThatThrownBy(write("g", "first", WriteGate.Ticket::defer)::join).hasCause(failure);

    assertThat(write("g", "second", ticket -> {})).succeedsWithin(LIMIT);
    assertThat(written).containsExactly("second");
  }

  @Test
  void wait_isCancelledOnlyOnceEveryCallerHasCancelled() {
    Cancellation cancelled =
        () -> {
          throw WhenceException.of(ErrorReason.DEADLINE_EXCEEDED, "cancelled");
        };
    var some =
        new WriteReadiness.Needs("g", false, Set.of(), List.of(cancelled, Cancellation.NONE));
    var all = new WriteReadiness.Needs("g", false, Set.of(), List.of(cancelled, cancelled));

    assertThatCode(some::checkCallers).doesNotThrowAnyException();
    assertThatThrownBy(all::checkCallers).hasMessage("cancelled");
  }
}
