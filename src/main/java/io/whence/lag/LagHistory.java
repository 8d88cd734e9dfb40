package io.whence.lag;

import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the last hour of consumer lag samples for each group and topic of one source (such as a
 * Kafka cluster). Thread-safe.
 */
public final class LagHistory {
  static final int MAX_SAMPLES = 60;

  /** The estimated heap usage of one group's samples for one topic. */
  static final int SERIES_BYTES = 3_000;

  /**
   * Added to a sample's age during downsampling, so that the last few seconds do not take up most
   * of the samples.
   */
  private static final double AGE_BIAS_MS = 60_000;

  private final ExpiringMap<Key, List<Sample>> series;

  /**
   * A group's lag in one topic at one time.
   *
   * @param timeLagMs the largest time lag (the age of the next unread record) of any of the topic's
   *     partitions; negative if unknown
   */
  public record Sample(long timeMs, long offsetLag, long timeLagMs) {}

  private record Key(String group, String topic) {}

  LagHistory(int maxSeries) {
    series = new ExpiringMap<>(maxSeries);
  }

  synchronized void add(String group, String topic, long nowMs, LagSum sum) {
    List<Sample> samples = series.use(new Key(group, topic), nowMs, ArrayList::new);
    samples.removeIf(sample -> nowMs - sample.timeMs() > ExpiringMap.EXPIRY_MS);
    if (!samples.isEmpty()
        && nowMs - samples.get(samples.size() - 1).timeMs() < PartitionProgress.MIN_INTERVAL_MS) {
      return;
    }
    samples.add(new Sample(nowMs, sum.offsetLag(), sum.maxTimeLagMs().orElse(-1)));
    if (samples.size() > MAX_SAMPLES) {
      samples.remove(indexToEvict(samples, nowMs));
    }
  }

  /**
   * Returns the index of the sample whose removal leaves the smallest time gap between its
   * neighbors, relative to the sample's age. The first and last samples are always kept.
   */
  private static int indexToEvict(List<Sample> samples, long nowMs) {
    int best = 1;
    double bestGap = Double.MAX_VALUE;
    for (int i = 1; i < samples.size() - 1; i++) {
      double gapMs = (double) (samples.get(i + 1).timeMs() - samples.get(i - 1).timeMs());
      double gap = gapMs / (AGE_BIAS_MS + (double) (nowMs - samples.get(i).timeMs()));
      if (gap < bestGap) {
        best = i;
        bestGap = gap;
      }
    }
    return best;
  }

  /** Returns the samples of the last hour, oldest first. */
  synchronized List<Sample> samplesOf(String group, String topic, long nowMs) {
    List<Sample> samples = series.get(new Key(group, topic), 0);
    return samples == null
        ? List.of()
        : samples.stream()
            .filter(sample -> nowMs - sample.timeMs() <= ExpiringMap.EXPIRY_MS)
            .toList();
  }
}
