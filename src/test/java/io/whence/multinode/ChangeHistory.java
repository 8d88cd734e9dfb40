package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.IsolationLevel;
import io.whence.server.CoverageTruth;
import io.whence.testkit.BruteForce;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.OracleRecord.Kind;
import io.whence.v1.LogBounds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * Snapshots of the broker's log files over the lifetime of one topic ID. Times are {@link
 * System#nanoTime} values. One thread adds snapshots; any thread may read them.
 */
final class ChangeHistory {
  private final boolean compacted;
  private final long createdNanos = System.nanoTime();
  private final List<Capture> captures = new CopyOnWriteArrayList<>();
  private final Map<Integer, List<OracleRecord>> writtenByPartition = new HashMap<>();
  private volatile long deletedNanos = Long.MAX_VALUE;

  /** A snapshot of all partitions, read between {@code startNanos} and {@code endNanos}. */
  private record Capture(long startNanos, long endNanos, List<BruteForce> partitions) {
    Optional<BruteForce> partition(int number) {
      return number < partitions.size() ? Optional.of(partitions.get(number)) : Optional.empty();
    }
  }

  /**
   * The period in which a result must have been correct. It ends at {@code responseNanos}. It has a
   * separate start for each aspect of the result, which allows for the staleness that the result
   * reports.
   *
   * @param endNanos the start of the period for the log end offset and the topic ID
   * @param startNanos the start of the period for the log start offset
   * @param compactionNanos the time before which compacted records must be absent from the result
   */
  record Span(long endNanos, long startNanos, long compactionNanos, long responseNanos) {}

  /** Starts a history. Must be called before the topic is created. */
  ChangeHistory(boolean compacted) {
    this.compacted = compacted;
  }

  void add(long startNanos, List<BruteForce> partitions) {
    captures.add(new Capture(startNanos, System.nanoTime(), List.copyOf(partitions)));
  }

  /** Records that the broker has deleted the topic. */
  void deleted() {
    deletedNanos = System.nanoTime();
  }

  List<BruteForce> latest() {
    return captures.get(captures.size() - 1).partitions();
  }

  boolean existedBetween(long fromNanos, long toNanos) {
    return createdNanos <= toNanos && deletedNanos >= fromNanos;
  }

  /** Returns whether the topic was neither being created nor being deleted during a period. */
  boolean isUndisturbed(long fromNanos, long toNanos) {
    return before(fromNanos).isPresent() && after(toNanos).isPresent();
  }

  boolean hadPartitions(int count, long fromNanos, long toNanos) {
    return existedBetween(fromNanos, toNanos)
        && count >= before(fromNanos).orElse(captures.get(0)).partitions().size()
        && count <= afterOrLast(toNanos).partitions().size();
  }

  /**
   * Asserts that a result's log bounds were valid during the span, and returns the records within
   * those bounds.
   */
  CoverageTruth truth(int partition, LogBounds bounds, IsolationLevel isolation, Span span) {
    BruteForce later = later(partition, span);
    assertThat(bounds.getLogStartOffset())
        .as("log start")
        .isBetween(
            before(span.startNanos(), partition).map(log -> start(log)).orElse(0L), start(later));
    assertThat(bounds.getEndOffset())
        .as("log end for %s", isolation)
        .isBetween(
            before(span.endNanos(), partition)
                // When DeleteRecords advances the last stable offset, the server sees that change
                // only together with the new log start offset.
                .filter(
                    log ->
                        isolation == IsolationLevel.READ_UNCOMMITTED
                            || end(log, isolation) > start(log))
                .or(() -> before(span.startNanos(), partition))
                .map(log -> end(log, isolation))
                .orElse(0L),
            end(later, isolation));
    return truthOfRange(
        partition, bounds.getLogStartOffset(), bounds.getEndOffset(), isolation, span);
  }

  /** Returns the records that the log contained in an offset range. */
  CoverageTruth truthOfRange(
      int partition, long from, long to, IsolationLevel isolation, Span span) {
    assertThat(to)
        .as("range end")
        .isLessThanOrEqualTo(end(later(partition, span), IsolationLevel.READ_UNCOMMITTED));
    List<OracleRecord> written = written(partition);
    List<OracleRecord> certain = written;
    List<OracleRecord> possible = written;
    if (compacted) {
      // The cleaner may have run between the last capture and the deletion.
      Set<Long> survivors =
          after(span.responseNanos())
              .flatMap(c -> c.partition(partition))
              .map(ChangeHistory::offsets)
              .orElse(Set.of());
      certain = written.stream().filter(record -> survivors.contains(record.offset())).toList();
      possible =
          before(span.compactionNanos(), partition)
              .map(log -> notRemoved(written, log))
              .orElse(written);
    }
    // A record can be deleted before a capture sees how its transaction ended.
    possible =
        possible.stream()
            .map(
                r ->
                    r.kind() == Kind.OPEN_TXN
                        ? new OracleRecord(r.offset(), r.timestampMs(), r.leaderEpoch(), Kind.DATA)
                        : r)
            .toList();
    return new CoverageTruth(
        new BruteForce(certain, from, to, to), new BruteForce(possible, from, to, to), isolation);
  }

  private static List<OracleRecord> notRemoved(List<OracleRecord> written, BruteForce log) {
    Set<Long> present = offsets(log);
    return written.stream()
        .filter(
            record ->
                present.contains(record.offset())
                    || record.offset() < start(log)
                    || record.offset() >= end(log, IsolationLevel.READ_UNCOMMITTED))
        .toList();
  }

  /** Returns every record that a partition ever had. Call only after the last capture. */
  private List<OracleRecord> written(int partition) {
    return writtenByPartition.computeIfAbsent(
        partition,
        unused -> {
          Map<Long, OracleRecord> records = new TreeMap<>();
          captures.stream()
              .flatMap(capture -> capture.partition(partition).stream())
              .forEach(
                  log -> log.records().forEach(record -> records.put(record.offset(), record)));
          return List.copyOf(records.values());
        });
  }

  private BruteForce later(int partition, Span span) {
    return afterOrLast(span.responseNanos())
        .partition(partition)
        .orElseThrow(() -> new AssertionError("partition " + partition + " did not exist"));
  }

  private Optional<BruteForce> before(long nanos, int partition) {
    return before(nanos).flatMap(capture -> capture.partition(partition));
  }

  private Optional<Capture> before(long nanos) {
    return captures.stream().filter(capture -> capture.endNanos() <= nanos).reduce((a, b) -> b);
  }

  private Optional<Capture> after(long nanos) {
    return captures.stream().filter(capture -> capture.startNanos() >= nanos).findFirst();
  }

  private Capture afterOrLast(long nanos) {
    return after(nanos).orElse(captures.get(captures.size() - 1));
  }

  private static Set<Long> offsets(BruteForce log) {
    return log.records().stream().map(OracleRecord::offset).collect(Collectors.toSet());
  }

  static long start(BruteForce log) {
    return log.bounds(IsolationLevel.READ_UNCOMMITTED).logStartOffset();
  }

  /**
   * Returns the end offset, but at least the log start offset. Kafka's last stable offset can be
   * lower: the base offset of the batch that contains the log start.
   */
  static long end(BruteForce log, IsolationLevel isolation) {
    return Math.max(start(log), log.bounds(isolation).endOffset());
  }
}
