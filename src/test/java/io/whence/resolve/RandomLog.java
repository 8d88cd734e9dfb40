package io.whence.resolve;

import io.whence.testkit.BruteForce;
import io.whence.testkit.OracleRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A generated log and its expected contents. Thread safety: immutable.
 *
 * @param logStartOffset the checkpointed log start offset
 * @param endOffset the offset after the last batch
 * @param firstOpenOffset the start of the first open transaction, or the high watermark if there is
 *     none
 */
public record RandomLog(
    List<Segment> segments,
    List<OracleRecord> records,
    long logStartOffset,
    long endOffset,
    long highWatermark,
    long firstOpenOffset,
    int indexIntervalBytes) {

  /** A segment: its base offset and its batches. */
  public record Segment(long baseOffset, List<Batch> batches) {
    Segment(long baseOffset) {
      this(baseOffset, new ArrayList<>());
    }
  }

  /** A batch: its bytes, and a line that describes it. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Batch(byte[] bytes, String text) {}

  public BruteForce oracle() {
    long start = effectiveStartOffset();
    long lastStable = Math.max(start, Math.min(firstOpenOffset, highWatermark));
    return new BruteForce(records, start, highWatermark, lastStable);
  }

  /** Returns the log start offset, raised to the first segment's base offset. */
  public long effectiveStartOffset() {
    return Math.max(logStartOffset, segments.get(0).baseOffset());
  }

  /** Returns the distinct timestamps, ascending. */
  public long[] distinctTimestamps() {
    return records.stream().mapToLong(OracleRecord::timestampMs).sorted().distinct().toArray();
  }

  /** Replaces the contents of a directory with this log's segment files. */
  public void write(Path directory) {
    try {
      try (Stream<Path> old = Files.list(directory)) {
        for (Path file : old.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
      for (Segment segment : segments) {
        String name = String.format(Locale.ROOT, "%020d.log", segment.baseOffset());
        try (var out = Files.newOutputStream(directory.resolve(name))) {
          for (Batch batch : segment.batches()) {
            out.write(batch.bytes());
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a dump that shows every record. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append("start=").append(logStartOffset).append(" hw=").append(highWatermark);
    text.append(" firstOpen=").append(firstOpenOffset).append(" interval=");
    text.append(indexIntervalBytes);
    for (Segment segment : segments) {
      text.append("\n|| base=").append(segment.baseOffset());
      segment.batches().forEach(batch -> text.append("\n | ").append(batch.text()));
    }
    return text.toString();
  }
}
