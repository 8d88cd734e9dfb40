package io.whence.lag;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.lag.CommitSeries.Commit;
import io.whence.lag.PartitionProgress.Sample;
import io.whence.lag.TopicLagSum.Assigned;
import io.whence.model.IsolationLevel;
import io.whence.model.RecordStamp;
import io.whence.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tracks the progress of one source's groups in each partition and topic. Thread-safe. */
final class LagForecaster {
  /** The estimated heap usage of one group's progress in one partition. */
  static final int PARTITION_BYTES = 550;

  @GuardedBy("this")
  private final ExpiringMap<PartitionKey, PartitionProgress> partitions;

  @GuardedBy("this")
  private final ExpiringMap<Key, TopicProgress> topics;

  record Key(String group, String topic, IsolationLevel isolation) {}

  /** The key includes the topic ID, so that a recreated topic starts without samples. */
  private record PartitionKey(Key topic, int partition, @Nullable TopicId topicId) {}

  private static final class TopicProgress {
    private final PartitionProgress.Siblings siblings = new PartitionProgress.Siblings();
    private @Nullable CommitSeries commits;
    private int partitionCount;
    private long sampledAtMs;
  }

  LagForecaster(int maxPartitions) {
    partitions = new ExpiringMap<>(maxPartitions);
    topics = new ExpiringMap<>(maxPartitions);
  }

  /** Starts a group's sample of a topic. {@code timeMs} is when the committed offsets were read. */
  synchronized TopicSample sample(Key key, long timeMs) {
    TopicProgress topic = topics.get(key, timeMs);
    topic = topic == null ? new TopicProgress() : topic;
    topics.put(key, topic, timeMs);
    return new TopicSample(key, topic, timeMs);
  }

  /** The partitions that one poll or call measured. Not thread-safe. */
  final class TopicSample {
    private final Key key;
    private final TopicProgress topic;
    private final long timeMs;
    private final List<PartitionProgress> sampled = new ArrayList<>();

    private TopicSample(Key key, TopicProgress topic, long timeMs) {
      this.key = key;
      this.topic = topic;
      this.timeMs = timeMs;
    }

    /** Records a partition's lag, which must be known, and returns its forecast. */
    LagForecast add(int partition, PartitionLag lag, boolean behind, Assigned assigned) {
      // A timestamp far in the future indicates nothing about the lag.
      long timeLagMs =
          lag.nextUnread().map(RecordStamp::timestampMs).orElse(0L)
                  > timeMs + LagForecast.TOLERATED_LAG_MS
              ? -1
              : lag.timeLagMs().orElse(-1);
      var sample =
          new Sample(
              timeMs,
              lag.committed(),
              lag.nextUnread().map(RecordStamp::offset).orElse(lag.committed()),
              lag.bounds().orElseThrow().endOffset(),
              behind,
              timeLagMs,
              lag.status() == LagStatus.BELOW_START);
      var partitionKey = new PartitionKey(key, partition, lag.topicId());
      synchronized (LagForecaster.this) {
        PartitionProgress progress = partitions.get(partitionKey, timeMs);
        if (progress == null || !progress.isComparableWith(sample)) {
          progress = new PartitionProgress(sample);
        }
        progress.add(sample, assigned, topic.siblings);
        partitions.put(partitionKey, progress, timeMs);
        sampled.add(progress);
        return progress.forecast(sample);
      }
    }

    /**
     * Judges the whole topic by the sum of its partitions' lags at their last commits, in which the
     * noise of single partitions cancels out.
     */
    LagForecast total() {
      synchronized (LagForecaster.this) {
        long gapMs = timeMs - topic.sampledAtMs;
        if (sampled.size() != topic.partitionCount
            || sampled.stream().anyMatch(each -> each.lastCommit() == null)) {
          topic.commits = null;
          topic.partitionCount = sampled.size();
        } else if (Math.abs(gapMs) >= PartitionProgress.MIN_INTERVAL_MS) {
          addTotal(gapMs);
          topic.sampledAtMs = timeMs;
        }
        return topic.commits == null ? LagForecast.UNKNOWN : topic.commits.forecast(timeMs);
      }
    }

    private void addTotal(long gapMs) {
      List<Commit> lagging = new ArrayList<>();
      long arrivals = 0;
      for (PartitionProgress progress : sampled) {
        Commit commit = progress.lastCommit();
        if (commit != null && commit.backlog() > 0) {
          lagging.add(commit);
          arrivals += progress.arrivals();
        }
      }
      Commit total = Commit.sum(lagging, timeMs);
      if (topic.commits == null || gapMs < 0) {
        topic.commits = new CommitSeries(total);
        return;
      }
      topic.commits.addArrivals(arrivals, gapMs);
      if (total.timeMs() > topic.commits.latest().timeMs()) {
        topic.commits.add(total);
      }
    }
  }
}
