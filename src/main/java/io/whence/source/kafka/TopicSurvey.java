package io.whence.source.kafka;

import io.whence.model.TopicPartition;
import io.whence.source.KafkaStatistics.TimeRange;
import io.whence.source.TopicActivity;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.replica.FollowedTopic;
import io.whence.source.kafka.replica.LeaderOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;

/**
 * Measures the traffic and time range of topics with ListOffsets, in a few requests per broker. Its
 * methods block. Thread-safe.
 */
record TopicSurvey(KafkaAdmin admin) {
  /**
   * The ListOffsets results of a survey. A partition is omitted if its start or end offset could
   * not be listed. The last two maps hold the results of the MAX_TIMESTAMP lookup and the lookup by
   * time, which are sent only for nonempty partitions.
   */
  private record SurveyOffsets(
      Set<TopicPartition> emptyPartitions,
      Map<TopicPartition, LeaderOffset> startOffsets,
      Map<TopicPartition, LeaderOffset> endOffsets,
      Map<TopicPartition, LeaderOffset> maxTimestampOffsets,
      Map<TopicPartition, LeaderOffset> firstOffsetsAtOrAfter) {
    OptionalLong maxTimestampMs(TopicPartition partition) {
      return timestamp(maxTimestampOffsets, partition);
    }

    Optional<TopicActivity> activity(TopicPartition partition, long nowMs) {
      if (emptyPartitions.contains(partition)) {
        return Optional.of(TopicActivity.empty(nowMs));
      }
      return Optional.ofNullable(firstOffsetsAtOrAfter.get(partition))
          .map(
              first ->
                  new TopicActivity(
                      nowMs, maxTimestampMs(partition), offsetsFrom(partition, first), false));
    }

    SilenceSurvey.Log log(TopicPartition partition) {
      return new SilenceSurvey.Log(
          partition,
          Objects.requireNonNull(startOffsets.get(partition)).offset(),
          Objects.requireNonNull(endOffsets.get(partition)).offset(),
          maxTimestampMs(partition).orElseThrow());
    }

    long offsetsFrom(TopicPartition partition, LeaderOffset first) {
      long end = Objects.requireNonNull(endOffsets.get(partition)).offset();
      return first.isFound() ? Math.max(0, end - first.offset()) : 0;
    }
  }

  /** Returns the activity by topic name, omitting a topic if any of its partitions failed. */
  Map<String, TopicActivity> activity(List<FollowedTopic> topics, long nowMs, SilenceSurvey silence)
      throws InterruptedException {
    SurveyOffsets results =
        listSurveyOffsets(
            topics, OptionalLong.of(Math.max(0, nowMs - TopicActivity.RECENT.toMillis())));
    List<SilenceSurvey.Topic> measured = new ArrayList<>();
    for (FollowedTopic topic : topics) {
      List<TopicActivity> partitionActivity =
          partitions(topic).flatMap(each -> results.activity(each, nowMs).stream()).toList();
      if (partitionActivity.size() == topic.count()) {
        List<SilenceSurvey.Log> logs =
            partitions(topic)
                .filter(each -> results.maxTimestampMs(each).isPresent())
                .map(results::log)
                .toList();
        TopicActivity total =
            partitionActivity.stream().reduce(TopicActivity.empty(nowMs), TopicActivity::plus);
        measured.add(new SilenceSurvey.Topic(topic.name(), topic.id(), total, logs));
      }
    }
    return silence.check(measured);
  }

  /**
   * Returns a topic's time range. Each of its two timestamps is present only if ListOffsets
   * returned it for every nonempty partition.
   */
  TimeRange timeRange(FollowedTopic topic, boolean withFirst) throws InterruptedException {
    SurveyOffsets results =
        listSurveyOffsets(List.of(topic), withFirst ? OptionalLong.of(0) : OptionalLong.empty());
    List<TopicPartition> nonEmpty =
        partitions(topic).filter(each -> !results.emptyPartitions().contains(each)).toList();
    Map<Integer, Long> maxMsByPartition = new HashMap<>();
    for (TopicPartition each : nonEmpty) {
      results.maxTimestampMs(each).ifPresent(ms -> maxMsByPartition.put(each.partition(), ms));
    }
    return new TimeRange(
        results.firstOffsetsAtOrAfter().keySet().containsAll(nonEmpty)
            ? nonEmpty.stream()
                .flatMapToLong(each -> timestamp(results.firstOffsetsAtOrAfter(), each).stream())
                .min()
            : OptionalLong.empty(),
        results.maxTimestampOffsets().keySet().containsAll(nonEmpty)
            ? nonEmpty.stream().flatMapToLong(each -> results.maxTimestampMs(each).stream()).max()
            : OptionalLong.empty(),
        maxMsByPartition);
  }

  private static OptionalLong timestamp(
      Map<TopicPartition, LeaderOffset> responses, TopicPartition partition) {
    LeaderOffset found = responses.get(partition);
    return found == null || found.timestampMs() < 0
        ? OptionalLong.empty()
        : OptionalLong.of(found.timestampMs());
  }

  private static Stream<TopicPartition> partitions(FollowedTopic topic) {
    return IntStream.range(0, topic.count()).mapToObj(n -> new TopicPartition(topic.name(), n));
  }

  private SurveyOffsets listSurveyOffsets(List<FollowedTopic> topics, OptionalLong sinceMs)
      throws InterruptedException {
    // Skip partitions without a leader, which would delay the requests for all other partitions.
    Set<TopicPartition> partitionsWithLeader =
        admin
            .awaitLeaders(
                topics.stream().flatMap(TopicSurvey::partitions).collect(Collectors.toSet()))
            .keySet();
    var starts = admin.awaitOffsets(partitionsWithLeader, each -> OffsetSpec.earliest());
    var ends = admin.awaitOffsets(starts.keySet(), each -> OffsetSpec.latest());
    Set<TopicPartition> empty = new HashSet<>();
    Set<TopicPartition> nonEmpty = new HashSet<>();
    ends.forEach(
        (partition, end) ->
            (Objects.requireNonNull(starts.get(partition)).offset() < end.offset()
                    ? nonEmpty
                    : empty)
                .add(partition));
    return new SurveyOffsets(
        empty,
        starts,
        ends,
        admin.awaitOffsets(nonEmpty, each -> OffsetSpec.maxTimestamp()),
        admin.awaitOffsets(
            sinceMs.isPresent() ? nonEmpty : Set.of(),
            each -> OffsetSpec.forTimestamp(sinceMs.getAsLong())));
  }
}
