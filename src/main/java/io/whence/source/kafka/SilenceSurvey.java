package io.whence.source.kafka;

import com.google.common.cache.Cache;
import io.whence.model.HeapShare;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.source.SilenceCheck;
import io.whence.source.TopicActivity;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.replica.LeaderOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.OffsetSpec;

/**
 * Runs the {@link SilenceCheck}s of a source's topics with ListOffsets. The counts of a stopped
 * topic do not change, so they are cached, and the topics that exceed one survey's lookups get
 * their turn in the next. Blocks. Thread-safe.
 */
final class SilenceSurvey {
  /** Each lookup by time reads the broker's disk. */
  private static final int MAX_LOOKUPS = 5_000;

  private static final int LOOKUPS_PER_PARTITION = 4;

  private final KafkaAdmin admin;
  private final Cache<Slice, Long> counts =
      HeapShare.ESTIMATES.cache(4, (slice, count) -> 120).build();

  /** A non-empty partition. */
  record Log(TopicPartition partition, long startOffset, long endOffset, long maxTimestampMs) {}

  record Topic(String name, TopicId id, TopicActivity activity, List<Log> logs) {}

  private record Slice(String topic, TopicId id, long lastMs, long edgeMs) {}

  private record Check(Topic topic, SilenceCheck state) {
    boolean isDone() {
      return state.nextEdgeMs().isEmpty();
    }

    long lastMs() {
      return topic.activity().maxTimestampMs().orElse(0);
    }

    Slice slice() {
      return new Slice(topic.name(), topic.id(), lastMs(), state.nextEdgeMs().orElseThrow());
    }

    List<Log> logsInSlice() {
      long edgeMs = slice().edgeMs();
      return topic.logs().stream().filter(log -> log.maxTimestampMs() >= edgeMs).toList();
    }
  }

  SilenceSurvey(KafkaAdmin admin) {
    this.admin = admin;
  }

  /** Returns each topic's activity by name, with its silence if it was found to have stopped. */
  Map<String, TopicActivity> check(List<Topic> topics) throws InterruptedException {
    List<Check> checks =
        topics.stream()
            .map(topic -> new Check(topic, new SilenceCheck(topic.activity())))
            .sorted(Comparator.comparingLong(Check::lastMs).reversed())
            .toList();
    checks.forEach(this::addCachedCounts);
    List<Check> pending = select(checks.stream().filter(check -> !check.isDone()).toList());
    while (!pending.isEmpty()) {
      measureNextSlice(pending);
    }
    Map<String, TopicActivity> results = new HashMap<>();
    checks.forEach(check -> results.put(check.topic().name(), check.state().result()));
    return results;
  }

  private void addCachedCounts(Check check) {
    while (!check.isDone()) {
      Long count = counts.getIfPresent(check.slice());
      if (count == null) {
        return;
      }
      check.state().add(count);
    }
  }

  /** Returns the checks that fit the limit and cannot reach tiered storage. */
  private List<Check> select(List<Check> candidates) throws InterruptedException {
    Set<TopicPartition> partitions = new HashSet<>();
    candidates.forEach(
        check -> check.topic().logs().forEach(log -> partitions.add(log.partition())));
    // Brokers without tiered storage may reject this request, which reads no disk.
    var localStarts = admin.awaitOffsets(partitions, each -> OffsetSpec.earliestLocal());
    List<Check> selected = new ArrayList<>();
    int remaining = MAX_LOOKUPS;
    for (Check check : candidates) {
      List<Log> logs = check.topic().logs();
      boolean isTiered =
          logs.stream()
              .anyMatch(
                  log -> {
                    LeaderOffset local = localStarts.get(log.partition());
                    return local != null && local.offset() > log.startOffset();
                  });
      if (!isTiered && LOOKUPS_PER_PARTITION * logs.size() <= remaining) {
        remaining -= LOOKUPS_PER_PARTITION * logs.size();
        selected.add(check);
      }
    }
    return selected;
  }

  /** Advances the checks by one slice, and removes those that have finished or failed. */
  private void measureNextSlice(List<Check> pending) throws InterruptedException {
    Map<TopicPartition, OffsetSpec> lookups = new HashMap<>();
    for (Check check : pending) {
      OffsetSpec edge = OffsetSpec.forTimestamp(check.slice().edgeMs());
      check.logsInSlice().forEach(log -> lookups.put(log.partition(), edge));
    }
    var edges =
        admin.awaitOffsets(lookups.keySet(), each -> Objects.requireNonNull(lookups.get(each)));
    pending.removeIf(
        check -> !check.logsInSlice().stream().allMatch(log -> edges.containsKey(log.partition())));
    for (Check check : pending) {
      long count = 0;
      for (Log log : check.logsInSlice()) {
        LeaderOffset first = Objects.requireNonNull(edges.get(log.partition()));
        count += first.isFound() ? Math.max(0, log.endOffset() - first.offset()) : 0;
      }
      counts.put(check.slice(), count);
      check.state().add(count);
    }
    pending.removeIf(Check::isDone);
  }
}
