package io.whence.source.kafka.index;

import io.whence.model.TopicId;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The lookups that the brokers served, by topic. Enough of them within {@link #PERIOD} start an
 * index. A single one <i>primes</i> its topic, so that a later {@code local_only} lookup starts the
 * index from that time. Thread-safe.
 */
final class LookupHistory {
  static final Duration PERIOD = Duration.ofHours(1);

  private final int threshold;
  private final Map<TopicId, Run> runs = new ConcurrentHashMap<>();
  private final Map<TopicId, Long> primed = new ConcurrentHashMap<>();

  /** The lookups since {@code startMs}, and the earliest time that they queried. */
  private record Run(long startMs, int count, long fromMs) {
    Run plus(Run next) {
      return next.startMs - startMs >= PERIOD.toMillis()
          ? next
          : new Run(startMs, count + 1, Math.min(fromMs, next.fromMs));
    }
  }

  LookupHistory(int threshold) {
    this.threshold = threshold;
  }

  /** Counts a request. At the threshold, returns the earliest queried time and starts over. */
  OptionalLong count(TopicId topic, long fromMs, long nowMs) {
    Run run = runs.merge(topic, new Run(nowMs, 1, fromMs), Run::plus);
    if (run.count() < threshold) {
      return OptionalLong.empty();
    }
    runs.remove(topic);
    return OptionalLong.of(run.fromMs());
  }

  /** Returns whether the time is earlier than any that the topic was primed with. */
  boolean prime(TopicId topic, long fromMs) {
    Long known = primed.get(topic);
    primed.merge(topic, Math.max(0, fromMs), Math::min);
    return known == null || Math.max(0, fromMs) < known;
  }

  @Nullable Long primedMs(TopicId topic) {
    return primed.get(topic);
  }

  Map<TopicId, Long> primed() {
    return Map.copyOf(primed);
  }

  void forget(TopicId topic) {
    runs.remove(topic);
    primed.remove(topic);
  }

  void retain(Set<TopicId> topics) {
    runs.keySet().retainAll(topics);
    primed.keySet().retainAll(topics);
  }
}
