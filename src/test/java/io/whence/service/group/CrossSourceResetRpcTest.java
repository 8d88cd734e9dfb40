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

/** Tests resets to a group's position in another embedded source. */
class CrossSourceResetRpcTest {
  @TempDir Path directory;
  private ResetCalls origin;
  private ResetCalls destination;

  @BeforeEach
  void open() throws IOException {
    origin = new ResetCalls(directory.resolve("old"), "old");
    destination = new ResetCalls(directory.resolve("now"), "now");
  }

  @AfterEach
  void close() throws IOException {
    origin.close();
    destination.close();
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
                new SourceCatalog(List.of(origin.source, destination.source)),
                Map.of("old", origin.offsets, "now", destination.offsets)),
            new CallLimits(100, 1, 1, 1, 1, Duration.ofMinutes(2)),
            CallListener.NOOP);
    return destination
        .planner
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
  void resetFromSameGroupInAnotherCluster_translatesOffsetsByTimestamp() {
    origin.commit("g", 0, 2);
    origin.commit("g", 1, 2);

    PlanResetResponse plan = plan("old", "");

    assertThat(plan.getReady()).isTrue();
    assertThat(plan.getSource()).isEqualTo("now");
    assertThat(plan.hasTargetTimestampMs()).isFalse();
    assertThat(plan.getPartitionsList())
        .extracting(PlannedReset::getPartition, PlannedReset::getPlannedOffset)
        .containsExactly(tuple(0, 2L), tuple(1, 1L));
    assertThat(plan.getPartitions(0).getOutcome()).isEqualTo(PlanOutcome.PLAN_OUTCOME_MOVE);

    assertThat(destination.apply(plan.getPlanId(), decision -> {}).getPartitionsCount())
        .isEqualTo(2);
    assertThat(destination.committed(0)).isEqualTo(2);
  }

  @Test
  void resetFromDifferentlyNamedGroupInAnotherCluster_translatesItsOffsets() {
    origin.commit("h", 0, 3);

    assertThat(plan("old", "h").getPartitions(0).getPlannedOffset()).isEqualTo(3);
    assertThat(rejection("old", "").reason()).isEqualTo(ErrorReason.UNKNOWN_GROUP);
  }

  @Test
  void resetFromAnotherCluster_clusterNameEmptyUnknownOrSameAsTarget_isRejected() {
    assertThat(rejection("", "").reason()).isEqualTo(ErrorReason.INVALID_ARGUMENT);
    assertThat(rejection("now", "").reason()).isEqualTo(ErrorReason.INVALID_ARGUMENT);
    assertThat(rejection("now", "")).hasMessageContaining("target.source_group.source");
    assertThat(rejection("never", "").reason()).isEqualTo(ErrorReason.UNKNOWN_SOURCE);
  }

  private static ResetToSourceGroup.Builder fromOrigin() {
    return ResetToSourceGroup.newBuilder().setSource("old");
  }

  @Test
  void renamedMirrorTopic_isMappedByPrefixOrExplicitName() {
    origin.commit("g", 0, 2);
    destination.source.createTopic("east.orders", 3, Map.of());
    destination.append(
        new TopicPartition("east.orders", 0),
        ResetCalls.FIRST_MS + 1_000,
        ResetCalls.FIRST_MS + 2_000);

    for (var target :
        List.of(
            fromOrigin().setTopicPrefix("east."),
            fromOrigin().setTopicPrefix("west.").putTopicNames("orders", "east.orders"))) {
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
    origin.commit("g", 0, 2);
    Group group = origin.offsets.group("g").orElseThrow();
    Group twoTopics =
        group.with(Map.of("clicks", new TreeMap<>(Map.of(0, group.offset("orders", 0)))));

    assertThatThrownBy(() -> plan(fromOrigin().putTopicNames("east.orders", "orders")))
        .hasMessageContaining("no offsets for topic 'east.orders'");
    assertThatThrownBy(() -> plan(fromOrigin().putTopicNames("orders", "")))
        .hasMessageContaining("specify the mirror");
    assertThatThrownBy(() -> plan(fromOrigin().setTopicPrefix("x".repeat(40_000))))
        .hasMessageContaining("topic_prefix");
    assertThatThrownBy(
            () ->
                MirrorTopics.target(
                    fromOrigin().putTopicNames("clicks", "orders").build(),
                    origin.source,
                    twoTopics))
        .hasMessageContaining("both map to 'orders'");
  }
}
