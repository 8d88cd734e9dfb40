package io.whence.commit.kafka;

import static io.whence.commit.kafka.GroupBroker.await;
import static io.whence.commit.kafka.GroupBroker.commit;
import static io.whence.commit.kafka.Writes.TOPIC;
import static io.whence.commit.kafka.Writes.anywhere;
import static io.whence.commit.kafka.Writes.request;
import static io.whence.commit.kafka.Writes.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.OffsetChange;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Reads offset history from a real broker's offsets topic. */
class OffsetsHistoryIT {
  private static final TopicPartition P0 = new TopicPartition(TOPIC, 0);
  private static final TopicPartition P1 = new TopicPartition(TOPIC, 1);

  private static GroupBroker cluster;
  private static KafkaGroupOffsets offsets;

  @BeforeAll
  static void start() {
    cluster = GroupBroker.start(Map.of("offsets.topic.num.partitions", "7"));
    offsets = cluster.open();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void severalCommits_historyListsThemNewestFirst() {
    long startMs = System.currentTimeMillis();
    for (int offset = 1; offset <= 6; offset++) {
      commit(offsets, request("moved", write(0, offset), write(1, 10 - offset / 6)));
      commit(offsets, request("moved-too", write(0, offset + 1)));
    }
    commit(offsets, request("moved", anywhere(0, 2)));

    var histories = offsets.histories("moved", 4, Cancellation.NONE);
    assertThat(histories.apply(P0))
        .extracting(OffsetChange::newOffset)
        .containsExactly(2L, 6L, 5L, 4L);
    assertThat(histories.apply(P0))
        .extracting(OffsetChange::previousOffset)
        .containsExactly(6L, 5L, 4L, 3L);
    assertThat(histories.apply(P0))
        .extracting(OffsetChange::changedAtMs)
        .allSatisfy(ms -> assertThat(ms).isBetween(startMs, System.currentTimeMillis()))
        .isSortedAccordingTo(Comparator.reverseOrder());
    assertThat(histories.apply(new TopicPartition(TOPIC, 2))).isEmpty();
    assertThat(offsets.histories("moved", 100, Cancellation.NONE).apply(P0)).hasSize(7);
    assertThat(offsets.histories("never", 5, Cancellation.NONE).apply(P0)).isEmpty();
  }

  @Test
  void offsetDeleted_historyOmitsEarlierCommits() {
    commit(offsets, request("removed", write(0, 3), write(1, 4)));
    await(offsets.deleteOffsets("removed", List.of(P0), Cancellation.NONE));
    assertThat(offsets.history("removed", P0, 5, Cancellation.NONE)).isEmpty();
    commit(offsets, request("removed", write(0, 8)));

    var histories = offsets.histories("removed", 5, Cancellation.NONE);
    assertThat(histories.apply(P0)).extracting(OffsetChange::newOffset).containsExactly(8L);
    assertThat(histories.apply(P0)).extracting(OffsetChange::previousOffset).containsExactly(-1L);
    assertThat(histories.apply(P1)).extracting(OffsetChange::newOffset).containsExactly(4L);
  }

  @Test
  void groupsInDifferentConsumerOffsetsPartitions_historyReturnsEachGroupsCommit() {
    // The last name hashes to Integer.MIN_VALUE.
    for (String group : List.of("a", "orders-billing", "polygenelubricants")) {
      commit(offsets, request(group, write(0, 4)));
      assertThat(offsets.history(group, P0, 5, Cancellation.NONE))
          .as(group)
          .extracting(OffsetChange::newOffset)
          .containsExactly(4L);
    }
    assertThat("polygenelubricants".hashCode()).isEqualTo(Integer.MIN_VALUE);
  }
}
