package io.whence.lag;

import com.google.common.collect.Maps;
import io.whence.commit.Group;
import io.whence.commit.GroupReadResult;
import io.whence.lag.PartitionProgress.Sample;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reports committed offsets that disappear while records are unread. That ends the group's alerts,
 * and Kafka keeps no record of where the group was.
 */
final class VanishedOffsets {
  private VanishedOffsets() {}

  /**
   * Returns one warning for each group and topic, in the first poll that proves the offsets
   * missing.
   */
  static List<String> warnings(LagForecaster polls, GroupReadResult read, long pollMs) {
    Set<String> unreadable = new HashSet<>();
    for (WhenceException failure : read.failures()) {
      String group = failure.metadata().get("group");
      if (group == null) {
        return List.of(); // A coordinator did not list its groups.
      }
      unreadable.add(group);
    }
    Map<String, Group> groups = new HashMap<>();
    read.groups().forEach(group -> groups.put(group.name(), group));
    Predicate<LagForecaster.Key> isMissing =
        key ->
            !unreadable.contains(key.group())
                && !groups
                    .getOrDefault(key.group(), Group.empty(key.group()))
                    .topics()
                    .contains(key.topic());
    List<String> warnings = new ArrayList<>();
    polls
        .remove(isMissing, pollMs)
        .forEach(
            (key, samples) -> {
              if (samples.values().stream().anyMatch(each -> each.behind() || each.belowStart())) {
                warnings.add(warning(key, Maps.filterValues(samples, Sample::hasCommit)));
              }
            });
    return warnings;
  }

  private static String warning(LagForecaster.Key key, Map<Integer, Sample> samples) {
    return "group '%s' had unread records in topic '%s'; its offsets expired (offsets.retention.minutes), were deleted or are hidden by an ACL; last offsets by partition: %s"
        .formatted(key.group(), key.topic(), Maps.transformValues(samples, Sample::committed));
  }
}
