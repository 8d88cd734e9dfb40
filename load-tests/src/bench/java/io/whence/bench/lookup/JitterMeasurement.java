package io.whence.bench.lookup;

import io.whence.bench.Caller;
import io.whence.bench.Machine;
import io.whence.bench.PageCache;
import io.whence.bench.ProcessStats;
import io.whence.bench.Sample;
import io.whence.bench.ServerMemory;
import io.whence.bench.Session;
import io.whence.bench.data.LogPlan;
import io.whence.bench.data.Shape;
import io.whence.bench.report.Goal;
import io.whence.bench.report.Section;
import io.whence.bench.report.Table;
import io.whence.record.CompressionCodec;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.SegmentDescription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Compares each query type of the Kafka source on a topic with jittered timestamps and on an
 * ordered one.
 */
record JitterMeasurement() implements Measurement {
  private static final int MAX_PARTITIONS = 500;
  private static final int WARM_UP_PASSES = 10;
  private static final int COUNTED_CALLS = 32;
  private static final String ORDERED = "ordered";
  private static final String JITTERED = "jittered";
  private static final List<Row> ROWS =
      List.of(
          new Row("`ResolveTimestamp`", FollowingCalls::atOrAfter, 1.1),
          new Row("`ResolveWindow`", FollowingCalls::window, 1.5),
          new Row("`ResolveOffset`", FollowingCalls::offsets, 1.5),
          new Row("`GetGroupLag`", FollowingCalls::lag, 1.5),
          new Row("`GetHistogram`, 100 buckets", FollowingCalls::histogram, 2));

  private record Row(String title, Function<FollowingCalls, Session> session, double maxRatio) {}

  @Override
  public String name() {
    return "kafka-jitter";
  }

  @Override
  public Section measure(Settings settings) throws Exception {
    Map<String, String> conditions = settings.conditions();
    int partitions = Math.min(MAX_PARTITIONS, settings.partitions());
    LogPlan.Batches batches = new LogPlan.Batches(CompressionCodec.NONE, 100, 1_000, 10);
    List<LogPlan> plans =
        List.of(
            new LogPlan(ORDERED, partitions, settings.jitterRecords(), Shape.EVERY_10_MS, batches),
            new LogPlan(JITTERED, partitions, settings.jitterRecords(), Shape.JITTERED, batches));
    try (FollowingLab following = new FollowingLab(plans)) {
      List<Goal> goals = new ArrayList<>();
      Table latency = latency(following, plans, settings, goals);
      long heapBytes = ServerMemory.afterCollection(following.server).heapBytes();
      return new Section(
          name(),
          conditions,
          List.of(latency, memory(following, plans)),
          goals,
          List.of(
              "Read system calls include sockets and background work.",
              "Heap with both topics after a full collection: %.0f MB."
                  .formatted(heapBytes / 1e6)));
    }
  }

  private static Table latency(
      FollowingLab lab, List<LogPlan> plans, Settings settings, List<Goal> goals) throws Exception {
    Machine.progress("kafka-jitter: latency");
    Map<String, Session> sessions = new LinkedHashMap<>();
    for (Row row : ROWS) {
      for (LogPlan plan : plans) {
        FollowingCalls calls =
            new FollowingCalls(lab, LookupRequest.of(plan, plan.partitions(), 16));
        sessions.put(row.title + plan.topic(), row.session.apply(calls));
      }
    }
    Map<String, Sample> samples = settings.measure(sessions, WARM_UP_PASSES);
    List<List<Object>> rows = new ArrayList<>();
    for (Row row : ROWS) {
      double ordered = samples.get(row.title + ORDERED).p50Ms();
      double jittered = samples.get(row.title + JITTERED).p50Ms();
      ProcessStats cold = afterEviction(lab, sessions.get(row.title + JITTERED));
      double reads = (double) cold.readCalls() / COUNTED_CALLS;
      rows.add(
          List.of(row.title, ordered, jittered, jittered / ordered, reads, cold.majorFaults()));
      goals.add(Goal.atMost(row.maxRatio, row.title, ORDERED, jittered / ordered));
    }
    return new Table(
        "Median latency for %,d partitions of %,d records, 10 ms apart"
            .formatted(plans.get(0).partitions(), plans.get(0).records()),
        List.of(
            "call",
            "ordered ms",
            "100 ms of jitter, ms",
            "ratio",
            "read system calls per request",
            "major faults after eviction"),
        rows);
  }

  /**
   * Counts the server's I/O for calls that follow the eviction of its files from the page cache.
   */
  private static ProcessStats afterEviction(FollowingLab lab, Session session) throws Exception {
    Caller caller = session.callers().get(0);
    PageCache.evict(List.of(lab.replicas()));
    ProcessStats before = ProcessStats.of(lab.server.pid());
    for (int i = 0; i < COUNTED_CALLS; i++) {
      caller.prepare();
      caller.call();
      caller.check();
    }
    return ProcessStats.of(lab.server.pid()).since(before);
  }

  private static Table memory(FollowingLab lab, List<LogPlan> plans) {
    List<List<Object>> rows = new ArrayList<>();
    for (LogPlan plan : plans) {
      DescribeTopicRequest request =
          DescribeTopicRequest.newBuilder().setTopic(plan.topic()).setIncludeSegments(true).build();
      long bytes =
          LogServiceGrpc.newBlockingStub(lab.channels.of(0))
              .describeTopic(request)
              .getPartitionsList()
              .stream()
              .flatMap(partition -> partition.getSegmentsList().stream())
              .mapToLong(SegmentDescription::getTimelineBytes)
              .sum();
      rows.add(
          List.of(plan.topic(), bytes / 1e6, (double) bytes / plan.partitions() / plan.records()));
    }
    return new Table(
        "Time index memory, including each partition's fixed overhead",
        List.of("topic", "MB", "bytes per record"),
        rows);
  }
}
