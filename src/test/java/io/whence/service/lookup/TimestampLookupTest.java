package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.whence.grpc.GrpcCalls;
import io.whence.grpc.RecordedResponses;
import io.whence.service.call.Caller;
import io.whence.service.call.Connection;
import io.whence.service.call.EventLoopQueue;
import io.whence.v1.Origin;
import io.whence.v1.TimestampQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TimestampLookupTest extends TimestampLookupFixture {
  @Test
  void allPartitionsInMemory_respondsImmediatelyEvenIfTheWorkerPoolIsFull() {
    loop.workersAreFull = true;

    send(query("memory", 3, 1, 3));

    assertThat(loop.work).isEmpty();
    assertThat(loop.loopTasks).isEmpty();
    assertThat(partitions()).containsExactly(3, 1, 3);
    assertThat(answers.status()).isEqualTo("OK");
    assertThat(runner.callsInFlight()).isZero();
    assertThat(events).containsExactly("at_or_after found 3");
  }

  @Test
  void lookupNeedsFileIo_continuesOnAWorkerWithoutRepeatingFinishedPartitions() {
    send(query("mixed"));

    assertThat(loop.work).hasSize(1);
    assertThat(resolver.fromMemory).isEqualTo(7);
    assertThat(resolver.fromFiles).isZero();
    loop.runWork();

    assertThat(partitions()).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
    assertThat(response().getResults(0).getAnswers(7).getOrigin())
        .isEqualTo(Origin.ORIGIN_LOG_SCAN);
    assertThat(resolver.fromMemory).isEqualTo(9);
    assertThat(resolver.fromFiles).isEqualTo(1);
  }

  @Test
  void lookupNeedsFileIoWhileWorkerPoolIsFull_failsAsOverloaded() {
    loop.workersAreFull = true;

    send(query("mixed"));

    assertThat(answers.status()).isEqualTo("RESOURCE_EXHAUSTED");
    assertThat(events).containsExactly("overload");
    assertThat(runner.callsInFlight()).isZero();
  }

  @Test
  void longRunningLookup_yieldsTheEventLoopBetweenTimeSlices() {
    resolver.beforeMemory(() -> loop.nanos += 1_000);
    loop.workersAreFull = true;

    send(query("memory"));

    assertThat(answers.messages).isEmpty();
    int yields = 0;
    while (!loop.loopTasks.isEmpty()) {
      assertThat(loop.loopTasks).hasSize(1);
      loop.loopTasks.remove().run();
      yields++;
    }
    assertThat(yields).isBetween(25, 50);
    assertThat(partitions()).isEqualTo(IntStream.range(0, 10_000).boxed().toList());
  }

  @Test
  void largeCalls_runSeriallyWithoutDelayingSmallOnes() {
    resolver.beforeMemory(() -> loop.nanos += 1_000);
    List<RecordedResponses> large = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      RecordedResponses answer = new RecordedResponses();
      large.add(answer);
      GrpcCalls.sliced(many, answer, scope -> call(request(query("memory")), scope));
    }
    assertThat(resolver.fromMemory).isZero();

    for (int slice = 1; large.get(49).messages.isEmpty(); slice++) {
      assertThat(loop.loopTasks).hasSize(1);
      loop.loopTasks.remove().run();
      int done = (int) large.stream().filter(answer -> !answer.messages.isEmpty()).count();
      // At most one large call is in progress.
      assertThat(resolver.fromMemory).isBetween(done * 10_000, (done + 1) * 10_000);
      if (slice % 100 == 0) {
        RecordedResponses small = new RecordedResponses();
        GrpcCalls.sliced(many, small, scope -> call(request(query("memory", 1)), scope));
        assertThat(small.status()).isEqualTo("OK");
        resolver.fromMemory--;
      }
    }
    assertThat(loop.loopTasks).isEmpty();
    assertThat(large).extracting(RecordedResponses::status).containsOnly("OK");
    assertThat(many.callsInFlight()).isZero();
  }

  @Test
  void largeCallsThatNeedFileIo_useALimitedNumberOfWorkers() {
    logs.put("files", 300, partition -> onDisk);
    List<RecordedResponses> large = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      RecordedResponses answer = new RecordedResponses();
      large.add(answer);
      GrpcCalls.sliced(many, answer, scope -> call(request(query("files")), scope));
    }
    loop.runLoop();
    assertThat(loop.work).hasSize(EventLoopQueue.MAX_WORKER_TASKS);

    loop.runAll();

    assertThat(large).extracting(RecordedResponses::status).containsOnly("OK");
    assertThat(many.callsInFlight()).isZero();
  }

  @Test
  void failedLargeCalls_doNotBlockLaterOnes() {
    logs.put("files", 300, partition -> onDisk);
    loop.workersAreFull = true;
    List<RecordedResponses> large = new ArrayList<>();
    for (int i = 0; i < 2 * EventLoopQueue.MAX_WORKER_TASKS; i++) {
      RecordedResponses answer = new RecordedResponses();
      large.add(answer);
      GrpcCalls.sliced(many, answer, scope -> call(request(query("files")), scope));
    }
    loop.runAll();
    assertThat(large).extracting(RecordedResponses::status).containsOnly("RESOURCE_EXHAUSTED");

    GrpcCalls.sliced(many, answers, scope -> call(request(query("memory")), scope));
    loop.runAll();

    assertThat(answers.status()).isEqualTo("OK");
    assertThat(many.callsInFlight()).isZero();
  }

  @Test
  void largeCalls_areScheduledRoundRobinByConnection() {
    Caller first = new Caller(null, new Connection());
    Caller second = new Caller(null, new Connection());
    List<String> completionOrder = new ArrayList<>();
    List<RecordedResponses> all = new ArrayList<>();
    for (Caller caller : List.of(first, first, first, second)) {
      RecordedResponses answer = new RecordedResponses();
      all.add(answer);
      Context.current()
          .withValue(GrpcCalls.CALLER, caller)
          .run(
              () -> GrpcCalls.sliced(many, answer, scope -> call(request(query("memory")), scope)));
    }
    while (!loop.loopTasks.isEmpty()) {
      loop.loopTasks.remove().run();
      for (int i = 0; i < all.size(); i++) {
        if (all.get(i).completed && !completionOrder.contains("call " + i)) {
          completionOrder.add("call " + i);
        }
      }
    }

    assertThat(completionOrder).containsExactly("call 0", "call 1", "call 3", "call 2");
  }

  @Test
  void tooManyQueriesForUnknownTopics_areRejectedByThePartitionLimit() {
    TimestampQuery[] queries = new TimestampQuery[LIMIT + 1];
    Arrays.fill(queries, query("unknown"));
    send(queries);

    assertThat(answers.status()).isEqualTo("INVALID_ARGUMENT");
    assertThat(String.valueOf(answers.failure))
        .contains("queries[20000]: 20001 partitions exceed the limit of 20000");
    assertThat(logs.topicLookups).isZero();
  }
}
