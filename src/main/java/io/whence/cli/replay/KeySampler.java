package io.whence.cli.replay;

import com.google.common.math.LongMath;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Failure;
import io.whence.v1.ExportChunk;
import io.whence.v1.ExportRange;
import io.whence.v1.PartitionDescription;
import io.whence.v1.ReadRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Reads the records of a {@link KeySample}, from several partitions at a time. It starts at their
 * log ends, and steps back in those where it finds mostly copies or gaps. Not thread-safe.
 */
final class KeySampler {
  private static final int OFFSETS_PER_RANGE = 64;
  private static final int ENOUGH_RECORDS = 512;
  private static final int MAX_PARTITIONS = 64;
  private static final long MAX_BYTES = 16 << 20;
  private static final long MAX_RANGE_BYTES = 1 << 20;

  /** The factor by which the distance from the log end grows with each step. */
  private static final int DISTANCE_FACTOR = 8;

  /** Exports ranges of the topic until {@code onChunk} returns false. */
  interface Reader {
    void read(List<ExportRange> ranges, Predicate<ExportChunk> onChunk);
  }

  private final KeySample sample;
  private int ownRecords;
  private long bytes;

  /** The range to read next in one partition. */
  private static final class Cursor {
    final PartitionDescription partition;

    /** Where the current step began, and where the previous one did. */
    long stepStart;

    long stepLimit;
    long start;
    long end;
    int records;
    int ownRecords;

    Cursor(PartitionDescription partition) {
      this.partition = partition;
      end = partition.getHighWatermark();
      start = Math.max(partition.getLogStartOffset(), end - OFFSETS_PER_RANGE);
      stepStart = start;
      stepLimit = end;
    }

    ExportRange range() {
      return ExportRange.newBuilder()
          .setPartition(partition.getPartition())
          .setStartOffset(start)
          .setEndOffset(end)
          .build();
    }

    /** Selects the next range, and returns false if the partition needs none. */
    boolean advance() {
      if (2 * records < OFFSETS_PER_RANGE && end < stepLimit) {
        // Compaction has left gaps, so read on.
        start = end;
        end +=
            Math.min(stepLimit - end, LongMath.saturatedMultiply(end - stepStart, DISTANCE_FACTOR));
        return true;
      }
      if (2 * ownRecords > records || stepStart == partition.getLogStartOffset()) {
        return false;
      }
      long distance =
          LongMath.saturatedMultiply(partition.getHighWatermark() - stepStart, DISTANCE_FACTOR);
      stepLimit = stepStart;
      stepStart = Math.max(partition.getLogStartOffset(), partition.getHighWatermark() - distance);
      start = stepStart;
      end = Math.min(stepLimit, start + OFFSETS_PER_RANGE);
      records = 0;
      ownRecords = 0;
      return true;
    }
  }

  private KeySampler(int partitionCount) {
    sample = new KeySample(partitionCount);
  }

  /** Samples a topic, given all of its partitions. A failed read ends the sample with a problem. */
  static KeySample take(List<PartitionDescription> partitions, Reader reader) {
    KeySampler sampler = new KeySampler(partitions.size());
    partitions.stream()
        .filter(PartitionDescription::hasError)
        .forEach(partition -> sampler.sample.setProblem(partition.getError().getMessage(), ""));
    List<Cursor> cursors =
        partitions.stream()
            .filter(each -> !each.hasError() && each.getHighWatermark() > each.getLogStartOffset())
            .limit(MAX_PARTITIONS)
            .map(Cursor::new)
            .toList();
    try {
      // One partition is searched alone, so that large copies cannot use up the bytes at the log
      // ends. In a busy topic, a few more are enough.
      int one = Math.min(1, cursors.size());
      int few = Math.min(ENOUGH_RECORDS / OFFSETS_PER_RANGE, cursors.size());
      sampler.search(cursors.subList(0, one), reader);
      sampler.search(cursors.subList(one, few), reader);
      sampler.search(cursors.subList(few, cursors.size()), reader);
    } catch (CallFailedException e) {
      Failure failure = Failure.of(e);
      sampler.sample.setProblem(failure.message(), failure.reason());
    }
    return sampler.sample;
  }

  private void search(List<Cursor> partitions, Reader reader) {
    List<Cursor> cursors = new ArrayList<>(partitions);
    while (!cursors.isEmpty() && ownRecords < ENOUGH_RECORDS && bytes < MAX_BYTES) {
      read(cursors, reader);
      cursors.removeIf(cursor -> !cursor.advance());
    }
  }

  private void read(List<Cursor> cursors, Reader reader) {
    long limit = Math.min(MAX_BYTES, bytes + cursors.size() * MAX_RANGE_BYTES);
    reader.read(
        cursors.stream().map(Cursor::range).toList(),
        chunk -> {
          Cursor cursor = cursors.get(chunk.getRangeIndex());
          bytes += chunk.getSerializedSize();
          cursor.records += chunk.getRecordsCount();
          for (ReadRecord record : chunk.getRecordsList()) {
            if (!isCopy(record)) {
              sample.add(record, cursor.partition.getPartition());
              cursor.ownRecords++;
              ownRecords++;
            }
          }
          return bytes < limit;
        });
    if (bytes >= limit) {
      // The ranges have few records because these are large, not because of gaps.
      cursors.forEach(cursor -> cursor.stepLimit = cursor.end);
    }
  }

  private static boolean isCopy(ReadRecord record) {
    return record.getHeadersList().stream()
        .anyMatch(header -> header.getKey().equals(ReplayRecord.ORIGIN_HEADER));
  }
}
