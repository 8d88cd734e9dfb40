package io.whence.source.kafka;

import io.whence.model.TimestampType;
import io.whence.testkit.OracleRecord;
import io.whence.testkit.OracleRecord.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A partition's records, collected from several brokers' files with Kafka's own classes. If two
 * records have the same offset, the one with the higher leader epoch wins: the other was never
 * committed and has been truncated. Not thread-safe.
 */
final class WrittenRecords {
  private static final String LIVE_SEGMENTS = "\\d+\\.log";
  private static final String LIVE_OR_DELETED_SEGMENTS = "\\d+\\.log(\\.deleted)?";

  private final NavigableMap<Long, Written> records = new TreeMap<>();

  /** A record's role in transactions. */
  private enum Role {
    PLAIN,
    IN_TRANSACTION,
    COMMIT,
    ABORT,
    OTHER_MARKER
  }

  /** A record whose transaction outcome is not yet known. */
  private record Written(
      long offset, long timestampMs, TimestampType type, int epoch, long producerId, Role role) {
    OracleRecord as(Kind kind) {
      return new OracleRecord(offset, timestampMs, type, epoch, kind);
    }
  }

  /** Adds the records of a partition directory. */
  void add(Path partitionDir, long endOffset) {
    add(partitionDir, LIVE_SEGMENTS, endOffset);
  }

  /** Also adds the segments that the broker has marked as deleted. */
  void addWithDeleted(Path partitionDir, long endOffset) {
    add(partitionDir, LIVE_OR_DELETED_SEGMENTS, endOffset);
  }

  private void add(Path partitionDir, String names, long endOffset) {
    if (!Files.exists(partitionDir)) {
      return;
    }
    try (var entries = Files.list(partitionDir)) {
      entries
          .filter(file -> file.getFileName().toString().matches(names))
          .forEach(file -> addSegment(file, endOffset));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void addSegment(Path file, long endOffset) {
    try (FileRecords segment = FileRecords.open(file.toFile(), false)) {
      for (RecordBatch batch : segment.batches()) {
        batch.ensureValid();
        for (Record record : batch) {
          if (record.offset() < endOffset) {
            records.merge(record.offset(), written(batch, record), WrittenRecords::withHigherEpoch);
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Written withHigherEpoch(Written known, Written added) {
    return added.epoch() > known.epoch() ? added : known;
  }

  private static Written written(RecordBatch batch, Record record) {
    return new Written(
        record.offset(),
        record.timestamp(),
        TimestampType.valueOf(batch.timestampType().name()),
        batch.partitionLeaderEpoch(),
        batch.producerId(),
        role(batch, record));
  }

  private static Role role(RecordBatch batch, Record record) {
    if (!batch.isControlBatch()) {
      return batch.isTransactional() ? Role.IN_TRANSACTION : Role.PLAIN;
    }
    return switch (ControlRecordType.parse(record.key())) {
      case COMMIT -> Role.COMMIT;
      case ABORT -> Role.ABORT;
      default -> Role.OTHER_MARKER;
    };
  }

  /** Returns all records by offset, with their visibility. */
  NavigableMap<Long, OracleRecord> withOutcomes() {
    NavigableMap<Long, OracleRecord> withOutcomes = new TreeMap<>();
    Map<Long, List<Written>> open = new HashMap<>();
    for (Written record : records.values()) {
      switch (record.role()) {
        case PLAIN -> withOutcomes.put(record.offset(), record.as(Kind.DATA));
        case IN_TRANSACTION -> {
          withOutcomes.put(record.offset(), record.as(Kind.OPEN_TXN));
          open.computeIfAbsent(record.producerId(), id -> new ArrayList<>()).add(record);
        }
        default -> {
          withOutcomes.put(record.offset(), record.as(Kind.CONTROL));
          Kind kind = record.role() == Role.COMMIT ? Kind.DATA : Kind.ABORTED;
          List<Written> ended = open.remove(record.producerId());
          if (ended != null) {
            ended.forEach(member -> withOutcomes.put(member.offset(), member.as(kind)));
          }
        }
      }
    }
    return withOutcomes;
  }
}
