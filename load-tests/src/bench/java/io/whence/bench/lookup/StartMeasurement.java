package io.whence.bench.lookup;

import io.whence.bench.Sample;
import io.whence.bench.Session;
import io.whence.bench.report.Section;
import io.whence.bench.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Restarts a server with a Kafka source, and compares its first lookups with warm ones. */
record StartMeasurement() implements Measurement {
  private static final int FIRST_CALLS = 100;
  private static final int WARM_UP_PASSES = 36;
  private static final List<String> COLUMNS =
      List.of("ready ms", "opening sources ms", "fresh p50 ms", "warm p50 ms", "ratio");

  @Override
  public String name() {
    return "start";
  }

  @Override
  public Section measure(Settings settings) throws Exception {
    Map<String, String> conditions = settings.conditions();
    List<List<Object>> rows = new ArrayList<>();
    try (FollowingLab lab = new FollowingLab(settings.partitions(), FollowingLab.RECORDS)) {
      FollowingCalls calls = new FollowingCalls(lab, settings.partitions());
      double warmMs =
          settings.measure(Map.of("warm", calls.atOrAfter()), WARM_UP_PASSES).get("warm").p50Ms();
      for (int i = 0; i < settings.rounds(); i++) {
        lab.restart();
        double freshMs = firstCalls(calls.atOrAfter()).p50Ms();
        rows.add(
            List.of(lab.server.startMs(), lab.server.openMs(), freshMs, warmMs, freshMs / warmMs));
      }
    }
    Table table = new Table("The first " + FIRST_CALLS + " lookups after a restart", COLUMNS, rows);
    return new Section(name(), conditions, List.of(table), List.of(), List.of());
  }

  private static Sample firstCalls(Session session) throws Exception {
    long[] nanos = new long[FIRST_CALLS];
    for (int i = 0; i < nanos.length; i++) {
      nanos[i] = KafkaMeasurement.time(session);
    }
    return Sample.of(nanos, 1);
  }
}
