package io.whence.cli.export;

import io.whence.v1.ExportRange;
import io.whence.v1.ReadRecord;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Orders records by timestamp, topic, partition and offset. Timestamps can be out of order within a
 * partition, so this uses an external merge sort. Its temporary files are unlinked as soon as they
 * are open. Not thread-safe.
 */
final class TimestampSorter implements RecordSink, Closeable {
  /** The estimated heap overhead of a record or header, in addition to its serialized size. */
  private static final int OBJECT_OVERHEAD_BYTES = 256;

  private static final Comparator<Entry> ORDER =
      Comparator.<Entry>comparingLong(entry -> timeMs(entry.record()))
          .thenComparing(entry -> entry.range().getTopic())
          .thenComparingInt(entry -> entry.range().getPartition())
          .thenComparingLong(entry -> entry.record().getInfo().getOffset());

  private final long memoryBytes;
  private final long limit;
  private final List<Entry> buffer = new ArrayList<>();

  /** The temporary files, each of which holds one sorted run of records. */
  private final List<FileChannel> runs = new ArrayList<>();

  private long bufferedBytes;

  private record Entry(ExportRange range, ReadRecord record) {}

  /** The next entry of a sorted run, and the stream of the run's remaining entries. */
  private record RunCursor(Entry entry, InputStream remainingEntries) {}

  /** Creates a sorter that outputs only the first {@code limit} records in sorted order. */
  TimestampSorter(long memoryBytes, long limit) {
    this.memoryBytes = memoryBytes;
    this.limit = limit;
  }

  /**
   * Returns the time to sort by: the event time (a timestamp in the key, value or a header) if the
   * export uses one, and otherwise the record timestamp. Returns 0 if the record lacks that time.
   */
  private static long timeMs(ReadRecord record) {
    return record.hasEventTimeMs() || !record.getEventTimeProblem().isEmpty()
        ? record.getEventTimeMs()
        : record.getInfo().getTimestampMs();
  }

  @Override
  public void accept(ExportRange range, ReadRecord record) throws IOException {
    buffer.add(new Entry(range, record));
    bufferedBytes +=
        record.getSerializedSize() + (1L + record.getHeadersCount()) * OBJECT_OVERHEAD_BYTES;
    if (bufferedBytes >= memoryBytes) {
      spill();
    }
  }

  void drainTo(RecordSink sink) throws IOException {
    if (runs.isEmpty()) {
      drainBuffer(sink);
      return;
    }
    spill();
    Queue<RunCursor> cursors = new PriorityQueue<>(Comparator.comparing(RunCursor::entry, ORDER));
    for (FileChannel run : runs) {
      advance(new BufferedInputStream(Channels.newInputStream(run.position(0))), cursors);
    }
    for (long count = 0; count < limit && !cursors.isEmpty(); count++) {
      RunCursor cursor = cursors.remove();
      sink.accept(cursor.entry().range(), cursor.entry().record());
      advance(cursor.remainingEntries(), cursors);
    }
  }

  private static void advance(InputStream run, Queue<RunCursor> cursors) throws IOException {
    ExportRange range = ExportRange.parseDelimitedFrom(run);
    if (range != null) {
      cursors.add(new RunCursor(new Entry(range, ReadRecord.parseDelimitedFrom(run)), run));
    }
  }

  private void drainBuffer(RecordSink sink) throws IOException {
    buffer.sort(ORDER);
    for (Entry entry : buffer.subList(0, (int) Math.min(limit, buffer.size()))) {
      sink.accept(entry.range(), entry.record());
    }
    buffer.clear();
    bufferedBytes = 0;
  }

  private void spill() throws IOException {
    try {
      FileChannel run =
          FileChannel.open(
              Files.createTempFile("whence-sort", ""),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      runs.add(run);
      OutputStream out = new BufferedOutputStream(Channels.newOutputStream(run), 64 << 10);
      drainBuffer(
          (range, record) -> {
            range.writeDelimitedTo(out);
            record.writeDelimitedTo(out);
          });
      out.flush();
    } catch (IOException e) {
      throw new IOException(
          "--merge cannot write a temporary file ("
              + e.getMessage()
              + "); set TMPDIR to a directory with enough space",
          e);
    }
  }

  @Override
  public void close() throws IOException {
    for (FileChannel run : runs) {
      run.close();
    }
  }
}
