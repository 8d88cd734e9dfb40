package io.whence.lag;

import com.google.common.collect.Maps;
import com.google.common.primitives.ImmutableIntArray;
import io.whence.commit.Group;
import io.whence.commit.GroupKind;
import io.whence.commit.GroupOffsets;
import io.whence.commit.Membership;
import io.whence.lookup.PeerViews;
import io.whence.model.TopicPartition;
import io.whence.service.group.KnownGroups;
import io.whence.source.LogSource;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Creates lag surveys and results for tests. */
public final class Lags {
  private Lags() {}

  public static LagSurvey survey(LogSource source, InstantSource clock, Group... groups) {
    return survey(source, new LagMonitor(clock, AllowedDelays.DEFAULT), new KnownGroups(groups));
  }

  public static LagSurvey survey(LogSource source, LagMonitor monitor, GroupOffsets offsets) {
    return new LagSurvey(source, offsets, name -> true, monitor, () -> PeerViews.NONE);
  }

  /** Returns the lag of a group without members, a forecast or verdicts. */
  public static TopicLag of(String group, String topic, long offsets, long records, long timeMs) {
    return of(group, topic, offsets, records, timeMs, LagForecast.UNKNOWN, assignment(0, 0, 0));
  }

  public static TopicLag of(
      String group,
      String topic,
      long offsets,
      long records,
      long timeMs,
      LagForecast forecast,
      TopicLag.Assignment assignment) {
    return new TopicLag(
        group,
        topic,
        known(offsets),
        known(records),
        known(timeMs),
        forecast,
        assignment,
        orUnknown(Map.of()));
  }

  public static TopicLag.Assignment assignment(int partitions, int uncommitted, long backlog) {
    return new TopicLag.Assignment(known(partitions), uncommitted, backlog);
  }

  private static OptionalLong known(long value) {
    return value < 0 ? OptionalLong.empty() : OptionalLong.of(value);
  }

  private static Map<LagRule, Verdict> orUnknown(Map<LagRule, Verdict> verdicts) {
    return Maps.toMap(
        List.of(LagRule.values()), rule -> verdicts.getOrDefault(rule, Verdict.UNKNOWN));
  }

  public static TopicLag withVerdicts(TopicLag lag, Map<LagRule, Verdict> verdicts) {
    return new TopicLag(
        lag.group(),
        lag.topic(),
        lag.offsetLag(),
        lag.recordLag(),
        lag.timeLagMs(),
        lag.forecast(),
        lag.assignment(),
        orUnknown(verdicts));
  }

  public static List<TopicLag> withoutVerdicts(LagPollResult result) {
    return result.lags().stream().map(lag -> withVerdicts(lag, Map.of())).toList();
  }

  /** Returns the key for a partition of topic "t". */
  static LagLookup lookup(int partition) {
    return new LagLookup(new TopicPartition("t", partition), Optional.empty());
  }

  /** Returns the assignments of one member that holds a whole topic and is named after it. */
  static Assignments holding(String topic, int partitions) {
    return new Assignments(
        OptionalInt.of(1),
        IntStream.range(0, partitions)
            .mapToObj(each -> new TopicPartition(topic, each))
            .collect(Collectors.toSet()),
        Set.of(topic),
        ImmutableIntArray.of(topic.hashCode()),
        true);
  }

  /** Returns a stable group with one member for partition 0 of each topic. */
  public static Membership listeners(String... topics) {
    return new Membership(
        GroupKind.CLASSIC,
        Membership.State.STABLE,
        Stream.of(topics)
            .map(
                topic ->
                    new Membership.Member(
                        topic, "app", "host", List.of(new TopicPartition(topic, 0))))
            .toList());
  }
}
