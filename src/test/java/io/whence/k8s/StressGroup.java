package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.PartitionLag;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/** One caller's consumer group, with the offsets that it must have. Not thread-safe. */
final class StressGroup {
  private final StressCalls calls;
  private final Random random;
  private final String name;

  /** By partition. A topic is absent while its offsets are deleted or being changed. */
  private final Map<StressTopic, List<Long>> committed = new HashMap<>();

  StressGroup(StressCalls calls, Random random, String name) {
    this.calls = calls;
    this.random = random;
    this.name = name;
  }

  /** Commits every partition with a request ID, as the client libraries do. */
  void commit(StressTopic topic) {
    committed.remove(topic);
    List<Long> offsets = random.longs(topic.partitions, 0, topic.history).boxed().toList();
    var request =
        new StringBuilder(
            "group: '%s' request_id: '%s' atomic: %b"
                .formatted(
                    name, new UUID(random.nextLong(), random.nextLong()), random.nextBoolean()));
    for (int p = 0; p < topic.partitions; p++) {
      request.append(" entries {topic: '" + topic + "' partition: " + p);
      request.append(" allow_rewind: true next_offset: " + offsets.get(p) + "}");
    }
    var call = calls.of(GroupOffsetsServiceGrpc.getCommitOffsetMethod(), topic, request.toString());
    var results = call.response().getResultsList();
    assertThat(results).map(result -> result.getOffsetNow()).isEqualTo(offsets);
    if (random.nextInt(8) == 0) {
      assertThat(call.response().getResultsList()).as("a repeated request ID").isEqualTo(results);
    }
    committed.put(topic, offsets);
  }

  private List<Long> ensureCommitted(StressTopic topic) {
    if (!committed.containsKey(topic)) {
      commit(topic);
    }
    return committed.get(topic);
  }

  private String scope(StressTopic topic) {
    return "group: '%s' topics {topic: '%s'}".formatted(name, topic);
  }

  void fetch(StressTopic topic) {
    List<Long> expected = ensureCommitted(topic);
    assertThat(storedOffsets(topic)).isEqualTo(expected);
  }

  private List<Long> storedOffsets(StressTopic topic) {
    var response =
        calls
            .of(
                GroupOffsetsServiceGrpc.getFetchOffsetMethod(),
                topic,
                "queries {" + scope(topic) + "}")
            .response();
    return response.getResults(0).getOffsetsList().stream()
        .filter(offset -> offset.hasCommitted())
        .map(offset -> offset.getCommitted().getNextOffset())
        .toList();
  }

  void lag(StressTopic topic) {
    List<Long> expected = ensureCommitted(topic);
    long endBefore = topic.acknowledgedEnd();
    var response =
        calls
            .of(
                GroupOffsetsServiceGrpc.getGetGroupLagMethod(),
                topic,
                "queries {" + scope(topic) + "}")
            .response();
    List<PartitionLag> lags = response.getResults(0).getPartitionsList();
    assertThat(lags).map(PartitionLag::getCommittedOffset).isEqualTo(expected);
    for (PartitionLag lag : lags) {
      long unread = topic.requiredEnd(lag.getBounds(), endBefore) - lag.getCommittedOffset();
      assertThat(lag.getOffsetLag()).as("%s", lag).isEqualTo(unread);
      assertThat(lag.getNextUnread().getTimestampMs())
          .as("%s", lag)
          .isEqualTo(topic.timestamp(lag.getPartition(), lag.getCommittedOffset()));
      if (lag.hasRecordLag()) {
        assertThat(lag.getRecordLag()).as("%s", lag).isEqualTo(unread);
      }
    }
  }

  void reset(StressTopic topic) {
    long time = topic.pastTime(random);
    List<Long> expected =
        topic.allPartitions().stream()
            .map(
                p ->
                    topic
                        .scan(p, topic.acknowledgedEnd(), ms -> ms >= time)
                        .findFirst()
                        .orElseThrow())
            .toList();
    String request = scope(topic) + " no_index: true target {at_or_after {epoch_ms: " + time + "}}";
    var plan = calls.of(GroupOffsetsServiceGrpc.getPlanResetMethod(), topic, request).response();
    assertThat(plan.getPartitionsList())
        .map(planned -> planned.getPlannedOffset())
        .isEqualTo(expected);
    committed.remove(topic);
    calls
        .of(
            GroupOffsetsServiceGrpc.getApplyResetMethod(),
            topic,
            "plan_id: '" + plan.getPlanId() + "'")
        .response();
    assertThat(storedOffsets(topic)).isEqualTo(expected);
    committed.put(topic, expected);
  }

  /** Lists the groups of all callers. */
  void list(StressTopic topic) {
    ensureCommitted(topic);
    var response =
        calls.of(GroupOffsetsServiceGrpc.getListGroupsMethod(), "", "page_size: 1000").response();
    assertThat(response.getGroupsList())
        .filteredOn(group -> group.getGroup().equals(name))
        .singleElement()
        .matches(group -> group.getTopicsList().contains(topic.name));
  }

  void deleteOffsets(StressTopic topic) {
    delete(topic, calls.of(GroupOffsetsServiceGrpc.getDeleteOffsetMethod(), topic, scope(topic)));
  }

  void deleteGroup(StressTopic topic) {
    committed.keySet().retainAll(Set.of(topic));
    delete(
        topic,
        calls.of(GroupOffsetsServiceGrpc.getDeleteGroupMethod(), "", "group: '" + name + "'"));
  }

  private void delete(StressTopic topic, StressCalls.Call<?, ?> deletion) {
    ensureCommitted(topic);
    committed.remove(topic);
    deletion.acceptingOnRetry("UNKNOWN_GROUP").responses();
    assertThat(storedOffsets(topic)).isEmpty();
  }
}
