package io.whence.commit.local;

import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupState;
import io.whence.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Kafka's offset expiry rules. An offset expires when the retention period has passed since its
 * last commit. In a group that uses the classic protocol, all offsets expire together when the
 * retention period has passed since the last member left. Retention does not apply while a group
 * has members. Immutable.
 */
record ExpiryRule(Duration retention) {
  /**
   * Returns when an offset expires unless it is committed again. Returns empty if the offset never
   * expires or its expiry time is unknown.
   */
  OptionalLong expiresAtMs(Group group, CommittedOffset offset) {
    if (offset.explicitExpiryMs().isPresent()) {
      return offset.explicitExpiryMs();
    }
    GroupState state = group.state();
    if (state.memberCount() != 0) {
      return OptionalLong.empty();
    }
    long startMs =
        state.kind() == GroupKind.CLASSIC
            ? state.since().orElse(offset.commitTimeMs())
            : offset.commitTimeMs();
    long expiresAtMs = startMs + retention.toMillis();
    return expiresAtMs < startMs ? OptionalLong.empty() : OptionalLong.of(expiresAtMs);
  }

  List<TopicPartition> expiredPartitions(Group group, long nowMs) {
    List<TopicPartition> expired = new ArrayList<>();
    group.forEach(
        (topic, partition, offset) -> {
          OptionalLong expiresAtMs = expiresAtMs(group, offset);
          if (expiresAtMs.isPresent() && expiresAtMs.getAsLong() <= nowMs) {
            expired.add(new TopicPartition(topic, partition));
          }
        });
    return expired;
  }
}
