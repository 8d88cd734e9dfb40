package io.whence.source.kafka.index;

import io.whence.model.TopicId;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks, for each topic, the lookups that had to be sent to the brokers. A topic is indexed once
 * the number of such lookups within {@link #PERIOD} reaches the threshold.
 *
 * <p>The earliest time that these lookups queried is also recorded, and a topic with such a time is
 * called <i>primed</i>. If a {@code local_only} lookup (one that must not query the brokers)
 * arrives later, the topic is indexed from that time. Thread-safe.
 */
final class LookupHistory {
  static final Duration PERIOD = Duration.ofHours(1);

  private final int threshold;
  private final Map<TopicId, LookupCount> counts = new ConcurrentHashMap<>();
  private final Map<TopicId, Long> primedTimes = new ConcurrentHashMap<>();

  /** The number of lookups since {@code startMs}, and the earliest time that they queried. */
  private record LookupCount(long startMs, int count, long fromMs) {
    LookupCount plus(LookupCount next) {
      return next.startMs - startMs >= PERIOD.toMillis()
          ? next
          : new LookupCount(startMs, count + 1, Math.min(fromMs, next.fromMs));
    }
  }

  LookupHistory(int threshold) {
    this.threshold = threshold;
  }

  /**
   * Counts a lookup. If the count reaches the threshold, resets it and returns the earliest queried
   * time. Otherwise returns empty.
   */
  OptionalLong count(TopicId topic, long fromMs, long nowMs) {
    LookupCount lookups = counts.merge(topic, new LookupCount(nowMs, 1, fromMs), LookupCount::plus);
    if (lookups.count() < threshold) {
      return OptionalLong.empty();
    }
    counts.remove(topic);
    return OptionalLong.of(lookups.fromMs());
  }

  /** Records a queried time, and returns whether it is the earliest recorded for the topic. */
  boolean prime(TopicId topic, long fromMs) {
    Long previousMs = primedTimes.get(topic);
    primedTimes.merge(topic, Math.max(0, fromMs), Math::min);
    return previousMs == null || Math.max(0, fromMs) < previousMs;
  }

  @Nullable Long primedMs(TopicId topic) {
    return primedTimes.get(topic);
  }

  Map<TopicId, Long> primedTimes() {
    return Map.copyOf(primedTimes);
  }

  void forget(TopicId topic) {
    counts.remove(topic);
    primedTimes.remove(topic);
  }

  void retain(Set<TopicId> topics) {
    counts.keySet().retainAll(topics);
    primedTimes.keySet().retainAll(topics);
  }
}
