package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.whence.grpc.GrpcCalls;
import io.whence.grpc.RecordedResponses;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallThreads;
import io.whence.service.call.Dispatcher;
import io.whence.service.call.OpenSources;
import io.whence.source.SourceCatalog;
import io.whence.v1.LatestPosition;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimestampLookupSlicesTest extends TimestampLookupFixture {
  @Test
  void unknownTopic_countsTowardsThePartitionLimit() {
    send(query("memory"), query("memory"), query("unknown"));

    assertThat(answers.status()).isEqualTo("INVALID_ARGUMENT");
    assertThat(String.valueOf(answers.failure)).contains("queries[2]: 20001 partitions");
  }

  @Test
  void requestWithManyQueries_yieldsTheEventLoopDuringValidation() {
    ResolveTimestampRequest.Builder request = ResolveTimestampRequest.newBuilder();
    TimestampQuery query =
        TimestampQuery.newBuilder()
            .setTopic("memory")
            .addPartitions(1)
            .setPosition(
                Position.newBuilder()
                    .setAtOrAfter(TimePoint.newBuilder().setRfc3339("2024-01-01T00:00:00Z")))
            .build();
    for (int i = 0; i < 300; i++) {
      request.addQueries(query);
    }
    CallThreads threadsWithAdvancingClock =
        new CallThreads(loop.threads().workers(), () -> loop, () -> loop.nanos += 200_000);
    Dispatcher slow =
        new Dispatcher(
            threadsWithAdvancingClock,
            () -> Instant.EPOCH,
            new CallLimits(LIMIT, 1, 1, 1, 1, Duration.ofMinutes(1)),
            () -> new OpenSources(new SourceCatalog(List.of(logs)), Map.of()),
            CallListener.NOOP);

    GrpcCalls.sliced(slow, answers, scope -> call(request.build(), scope));

    assertThat(logs.topicLookups).isZero();
    loop.runAll();
    assertThat(response().getResultsCount()).isEqualTo(300);
    assertThat(logs.topicLookups).isEqualTo(1);
  }

  @Test
  void partitionListedSeveralTimes_usesOneSnapshotAcrossThreads() {
    List<Integer> snapshotRequests = new ArrayList<>();
    logs.put(
        "moving",
        3,
        partition -> {
          snapshotRequests.add(partition);
          return partition == 2 ? onDisk : inMemory;
        });

    send(query("moving", 0, 0, 2), query("moving"), query("moving", 1, 0));
    loop.runAll();

    assertThat(partitions()).containsExactly(0, 0, 2, 0, 1, 2, 1, 0);
    assertThat(snapshotRequests).containsExactly(0, 2, 1);
  }

  @Test
  void unknownTopicOrCorruptPartition_doesNotFailTheRestOfTheRequest() {
    logs.put(
        "faulty",
        3,
        partition -> {
          if (partition == 1) {
            throw WhenceException.of(ErrorReason.DAMAGED_LOG, "damaged", "path", "/d");
          }
          return inMemory;
        });

    send(
        query("unknown"),
        query("unknown", 4),
        query("faulty", 0, 1, 7),
        query("memory", 1).toBuilder().setExpectPartitionCount(3).build());

    ResolveTimestampResponse response = response();
    assertThat(response.getResults(0).getError().getReason().name())
        .isEqualTo("ERROR_REASON_UNKNOWN_TOPIC");
    assertThat(response.getResults(0).hasPartitionCount()).isFalse();
    assertThat(response.getResults(1).hasError()).isFalse();
    assertThat(reasons(response, 1)).containsExactly("ERROR_REASON_UNKNOWN_TOPIC");
    assertThat(reasons(response, 2))
        .containsExactly("", "ERROR_REASON_DAMAGED_LOG", "ERROR_REASON_UNKNOWN_PARTITION");
    assertThat(response.getResults(2).getPartitionCount()).isEqualTo(3);
    assertThat(response.getResults(3).getError().getMetadataMap())
        .containsEntry("partition_count", "10000");
    assertThat(events).containsExactly("at_or_after found 1", "at_or_after failed 5");
  }

  @Test
  void tooManyPartitions_areRejectedBeforeAnyLookup() {
    send(query("memory"), query("memory"), query("memory", 1));

    assertThat(answers.status()).isEqualTo("INVALID_ARGUMENT");
    assertThat(String.valueOf(answers.failure)).contains("queries[2]: 20001 partitions");
    assertThat(resolver.fromMemory).isZero();
    assertThat(runner.callsInFlight()).isZero();
  }

  @Test
  void cancellationDuringTheLookup_endsTheCallEarly() {
    try (Context.CancellableContext client = Context.current().withCancellation()) {
      resolver.beforeMemory(
          () -> {
            if (resolver.fromMemory == 500) {
              client.cancel(null);
            }
          });
      client.run(() -> send(query("memory")));
      loop.runLoop();
    }
    assertThat(answers.status()).isEqualTo("DEADLINE_EXCEEDED");
    assertThat(resolver.fromMemory).isLessThan(600);
    assertThat(events).containsExactly("abandoned");
  }

  @Test
  void inFlightLimitReached_rejectsEvenInMemoryCalls() {
    send(query("mixed"));
    send(query("mixed"));
    RecordedResponses third = new RecordedResponses();

    GrpcCalls.sliced(runner, third, scope -> call(request(query("memory", 1)), scope));

    assertThat(third.status()).isEqualTo("RESOURCE_EXHAUSTED");
    assertThat(runner.callsInFlight()).isEqualTo(2);
  }

  @Test
  void repeatedLookupWithReusedBuffers_producesTheSameResponse() {
    send(query("memory"), query("unknown", 1), query("mixed", 1, 2));
    loop.runLoop();
    byte[] first = answers.messages.get(0);
    RecordedResponses second = new RecordedResponses();

    GrpcCalls.sliced(
        runner,
        second,
        scope -> call(request(query("memory"), query("unknown", 1), query("mixed", 1, 2)), scope));
    loop.runLoop();

    assertThat(second.messages.get(0)).isEqualTo(first);
  }

  @Test
  void latestPositionQuery_omitsTargetTimestampAndTimeDifferenceFromResponse() {
    send(
        TimestampQuery.newBuilder()
            .setTopic("memory")
            .addPartitions(0)
            .setPosition(Position.newBuilder().setLatest(LatestPosition.getDefaultInstance()))
            .build());

    assertThat(response().getResults(0).hasTargetTimestampMs()).isFalse();
    assertThat(response().getResults(0).getAnswers(0).hasDistanceMs()).isFalse();
    assertThat(response().getResults(0).getAnswers(0).getStalenessMs()).isEqualTo(5);
  }
}
