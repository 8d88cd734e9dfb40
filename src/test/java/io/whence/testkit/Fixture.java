package io.whence.testkit;

import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The expectations for one recorded log directory: each partition's bounds and brute-force results,
 * and the results of a real broker. {@code src/test/resources/fixtures/README.md} explains the
 * terms. Immutable.
 *
 * @param cleanShutdown false if the broker that wrote it was killed
 * @param afterRecovery whether the records and results cover only what survives recovery
 */
public record Fixture(
    String name, boolean cleanShutdown, boolean afterRecovery, List<Partition> partitions) {
  public Fixture {
    partitions = List.copyOf(partitions);
  }

  /** Returns one partition by the name of its directory. */
  public Partition partition(String dir) {
    return partitions.stream()
        .filter(p -> p.dir().equals(dir))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(name + " has no partition " + dir));
  }

  /**
   * One partition.
   *
   * @param segmentBaseOffsets in ascending order
   * @param sentinels the results for earliest, latest and max timestamp
   * @param queries the results for timestamps
   */
  public record Partition(
      TopicPartition topicPartition,
      long logStartOffset,
      long logEndOffset,
      long highWatermark,
      long lastStableOffset,
      Checkpoints checkpoints,
      List<Long> segmentBaseOffsets,
      Sentinels sentinels,
      List<Query> queries) {
    public Partition {
      segmentBaseOffsets = List.copyOf(segmentBaseOffsets);
      queries = List.copyOf(queries);
    }

    /** Returns the name of its directory. */
    public String dir() {
      return topicPartition.toString();
    }
  }

  /**
   * A partition's entries in the checkpoint files; null where a file has no line for the partition.
   *
   * @param logStart the offset in {@code log-start-offset-checkpoint}
   * @param high the offset in {@code replication-offset-checkpoint}; may lag behind the high
   *     watermark
   * @param recovery the offset in {@code recovery-point-offset-checkpoint}
   */
  public record Checkpoints(@Nullable Long logStart, @Nullable Long high, @Nullable Long recovery) {
    /** Returns the log start offset, if the file has it. */
    public OptionalLong logStartOffset() {
      return logStart == null ? OptionalLong.empty() : OptionalLong.of(logStart);
    }
  }

  /**
   * A record in a result.
   *
   * @param offset negative if the broker found nothing
   * @param timestampMs negative for none
   * @param leaderEpoch negative for none
   */
  public record Stamp(long offset, long timestampMs, int leaderEpoch) {}

  /**
   * The results for earliest, latest and max timestamp.
   *
   * @param maxTimestamp the visible record with the largest timestamp, including negative ones; no
   *     entry if nothing is visible
   * @param kafka the broker's results, keyed by {@code earliest}, {@code latest} and {@code
   *     max_timestamp}
   */
  public record Sentinels(
      Map<IsolationLevel, Stamp> maxTimestamp, Map<String, Map<IsolationLevel, Stamp>> kafka) {
    /** Returns the broker's result for a named position. */
    public Stamp kafka(String name, IsolationLevel isolation) {
      return Objects.requireNonNull(kafka.getOrDefault(name, Map.of()).get(isolation));
    }
  }

  /**
   * The results for one timestamp.
   *
   * @param why the edge case that this timestamp covers
   * @param numeric the brute-force result if negative timestamps count as ordinary numbers
   * @param answers the brute-force result without records that have negative timestamps, which
   *     Whence must return
   * @param kafka the broker's result; no entry where it failed
   * @param kafkaDiffers why the broker's result is inexact; no entry where it is exact
   */
  public record Query(
      long timestampMs,
      String why,
      Map<IsolationLevel, Answer> numeric,
      Map<IsolationLevel, Answer> answers,
      Map<IsolationLevel, Stamp> kafka,
      Map<IsolationLevel, String> kafkaDiffers) {
    /** Returns the result that Whence must return. */
    public Answer answer(IsolationLevel isolation) {
      return Objects.requireNonNull(answers.get(isolation));
    }
  }

  /**
   * The results for one timestamp and isolation level; null if there is no such record.
   *
   * @param firstAtOrAfter the first visible record at or after the timestamp
   * @param lastAtOrBefore the last visible record at or before the timestamp
   * @param lastBefore the last visible record before the timestamp
   * @param suffixSafeOffset the lowest offset from which no visible record is before the timestamp
   */
  public record Answer(
      @Nullable Stamp firstAtOrAfter,
      @Nullable Stamp lastAtOrBefore,
      @Nullable Stamp lastBefore,
      long suffixSafeOffset) {}
}
