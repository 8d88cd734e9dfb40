package io.whence.cli.replay;

import io.whence.cli.export.ExportPlan;
import io.whence.v1.ExportRange;
import java.io.Closeable;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Merges the records of several partitions by timestamp, and keeps the order within each one.
 *
 * <p>The next record is always the oldest of the partitions' first unwritten records. That choice
 * depends neither on the order of arrival nor on what was written earlier. A resumed replay
 * therefore repeats the same sequence from its checkpoint, and ends with the same value for each
 * key. Records wait in a {@link RecordSpool} until every unfinished partition has one. Not
 * thread-safe.
 */
final class TimestampMerge implements ReplayInput.Sink, Closeable {
  static final long DEFAULT_MEMORY_BYTES =
      Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 8);

  private final ReplayInput.Sink target;
  private final RecordSpool spool;
  private final KeyOrderCheck orderCheck;

  /** The keys come from {@link ExportPlan#partitionKey}. */
  private final Map<ExportRange, Source> sources = new HashMap<>();

  /** The sources that have records, in the order of their first ones. */
  private final Queue<Source> ready =
      new PriorityQueue<>(
          Comparator.<Source>comparingLong(source -> source.records.headTimeMs())
              .thenComparingLong(source -> source.records.headOffset())
              .thenComparingInt(source -> source.index));

  /** The number of sources that have no records now, but may get more. */
  private int awaitedSources;

  /** Whether the sources were not listed, so that another one can appear at any time. */
  private final boolean openEnded;

  private static final class Source {
    final int index;
    final RecordSpool.Fifo records;

    /** The range with which {@link #nextOffset} was reported. */
    ExportRange range;

    long nextOffset;

    Source(int index, RecordSpool.Fifo records, ExportRange range) {
      this.index = index;
      this.records = records;
      this.range = range;
      this.nextOffset = range.getStartOffset();
    }

    boolean isAwaited() {
      return records.isEmpty() && nextOffset < range.getEndOffset();
    }
  }

  /**
   * Creates a merge.
   *
   * @param ranges one range per partition; if empty, nothing is passed on before {@link #finish}
   */
  TimestampMerge(
      List<ExportRange> ranges,
      ReplayInput.Sink target,
      long memoryBytes,
      Consumer<String> warnings) {
    this.target = target;
    spool = new RecordSpool(memoryBytes);
    orderCheck = new KeyOrderCheck(warnings);
    openEnded = ranges.isEmpty();
    ranges.forEach(this::source);
  }

  private Source source(ExportRange range) {
    return sources.computeIfAbsent(
        ExportPlan.partitionKey(range),
        unused -> {
          awaitedSources++;
          return new Source(sources.size(), spool.newQueue(), range);
        });
  }

  /** Adds a record. One without a timestamp is passed on as early as its partition allows. */
  @Override
  public void add(ReplayRecord copy, ExportRange range, long offset) throws IOException {
    add(new RecordSpool.Entry(copy.data().getTimestampMs(), copy, range, offset));
  }

  void add(RecordSpool.Entry entry) throws IOException {
    Source source = source(entry.range());
    boolean wasAwaited = source.isAwaited();
    source.records.add(entry);
    source.range = entry.range();
    source.nextOffset = entry.offset() + 1;
    if (wasAwaited) {
      awaitedSources--;
      ready.add(source);
    }
  }

  @Override
  public void advance(ExportRange range, long nextOffset) {
    Source source = source(range);
    boolean wasAwaited = source.isAwaited();
    source.range = range;
    source.nextOffset = nextOffset;
    if (wasAwaited && !source.isAwaited()) {
      awaitedSources--;
    }
    if (source.records.isEmpty()) {
      target.advance(range, nextOffset);
    }
  }

  /** Passes on the records whose place in the order is certain. */
  @Override
  public void flush() throws IOException {
    while (!openEnded && awaitedSources == 0 && !ready.isEmpty()) {
      passNext();
    }
    target.flush();
  }

  /** Passes on all remaining records. Call it only after the input was read without a failure. */
  void finish() throws IOException {
    while (!ready.isEmpty()) {
      passNext();
    }
  }

  private void passNext() throws IOException {
    Source source = ready.remove();
    RecordSpool.Entry entry = source.records.remove();
    orderCheck.check(entry.copy(), source.index);
    target.add(entry.copy(), entry.range(), entry.offset());
    if (source.records.isEmpty()) {
      target.advance(source.range, source.nextOffset);
      awaitedSources += source.isAwaited() ? 1 : 0;
    } else {
      ready.add(source);
    }
  }

  @Override
  public void close() throws IOException {
    spool.close();
  }
}
