package io.whence.testkit;

import io.whence.model.IsolationLevel;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.testkit.OracleRecord.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * Sends the same queries to a real broker and to another resolver, and classifies the differences.
 * ListOffsets is known to be inexact. A difference gets a documented cause only if the other result
 * equals the oracle's and the broker's result is the one that the cause predicts. All others are
 * {@link Cause#UNEXPLAINED}, which must fail the test. Not thread-safe.
 */
public final class BrokerComparison {
  private final Admin admin;
  private final TopicPartition partition;
  private final IsolationLevel isolation;
  private final BruteForce oracle;

  /** The oracle must contain every record of the partition; {@link #oracle} creates one. */
  public BrokerComparison(
      Admin admin,
      io.whence.model.TopicPartition partition,
      IsolationLevel isolation,
      BruteForce oracle) {
    this.admin = admin;
    this.partition = new TopicPartition(partition.topic(), partition.partition());
    this.isolation = isolation;
    this.oracle = oracle;
  }

  /** Why the broker's result differs. */
  public enum Cause {
    /** The broker returns a transaction marker, which consumers never see. */
    CONTROL_MARKER,
    /** The broker returns an aborted record under read committed isolation. */
    ABORTED_RECORD,
    /**
     * The broker finds nothing, because it searches only one segment and selected that segment by a
     * deleted or compacted record, or by the file's modification time.
     */
    FIRST_SEGMENT_ONLY,
    /** The broker's record with the largest timestamp is below the log start offset. */
    MAX_BELOW_LOG_START,
    /**
     * The broker returns nothing, because the record with the largest timestamp is not visible yet.
     */
    MAX_NOT_VISIBLE,
    /** The record that the broker returns for the max-timestamp query has no timestamp. */
    MAX_WITHOUT_TIMESTAMP,
    /** One of the two results is wrong. */
    UNEXPLAINED
  }

  /**
   * A ListOffsets result.
   *
   * @param offset negative if nothing was found
   * @param timestampMs negative if the broker returned none
   */
  public record BrokerAnswer(long offset, long timestampMs) {}

  /** A query for which the broker and the other resolver disagree. */
  public record Difference(Position position, BrokerAnswer broker, Resolution other, Cause cause) {}

  /** Creates a partition's oracle from the files and bounds of a running broker. */
  public static BruteForce oracle(
      KafkaBroker broker, Admin admin, io.whence.model.TopicPartition partition) {
    TopicPartition kafkaPartition = new TopicPartition(partition.topic(), partition.partition());
    return new BruteForce(
        KafkaRecords.read(broker.logDir().resolve(partition.toString())),
        listOffset(admin, kafkaPartition, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED)
            .offset(),
        listOffset(admin, kafkaPartition, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED)
            .offset(),
        listOffset(admin, kafkaPartition, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED)
            .offset());
  }

  /**
   * Compares the earliest, latest and max-timestamp positions, and {@code at_or_after} for each
   * timestamp.
   *
   * @return the differences, in query order
   */
  public List<Difference> compare(
      List<Long> targetTimestamps, Function<Position, Resolution> other) {
    Map<Position, OffsetSpec> queries = new LinkedHashMap<>();
    queries.put(new Position.Earliest(), OffsetSpec.earliest());
    queries.put(new Position.Latest(), OffsetSpec.latest());
    queries.put(new Position.MaxTimestamp(), OffsetSpec.maxTimestamp());
    targetTimestamps.forEach(
        t -> queries.put(new Position.AtOrAfter(t), OffsetSpec.forTimestamp(t)));
    List<Difference> differences = new ArrayList<>();
    queries.forEach(
        (position, spec) -> {
          BrokerAnswer broker = listOffset(admin, partition, spec, isolation);
          Resolution result = other.apply(position);
          if (!agrees(broker, result)) {
            Cause cause = cause(position, broker, result);
            differences.add(new Difference(position, broker, result, cause));
          }
        });
    return differences;
  }

  private static BrokerAnswer listOffset(
      Admin admin, TopicPartition partition, OffsetSpec spec, IsolationLevel isolation) {
    var level = org.apache.kafka.common.IsolationLevel.valueOf(isolation.name());
    try {
      ListOffsetsResultInfo info =
          admin
              .listOffsets(Map.of(partition, spec), new ListOffsetsOptions(level))
              .partitionResult(partition)
              .get(60, TimeUnit.SECONDS);
      return new BrokerAnswer(info.offset(), info.timestamp());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted during ListOffsets", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("ListOffsets failed for " + partition, e);
    }
  }

  private static boolean agrees(BrokerAnswer broker, Resolution other) {
    if (other.outcome() != Outcome.FOUND) {
      return broker.offset() < 0;
    }
    // The broker returns a timestamp only for searches by timestamp.
    boolean isSameTime =
        broker.timestampMs() < 0
            || (other.record() != null && broker.timestampMs() == other.record().timestampMs());
    return broker.offset() == other.offset() && isSameTime;
  }

  private Cause cause(Position position, BrokerAnswer broker, Resolution other) {
    if (!BruteForce.comparable(other).equals(oracle.resolve(position, isolation))) {
      return Cause.UNEXPLAINED;
    }
    if (position instanceof Position.AtOrAfter p) {
      return causeAtOrAfter(p.targetTimestampMs(), broker);
    }
    return position instanceof Position.MaxTimestamp ? causeMax(broker) : Cause.UNEXPLAINED;
  }

  /** The broker returns the first matching record regardless of visibility, or misses it. */
  private Cause causeAtOrAfter(long target, BrokerAnswer broker) {
    long logStart = oracle.bounds(isolation).logStartOffset();
    Optional<OracleRecord> first =
        oracle.records().stream()
            .filter(r -> r.offset() >= logStart && r.timestampMs() >= target)
            .findFirst();
    if (first.isEmpty()) {
      return Cause.UNEXPLAINED;
    }
    if (broker.offset() < 0) {
      return Cause.FIRST_SEGMENT_ONLY;
    }
    return isSameRecord(broker, first.get()) ? causeInvisible(first.get()) : Cause.UNEXPLAINED;
  }

  /**
   * The broker takes the first record with the largest timestamp, even if it is below the log start
   * offset.
   */
  private Cause causeMax(BrokerAnswer broker) {
    long largest = oracle.records().stream().mapToLong(OracleRecord::timestampMs).max().orElse(-1);
    Optional<OracleRecord> max =
        oracle.records().stream().filter(r -> r.timestampMs() == largest).findFirst();
    if (max.isEmpty()) {
      return Cause.UNEXPLAINED;
    }
    if (broker.offset() < 0) {
      return max.get().offset() >= oracle.bounds(isolation).endOffset()
          ? Cause.MAX_NOT_VISIBLE
          : Cause.FIRST_SEGMENT_ONLY;
    }
    if (!isSameRecord(broker, max.get())) {
      return Cause.UNEXPLAINED;
    }
    if (max.get().offset() < oracle.bounds(isolation).logStartOffset()) {
      return Cause.MAX_BELOW_LOG_START;
    }
    return max.get().isTimed() ? causeInvisible(max.get()) : Cause.MAX_WITHOUT_TIMESTAMP;
  }

  private static boolean isSameRecord(BrokerAnswer broker, OracleRecord record) {
    return broker.offset() == record.offset() && broker.timestampMs() == record.timestampMs();
  }

  private Cause causeInvisible(OracleRecord record) {
    if (record.kind() == Kind.CONTROL) {
      return Cause.CONTROL_MARKER;
    }
    return record.kind() == Kind.ABORTED && isolation == IsolationLevel.READ_COMMITTED
        ? Cause.ABORTED_RECORD
        : Cause.UNEXPLAINED;
  }
}
