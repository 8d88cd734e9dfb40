package io.whence.bench.lookup;

import io.whence.bench.Load;
import io.whence.bench.Machine;
import io.whence.bench.Sample;
import io.whence.bench.data.LogPlan;
import io.whence.bench.report.Section;
import io.whence.bench.report.Table;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the first call after each drop of the page cache, when files must be read from disk.
 * Thread safety: immutable.
 */
record ColdMeasurement() implements Measurement {
  private static final List<PeerKind> PEERS = List.of(PeerKind.KAFKA, PeerKind.WHENCE);
  private static final int REPEATS_PER_ROUND = 3;

  @Override
  public String name() {
    return "cold";
  }

  @Override
  public Section measure(Lab lab) throws Exception {
    Map<String, String> conditions = lab.conditions();
    List<List<Object>> rows = new ArrayList<>();
    lab.warmUp();
    for (int partitions : lab.settings().partitions()) {
      for (LogPlan plan : lab.plans()) {
        Machine.progress(name() + ": partitions " + partitions + ", topic " + plan.topic());
        addRows(rows, lab, plan, partitions);
      }
    }
    String cache = "page cache " + lab.pageCache().title();
    return new Section(
        name(),
        conditions,
        List.of(
            new Table(
                "The first call after the page cache was dropped",
                List.of("partitions", "topic", "peer", "p50 ms", "slowest ms", "p50 ÷ Whence's"),
                rows)),
        List.of(),
        List.of(
            cache
                + " before each call; mapped pages stay resident, so Kafka keeps"
                + " its indexes (the restart benchmark drops those too)"));
  }

  private static void addRows(List<List<Object>> rows, Lab lab, LogPlan plan, int partitions)
      throws Exception {
    Map<PeerKind, LookupSession> sessions = new EnumMap<>(PeerKind.class);
    Map<PeerKind, long[]> nanos = new EnumMap<>(PeerKind.class);
    int repeats = REPEATS_PER_ROUND * lab.settings().rounds();
    try {
      List<LookupRequest> lookups = lab.lookups(plan, partitions);
      for (PeerKind kind : PEERS) {
        sessions.put(kind, lab.session(kind, lookups, 1));
        nanos.put(kind, new long[repeats]);
        Load.run(sessions.get(kind).callers(), lab.settings().warmUpNanos());
      }
      for (int i = 0; i < repeats; i++) {
        for (PeerKind kind : PEERS) {
          lab.dropPageCache();
          nanos.get(kind)[i] = timeOneCall(sessions.get(kind).callers().get(0));
        }
      }
    } finally {
      sessions.values().forEach(LookupSession::close);
    }
    double whenceP50Ms = Sample.of(nanos.get(PeerKind.WHENCE), 1).p50Ms();
    for (PeerKind kind : PEERS) {
      Sample sample = Sample.of(nanos.get(kind), 1);
      rows.add(
          List.of(
              partitions,
              plan.topic(),
              kind.title(),
              sample.p50Ms(),
              sample.p99Ms(),
              sample.p50Ms() / whenceP50Ms));
    }
  }

  private static long timeOneCall(LookupCaller caller) throws Exception {
    caller.prepare();
    long startNanos = System.nanoTime();
    caller.call();
    long elapsedNanos = System.nanoTime() - startNanos;
    caller.check();
    return elapsedNanos;
  }
}
