package io.whence.service.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;

import io.whence.commit.Group;
import io.whence.grpc.GrpcCalls;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallScope;
import io.whence.service.call.OpenSources;
import io.whence.source.SourceCatalog;
import io.whence.v1.PlanOutcome;
import io.whence.v1.PlanResetRequest;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.PlannedReset;
import io.whence.v1.ResetTarget;
import io.whence.v1.ResetToSourceGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans moves of a group between two embedded sources. */
class SourceGroupCallsTest {
  @TempDir Path directory;
  private ResetCalls old;
  private ResetCalls now;

  @BeforeEach
  void open() throws IOException {
    old = new ResetCalls(directory.resolve("old"), "old");
    now = new ResetCalls(directory.resolve("now"), "now");
  }

  @AfterEach
  void close() throws IOException {
    old.close();
    now.close();
  }

  private PlanResetResponse plan(String source, String group) {
    return plan(ResetToSourceGroup.newBuilder().setSource(source).setGroup(group));
  }

  private PlanResetResponse plan(ResetToSourceGroup.Builder target) {
    CallScope scope =
        GrpcCalls.scope(
            "PlanReset",
            ResetCalls.NOW_MS,
            new OpenSources(
                new SourceCatalog(List.of(old.source, now.source)),
                Map.of("old", old.offsets, "now", now.offsets)),
            new CallLimits(100, 1, 1, 1, 1, Duration.ofMinutes(2)),
            CallListener.NOOP);
    return now.planner
        .handle(
            PlanResetRequest.newBuilder()
                .setSource("now")
                .setGroup("g")
                .setTarget(ResetTarget.newBuilder().setSourceGroup(target))
                .build(),
            scope)
        .await()
        .indefinitely();
  }

  private WhenceException rejection(String source, String group) {
    return catchThrowableOfType(WhenceException.class, () -> plan(source, group));
  }

  @Test
  void groupWithTheSameName_isTranslatedByTimestamp() {
    old.commit("g", 0, 2);
    old.commit("g", 1, 2);

    PlanResetResponse plan = plan("old", "");

    assertThat(plan.getReady()).isTrue();
    assertThat(plan.getSource()).isEqualTo("now");
    assertThat(plan.hasTargetTimestampMs()).isFalse();
    assertThat(plan.getPartitionsList())
        .extracting(PlannedReset::getPartition, PlannedReset::getPlannedOffset)
        .containsExactly(tuple(0, 2L), tuple(1, 1L));
    assertThat(plan.getPartitions(0).getOutcome()).isEqualTo(PlanOutcome.PLAN_OUTCOME_MOVE);

    assertThat(now.apply(plan.getPlanId(), decision -> {}).getPartitionsCount()).isEqualTo(2);
    assertThat(now.committed(0)).isEqualTo(2);
  }

  @Test
  void groupWithAnotherName_canBeTheOrigin() {
    old.commit("h", 0, 3);

    assertThat(plan("old", "h").getPartitions(0).getPlannedOffset()).isEqualTo(3);
    assertThat(rejection("old", "").reason()).isEqualTo(ErrorReason.UNKNOWN_GROUP);
  }

  @Test
  void invalidOrigin_isRejected() {
    assertThat(rejection("", "").reason()).isEqualTo(ErrorReason.INVALID_ARGUMENT);
    assertThat(rejection("now", "").reason()).isEqualTo(ErrorReason.INVALID_ARGUMENT);
    assertThat(rejection("now", "")).hasMessageContaining("target.source_group.source");
    assertThat(rejection("never", "").reason()).isEqualTo(ErrorReason.UNKNOWN_SOURCE);
  }

  private static ResetToSourceGroup.Builder fromOld() {
    return ResetToSourceGroup.newBuilder().setSource("old");
  }

  @Test
  void renamedMirror_isFoundByPrefixOrName() {
    old.commit("g", 0, 2);
    now.source.createTopic("east.orders", 3, Map.of());
    now.append(
        new TopicPartition("east.orders", 0),
        ResetCalls.FIRST_MS + 1_000,
        ResetCalls.FIRST_MS + 2_000);

    for (var target :
        List.of(
            fromOld().setTopicPrefix("east."),
            fromOld().setTopicPrefix("west.").putTopicNames("orders", "east.orders"))) {
      PlanResetResponse plan = plan(target);
      assertThat(plan.getCreatesGroup()).isTrue();
      assertThat(plan.getPartitionsList())
          .extracting(
              PlannedReset::getTopic, PlannedReset::getOutcome, PlannedReset::getPlannedOffset)
          .containsExactly(tuple("east.orders", PlanOutcome.PLAN_OUTCOME_MOVE, 1L));
    }
  }

  @Test
  void invalidTopicMapping_isRejected() {
    old.commit("g", 0, 2);
    Group group = old.offsets.group("g").orElseThrow();
    Group twoTopics =
        group.with(Map.of("clicks", new TreeMap<>(Map.of(0, group.offset("orders", 0)))));

    assertThatThrownBy(() -> plan(fromOld().putTopicNames("east.orders", "orders")))
        .hasMessageContaining("no offsets for topic 'east.orders'");
    assertThatThrownBy(() -> plan(fromOld().putTopicNames("orders", "")))
        .hasMessageContaining("specify the mirror");
    assertThatThrownBy(() -> plan(fromOld().setTopicPrefix("x".repeat(40_000))))
        .hasMessageContaining("topic_prefix");
    assertThatThrownBy(
            () ->
                MirrorTopics.target(
                    fromOld().putTopicNames("clicks", "orders").build(), old.source, twoTopics))
        .hasMessageContaining("both map to 'orders'");
  }
}
