package io.whence.source.kafka;

import io.whence.testkit.BruteForce;
import io.whence.testkit.OracleRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Every record that a partition ever had, and the results that are not verified yet. A log only
 * grows, so a result can be verified later against the records within its snapshot's bounds. An
 * unclean election starts a second history, and a result may then match either. Any thread may call
 * {@link #enqueue}; one thread calls the rest.
 */
final class PartitionOracle {
  private final Queue<SnapshotResults> pending = new ConcurrentLinkedQueue<>();

  /** The partition's logs before and after unclean elections. The last one is current. */
  private final List<History> histories = new ArrayList<>(List.of(new History()));

  private static final class History {
    private final WrittenRecords written = new WrittenRecords();
    private NavigableMap<Long, OracleRecord> records = new TreeMap<>();
  }

  /**
   * A query and its result.
   *
   * @param description describes the query in messages
   * @param result the result, normalized for the oracle
   * @param expected computes the expected result
   */
  record Query(String description, Object result, Function<BruteForce, Object> expected) {}

  /** The queries of one snapshot, with its bounds. */
  record SnapshotResults(long logStart, long highWatermark, long lastStable, List<Query> queries) {}

  /** Queues results for verification. */
  void enqueue(SnapshotResults results) {
    pending.add(results);
  }

  /**
   * Adds records from the brokers' files. Nothing may be writing, and no transaction may be open.
   */
  void add(Consumer<WrittenRecords> files) {
    History history = current();
    files.accept(history.written);
    history.records = history.written.withOutcomes();
  }

  /** Starts a new, empty history. */
  void begin() {
    histories.add(new History());
  }

  /** Discards all histories but the current one. */
  void discardOldHistories() {
    histories.subList(0, histories.size() - 1).clear();
  }

  private History current() {
    return histories.get(histories.size() - 1);
  }

  /** Returns the records in an offset range. */
  List<OracleRecord> records(long startOffset, long endOffset) {
    return records(current(), startOffset, endOffset);
  }

  private static List<OracleRecord> records(History history, long startOffset, long endOffset) {
    return startOffset >= endOffset
        ? List.of()
        : List.copyOf(history.records.subMap(startOffset, endOffset).values());
  }

  /** The number of verified results, and the mismatches. */
  record Verdict(int verified, List<String> mismatches) {}

  /** Verifies all queued results. */
  Verdict verify() {
    int verified = 0;
    List<String> mismatches = new ArrayList<>();
    for (SnapshotResults next = pending.poll(); next != null; next = pending.poll()) {
      verified += next.queries().size();
      mismatches.addAll(mismatches(next));
    }
    return new Verdict(verified, mismatches);
  }

  /**
   * Returns nothing if the results match any one history, and otherwise the mismatches with the
   * current history.
   */
  private List<String> mismatches(SnapshotResults results) {
    List<String> mismatches = new ArrayList<>();
    for (History history : histories) {
      mismatches = mismatches(results, history);
      if (mismatches.isEmpty()) {
        return mismatches;
      }
    }
    return mismatches;
  }

  private static List<String> mismatches(SnapshotResults results, History history) {
    List<OracleRecord> records = records(history, results.logStart(), results.highWatermark());
    BruteForce oracle =
        new BruteForce(records, results.logStart(), results.highWatermark(), results.lastStable());
    List<String> mismatches = new ArrayList<>();
    for (Query query : results.queries()) {
      Object expected = query.expected().apply(oracle);
      if (!Objects.equals(expected, query.result())) {
        mismatches.add(query.description() + ": got " + query.result() + ", expected " + expected);
      }
    }
    return mismatches;
  }
}
