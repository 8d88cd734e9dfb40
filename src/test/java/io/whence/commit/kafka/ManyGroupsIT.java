package io.whence.commit.kafka;

import static io.whence.commit.kafka.GroupBroker.commit;
import static io.whence.commit.kafka.GroupBroker.committed;
import static io.whence.commit.kafka.Writes.anywhere;
import static io.whence.commit.kafka.Writes.request;
import static io.whence.commit.kafka.Writes.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitResult;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.testkit.ServiceProfile;
import io.whence.testkit.ServiceRelay;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commits for more groups than a server has threads. */
@Tag(Tags.SLOW)
class ManyGroupsIT {
  private static final int SICK_GROUPS = KafkaGroupOptions.EXECUTOR_THREADS + 8;

  private static GroupBroker cluster;
  private final Set<String> rejected = ConcurrentHashMap.newKeySet();
  private volatile boolean recovered;

  @BeforeAll
  static void start() {
    cluster = GroupBroker.start(Map.of(), KafkaGroupOptions.EXECUTOR_THREADS);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void fiveHundredGroups_shareTheirReadsAndKeepTheirOwnGuards() throws IOException {
    try (var relay = new ServiceRelay(ServiceProfile.kafka("relay"), cluster.broker)) {
      KafkaGroupOffsets offsets = open(relay);
      results(submit(offsets, "shared-", 500, i -> write(i % 3, i % 10), Cancellation.NONE));
      AtomicInteger listOffsets = new AtomicInteger();
      relay.editResponses(
          ApiKeys.LIST_OFFSETS, (request, response) -> listOffsets.incrementAndGet());

      var results =
          results(submit(offsets, "shared-", 500, i -> write(i % 3, i % 13), Cancellation.NONE));

      assertThat(listOffsets).hasValueBetween(2, 499);
      for (int i = 0; i < 500; i++) {
        assertThat(results.get(i).previousOffset()).isEqualTo(i % 10);
        assertThat(results.get(i).isApplied())
            .isEqualTo(i % 13 >= i % 10 && i % 13 <= GroupBroker.RECORDS);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "OFFSET_COMMIT, COORDINATOR_NOT_AVAILABLE",
    "TXN_OFFSET_COMMIT, COORDINATOR_NOT_AVAILABLE",
    "INIT_PRODUCER_ID, CONCURRENT_TRANSACTIONS"
  })
  void coordinatorRejectsOnlyWrites_otherGroupsStillCommit(ApiKeys api, Errors error)
      throws IOException {
    var profile =
        ServiceProfile.kafka("relay")
            .rejecting(request -> request.apiKey() == api && reject(request), error.exception());
    try (var relay = new ServiceRelay(profile, cluster.broker)) {
      KafkaGroupOffsets offsets = open(relay);
      CommitEntry entry = api == ApiKeys.OFFSET_COMMIT ? anywhere(0, 3) : write(0, 3);
      var waiting = submit(offsets, "sick-" + api, SICK_GROUPS, i -> entry, Cancellation.NONE);
      await().until(() -> rejected.size() == SICK_GROUPS);

      assertThat(commit(offsets, request("healthy-" + api, entry)))
          .allMatch(CommitResult::isApplied);

      assertThat(waiting).noneMatch(reply -> reply.durable().toCompletableFuture().isDone());
      recovered = true;
      assertThat(results(waiting))
          .extracting(CommitResult::outcome)
          .containsOnly(CommitOutcome.COMMITTED);
      for (int i = 0; i < SICK_GROUPS; i++) {
        assertThat(committed(offsets, "sick-" + api + i, 0)).isEqualTo(3);
      }
    }
  }

  @Test
  void plainCommitIsAppliedDespiteAnErrorAndCancelled_reportsItsOriginalResult()
      throws IOException {
    try (var relay = new ServiceRelay(ServiceProfile.kafka("relay"), cluster.broker)) {
      relay.editResponses(
          ApiKeys.OFFSET_COMMIT,
          (request, response) -> {
            if (reject(request)) {
              var partition =
                  ((OffsetCommitResponseData) response).topics().get(0).partitions().get(0);
              partition.setErrorCode(Errors.COORDINATOR_NOT_AVAILABLE.code());
            }
          });
      Cancellation onceRecovered =
          () -> {
            if (recovered) {
              throw WhenceException.of(ErrorReason.DEADLINE_EXCEEDED, "cancelled");
            }
          };
      var waiting =
          submit(open(relay), "sick-applied-", SICK_GROUPS, i -> anywhere(0, 3), onceRecovered);
      await().until(() -> rejected.size() == SICK_GROUPS);

      recovered = true;

      assertThat(results(waiting))
          .containsOnly(new CommitResult(CommitOutcome.COMMITTED, -1, 3, null));
    }
  }

  private boolean reject(AbstractRequest request) {
    String id;
    if (request instanceof OffsetCommitRequest plain) {
      id = plain.data().groupId();
    } else if (request instanceof TxnOffsetCommitRequest guarded) {
      id = guarded.data().groupId();
    } else {
      id = ((InitProducerIdRequest) request).data().transactionalId();
    }
    if (recovered || !id.contains("sick-")) {
      return false;
    }
    rejected.add(id);
    return true;
  }

  private static KafkaGroupOffsets open(ServiceRelay relay) {
    return cluster.open(
        Duration.ofHours(1),
        KafkaGroupOptions.defaultTransactionPrefix("cluster"),
        Map.of("bootstrap.servers", relay.bootstrapServers()));
  }

  private static List<CommitReply> submit(
      KafkaGroupOffsets offsets,
      String prefix,
      int groups,
      IntFunction<CommitEntry> entry,
      Cancellation cancellation) {
    return IntStream.range(0, groups)
        .mapToObj(i -> offsets.commit(request(prefix + i, entry.apply(i)), cancellation))
        .toList();
  }

  private static List<CommitResult> results(List<CommitReply> replies) {
    replies.forEach(reply -> GroupBroker.await(reply.durable()));
    return replies.stream().map(reply -> reply.results().get(0)).toList();
  }
}
