package io.whence.service.group;

import static io.whence.service.group.ResetCalls.LATEST;
import static io.whence.service.group.ResetCalls.topic;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.commit.ChangeCause;
import io.whence.commit.CommitEntry;
import io.whence.commit.CommitRequest;
import io.whence.commit.Expected;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.v1.AppliedReset;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scope of a reset without named topics, and the reporting of excluded topics. */
class ResetScopeTest {
  @TempDir Path directory;
  private ResetCalls calls;

  @BeforeEach
  void open() throws IOException {
    calls = new ResetCalls(directory);
  }

  @AfterEach
  void close() throws IOException {
    calls.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "g-bykey-repartition",
        "g-join-subscription-registration-topic",
        "g-join-subscription-response-topic",
        "g-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic",
        "g-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000014-topic"
      })
  void kafkaStreamsInternalTopic_isResetOnlyIfExplicitlyRequested(String internal) {
    consume(internal);
    calls.commit("g", 0, 0);

    PlanResetResponse plan = calls.plan(LATEST);

    assertThat(plan.getPartitions(0).getOutcome()).isEqualTo(PlanOutcome.PLAN_OUTCOME_SKIP);
    assertThat(plan.getWarningsList()).anyMatch(text -> text.contains("unless named: " + internal));
    assertThat(applied(plan)).containsExactly("orders");

    PlanResetResponse named = calls.plan(LATEST, topic(internal));
    assertThat(named.getPartitions(0).getWarnings(0)).contains("Kafka Streams internal topic");
    assertThat(applied(named)).containsExactly(internal);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "other-bykey-repartition",
        "gg-x-repartition",
        "g-orders-changelog",
        "g-repartition-input"
      })
  void ordinaryTopicWithNameSimilarToStreamsInternalTopic_isReset(String input) {
    consume(input);

    PlanResetResponse plan = calls.plan(LATEST);

    assertThat(plan.getWarningsList()).isEmpty();
    assertThat(applied(plan)).containsExactly(input);
  }

  @Test
  void partitionsWithoutCommittedOffset_planWarnsThatTheyAreOmitted() {
    calls.commit("g", 0, 0);

    assertThat(calls.plan(LATEST).getWarningsList())
        .singleElement()
        .asString()
        .endsWith("name their topics: orders");
    assertThat(calls.plan(LATEST, topic("orders", 0)).getWarningsList()).isEmpty();
  }

  @Test
  void unknownGroupWithoutTopics_failsWithNoSuchGroup() {
    assertThatThrownBy(() -> calls.plan(LATEST)).hasMessageStartingWith("no such group: 'g'");
  }

  private List<String> applied(PlanResetResponse plan) {
    return calls.apply(plan.getPlanId(), request -> {}).getPartitionsList().stream()
        .map(AppliedReset::getTopic)
        .toList();
  }

  /** Creates a topic with one record that the group has not read. */
  private void consume(String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    calls.source.createTopic(topic, 1, Map.of());
    calls.append(partition, ResetCalls.FIRST_MS);
    var entry = new CommitEntry(partition, 0, -1, "", Expected.ANYTHING, -1, null, true, false);
    calls
        .offsets
        .commit(
            new CommitRequest("g", List.of(entry), "", false, false, "", ChangeCause.COMMIT),
            Cancellation.NONE)
        .durable()
        .toCompletableFuture()
        .join();
  }
}
