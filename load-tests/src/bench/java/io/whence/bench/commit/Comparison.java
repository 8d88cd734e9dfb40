package io.whence.bench.commit;

import io.whence.bench.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Whence and Kafka's own unguarded commits, measured in interleaved rounds. */
record Comparison(String workload, Sample whence, Sample kafka) {
  static List<String> table(List<Comparison> rows) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "| workload | p50 ms | p99 ms | calls/s | Kafka p50 ms | Kafka calls/s | p50 ÷ Kafka | calls/s ÷ Kafka |",
                "| :-- | --: | --: | --: | --: | --: | --: | --: |"));
    rows.forEach(row -> lines.add(row.line()));
    return lines;
  }

  private String line() {
    return String.format(
        Locale.ROOT,
        "| %s | %.3f | %.3f | %,.1f | %.3f | %,.1f | %.2f | %.2f |",
        workload,
        whence.p50Ms(),
        whence.p99Ms(),
        whence.callsPerSecond(),
        kafka.p50Ms(),
        kafka.callsPerSecond(),
        whence.p50Ms() / kafka.p50Ms(),
        whence.callsPerSecond() / kafka.callsPerSecond());
  }
}
