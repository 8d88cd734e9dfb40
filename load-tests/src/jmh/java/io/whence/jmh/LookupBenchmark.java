package io.whence.jmh;

import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.model.TimestampType;
import io.whence.record.CompressionCodec;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.SegmentTimelineBuilder;
import io.whence.timeline.TimelineHit;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Looks up random timestamps in one partition: through the resolver, in the timeline alone, and by
 * binary search in an array of the timestamps. Thread safety: single-writer.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class LookupBenchmark {
  private static final LogPlan.Batches BATCHES =
      new LogPlan.Batches(CompressionCodec.LZ4, 1000, 10_000, 0);
  private static final int TARGETS = 1 << 16;
  private static final long SEED = 5;

  /** Uses the resolver on ordered timestamps. */
  @Benchmark
  public long lookup(Ordered logs) {
    return logs.resolve();
  }

  /** Uses the resolver on timestamps that are up to 5 s late. */
  @Benchmark
  public long lookupDisordered(Disordered logs) {
    return logs.resolve();
  }

  /** Searches the timeline of one segment directly. */
  @Benchmark
  public long timelineAlone(TimelineState state) {
    state.timeline.firstAtOrAfter(0, state.nextMs(), state.hit);
    return state.hit.offset();
  }

  /** Runs a binary search in an array of the timestamps, as the baseline. */
  @Benchmark
  public int plainBinarySearch(ArrayState plain) {
    return Arrays.binarySearch(plain.timestamps, plain.nextMs());
  }

  /** An open single-partition log. */
  @State(Scope.Thread)
  public abstract static class Partition {
    /** The number of records in the partition. */
    @Param("10000000")
    public int records;

    private ResolverState logs;

    abstract Shape shape();

    /** Writes and opens the log. */
    @Setup(Level.Trial)
    public void open() throws Exception {
      logs = new ResolverState(new LogPlan("long", 1, records, shape(), BATCHES));
    }

    @TearDown(Level.Trial)
    public void close() throws IOException {
      logs.close();
    }

    long resolve() {
      return logs.resolve(0, logs.nextTarget());
    }
  }

  /** A partition whose timestamps never decrease. */
  public static class Ordered extends Partition {
    @Override
    Shape shape() {
      return Shape.ABOUT_EVERY_MS;
    }
  }

  /** A partition whose timestamps are up to 5 s late. */
  public static class Disordered extends Partition {
    @Override
    Shape shape() {
      return Shape.DISORDERED;
    }
  }

  /** Target timestamps for the benchmarks that use no log. */
  @State(Scope.Thread)
  public abstract static class TargetTimestamps {
    /** The number of records to search. */
    @Param("10000000")
    public int records;

    private final long[] targetMs = new long[TARGETS];
    private int next;

    /** Generates the records and the target timestamps. */
    @Setup(Level.Trial)
    public void generate() {
      Random random = new Random(SEED);
      for (int i = 0; i < TARGETS; i++) {
        targetMs[i] = ms(random.nextInt(records));
      }
      addRecords();
    }

    abstract void addRecords();

    static long ms(int record) {
      return Shape.ABOUT_EVERY_MS.timestampMs(record);
    }

    long nextMs() {
      return targetMs[next++ & (TARGETS - 1)];
    }
  }

  /** The timeline of one segment. */
  public static class TimelineState extends TargetTimestamps {
    private SegmentTimeline timeline = SegmentTimeline.EMPTY;
    private final TimelineHit hit = new TimelineHit();

    @Override
    void addRecords() {
      SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
      builder.beginBatch(0, TimestampType.CREATE_TIME, 0);
      for (int i = 0; i < records; i++) {
        builder.addRecord(i, ms(i));
      }
      timeline = builder.build().packed();
    }
  }

  /** An array of timestamps. */
  public static class ArrayState extends TargetTimestamps {
    private long[] timestamps = {};

    @Override
    void addRecords() {
      timestamps = IntStream.range(0, records).mapToLong(TargetTimestamps::ms).toArray();
    }
  }
}
