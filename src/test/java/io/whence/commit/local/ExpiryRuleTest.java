package io.whence.commit.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupState;
import io.whence.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Kafka's expiry rules, with the timestamps from Kafka's own tests. */
class ExpiryRuleTest {
  private static final ExpiryRule RULE = new ExpiryRule(Duration.ofMillis(500));
  private static final List<TopicPartition> BOTH_PARTITIONS =
      List.of(new TopicPartition("orders", 0), new TopicPartition("orders", 1));

  /** Returns a group that committed one offset at time 500 and another at time 700. */
  private static Group group(GroupState state) {
    TreeMap<Integer, CommittedOffset> offsets =
        new TreeMap<>(Map.of(0, committed(500, -1), 1, committed(700, -1)));
    return Group.of("billing", state, new TreeMap<>(Map.of("orders", offsets)));
  }

  private static CommittedOffset committed(long commitTimeMs, long expiryMs) {
    return new CommittedOffset(7, -1, "", commitTimeMs, expiryMs, null, -1, 0);
  }

  @Test
  void standaloneConsumerGroup_eachOffsetExpiresOneRetentionPeriodAfterItsCommit() {
    Group group = group(GroupState.SIMPLE);
    assertThat(RULE.expiredPartitions(group, 999)).isEmpty();
    assertThat(RULE.expiredPartitions(group, 1_000)).containsExactly(BOTH_PARTITIONS.get(0));
    assertThat(RULE.expiredPartitions(group, 1_200)).isEqualTo(BOTH_PARTITIONS);
  }

  @Test
  void emptyClassicGroup_allOffsetsExpireOneRetentionPeriodAfterLastMemberLeft() {
    Group group = group(new GroupState(GroupKind.CLASSIC, 0, 2_000));
    assertThat(RULE.expiredPartitions(group, 2_499)).isEmpty();
    assertThat(RULE.expiredPartitions(group, 2_500)).isEqualTo(BOTH_PARTITIONS);
  }

  @Test
  void groupWithMembersOrUnknownMembership_offsetsNeverExpire() {
    for (GroupState state :
        List.of(new GroupState(GroupKind.CLASSIC, 2, 0), GroupState.UNREADABLE)) {
      Group group = group(state);
      assertThat(RULE.expiredPartitions(group, Long.MAX_VALUE)).isEmpty();
      assertThat(RULE.expiresAtMs(group, committed(500, -1))).isEmpty();
    }
  }

  @Test
  void explicitExpiryTimeInCommit_overridesRetentionRules() {
    Group group = group(new GroupState(GroupKind.CLASSIC, 2, 0));
    assertThat(RULE.expiresAtMs(group, committed(500, 1_500))).hasValue(1_500);
  }

  @Test
  void unlimitedRetention_offsetsNeverExpire() {
    ExpiryRule unlimited = new ExpiryRule(Duration.ofMillis(Long.MAX_VALUE));
    assertThat(unlimited.expiredPartitions(group(GroupState.SIMPLE), Long.MAX_VALUE)).isEmpty();
  }
}
