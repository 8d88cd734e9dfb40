package io.whence.bench.lookup;

import io.whence.bench.Channels;
import io.whence.bench.Machine;
import io.whence.bench.Sample;
import io.whence.bench.WhenceServer;
import io.whence.bench.data.DataSet;
import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.Origin;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;
import io.whence.record.CompressionCodec;
import io.whence.resolve.Histogram;
import io.whence.resolve.LogResolver;
import io.whence.resolve.PositionResult;
import io.whence.source.LogSource;
import io.whence.testkit.Directories;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.GetHistogramResponse;
import io.whence.v1.HistogramServiceGrpc;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Compares GetHistogram with one timestamp lookup per count, and times in-memory windows. */
public final class HistogramBenchmark {
  private static final int PARTITIONS = 64;
  private static final int BUCKETS = 200;
  private static final int ROUNDS = 5;
  private static final double MAX_RATIO = 3;

  private final LogPlan plan;
  private final long roundNanos;
  private final long widthMs;
  private final Random random = new Random(1);
  private final LogResolver resolver = new LogResolver();

  private HistogramBenchmark(long records, long roundMs) {
    plan =
        new LogPlan(
            "traffic",
            PARTITIONS,
            records / PARTITIONS,
            Shape.ABOUT_EVERY_MS,
            new LogPlan.Batches(CompressionCodec.NONE, 100, 2_000, 0));
    roundNanos = TimeUnit.MILLISECONDS.toNanos(roundMs);
    widthMs = (plan.timestampMs(1) - Shape.BASE_MS) / (BUCKETS + 1);
  }

  /** Takes the total number of records and the milliseconds per round. */
  public static void main(String[] args) throws Exception {
    HistogramBenchmark benchmark =
        new HistogramBenchmark(Long.parseLong(args[0]), Long.parseLong(args[1]));
    Path data = Directories.temporary("whence-histogram");
    double ratio;
    try {
      Machine.progress("writing " + args[0] + " records");
      DataSet.write(data, List.of(benchmark.plan));
      Machine.progress("measuring");
      ratio = Math.max(DataSet.use(data, benchmark::inProcess), benchmark.overGrpc(data));
    } finally {
      Directories.delete(data);
    }
    System.exit(ratio <= MAX_RATIO ? 0 : 1);
  }

  private double inProcess(LogSource source) {
    List<LogSnapshot> logs =
        IntStream.range(0, PARTITIONS).mapToObj(source.logs(plan.topic())::snapshot).toList();
    PositionResult result = new PositionResult();
    double[] ms =
        medians(
            List.of(
                buckets -> logs.forEach(log -> histogram(log, buckets)),
                buckets -> logs.forEach(log -> lookups(log, buckets, result)),
                buckets -> logs.forEach(log -> window(log, buckets))));
    System.out.printf(Locale.ROOT, "Window: %.2f us per partition%n", ms[2] * 1e3 / PARTITIONS);
    return report("In process", ms);
  }

  private void histogram(LogSnapshot log, TimeBuckets buckets) {
    Histogram found =
        resolver.histogram(log, buckets, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE);
    require(found.origin() == Origin.MEMORY, "a histogram read the log");
  }

  private void window(LogSnapshot log, TimeBuckets buckets) {
    int first = random.nextInt(BUCKETS / 2);
    TimeWindow window = new TimeWindow(buckets.endMs(first), buckets.endMs(first + BUCKETS / 4));
    WindowResolution found =
        resolver.resolveWindow(log, window, IsolationLevel.READ_UNCOMMITTED, Cancellation.NONE);
    require(found.origin() == Origin.MEMORY, "a window read the log");
  }

  private void lookups(LogSnapshot log, TimeBuckets buckets, PositionResult result) {
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
      var position = new io.whence.model.Position.AtOrAfter(buckets.endMs(bucket));
      require(
          resolver.resolveFromMemory(log, position, IsolationLevel.READ_UNCOMMITTED, result),
          "a lookup needed the log");
    }
  }

  private double overGrpc(Path data) {
    try (WhenceServer server = WhenceServer.start(data);
        Channels channels = Channels.open(server.port(), 1)) {
      var histograms = HistogramServiceGrpc.newBlockingStub(channels.of(0));
      var lookups = ResolverServiceGrpc.newBlockingStub(channels.of(0));
      TimeBuckets checked = nextBuckets();
      verify(checked, histograms.getHistogram(histogramRequest(checked)));
      // The lookups take two calls because they exceed the default partition limit.
      return report(
          "Over gRPC",
          medians(
              List.of(
                  buckets -> histograms.getHistogram(histogramRequest(buckets)),
                  buckets -> {
                    lookups.resolveTimestamp(lookupRequest(buckets, 0));
                    lookups.resolveTimestamp(lookupRequest(buckets, BUCKETS / 2));
                  })));
    }
  }

  private GetHistogramRequest histogramRequest(TimeBuckets buckets) {
    return GetHistogramRequest.newBuilder()
        .setTopic(plan.topic())
        .setFrom(at(buckets.fromMs()))
        .setTo(at(buckets.toMs()))
        .setBucketMs(widthMs)
        .build();
  }

  private ResolveTimestampRequest lookupRequest(TimeBuckets buckets, int first) {
    ResolveTimestampRequest.Builder request = ResolveTimestampRequest.newBuilder();
    for (int bucket = first; bucket < first + BUCKETS / 2; bucket++) {
      request
          .addQueriesBuilder()
          .setTopic(plan.topic())
          .setPosition(Position.newBuilder().setAtOrAfter(at(buckets.endMs(bucket))));
    }
    return request.build();
  }

  private static TimePoint at(long epochMs) {
    return TimePoint.newBuilder().setEpochMs(epochMs).build();
  }

  private void verify(TimeBuckets buckets, GetHistogramResponse response) {
    for (int partition = 0; partition < PARTITIONS; partition++) {
      for (int bucket = 0; bucket < BUCKETS; bucket++) {
        long endMs = buckets.endMs(bucket);
        long expected =
            plan.expectedOffset(partition, endMs).orElseThrow()
                - plan.expectedOffset(partition, endMs - widthMs).orElseThrow();
        require(
            response.getPartitions(partition).getCounts(bucket) == expected,
            "wrong count in partition " + partition + ", bucket " + bucket);
      }
    }
  }

  /** Shifts the buckets on every call, so that their boundaries are not in the CPU cache. */
  private TimeBuckets nextBuckets() {
    long fromMs = Shape.BASE_MS + random.nextLong(widthMs);
    return new TimeBuckets(fromMs, fromMs + BUCKETS * widthMs, widthMs);
  }

  /** Alternates between the calls, and discards the first half of the rounds as warm-up. */
  private double[] medians(List<Consumer<TimeBuckets>> calls) {
    Sample[][] samples = new Sample[calls.size()][ROUNDS];
    for (int round = 0; round < 2 * ROUNDS; round++) {
      for (int call = 0; call < calls.size(); call++) {
        samples[call][round % ROUNDS] = measure(calls.get(call));
      }
    }
    return Stream.of(samples)
        .mapToDouble(rounds -> Sample.median(List.of(rounds)).p50Ms())
        .toArray();
  }

  private Sample measure(Consumer<TimeBuckets> call) {
    LongStream.Builder nanos = LongStream.builder();
    long start = System.nanoTime();
    do {
      long before = System.nanoTime();
      call.accept(nextBuckets());
      nanos.add(System.nanoTime() - before);
    } while (System.nanoTime() - start < roundNanos);
    return Sample.of(nanos.build().toArray(), System.nanoTime() - start);
  }

  private static double report(String title, double[] ms) {
    System.out.printf(
        Locale.ROOT,
        "%s: histogram %.3f ms, %d lookups %.3f ms, ratio %.2f (goal: at most %.0f)%n",
        title,
        ms[0],
        PARTITIONS * BUCKETS,
        ms[1],
        ms[0] / ms[1],
        MAX_RATIO);
    return ms[0] / ms[1];
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalStateException(problem);
    }
  }
}
