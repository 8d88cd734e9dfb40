package io.whence.bench.lookup;

import io.whence.bench.Machine;
import io.whence.bench.Rounds;
import io.whence.bench.Sample;
import io.whence.bench.Session;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/**
 * The sizes and durations of the lookup benchmark. Thread safety: immutable.
 *
 * @param partitions the partitions per call in the comparison with Kafka
 * @param rounds how often each system is measured in each configuration
 * @param seconds the duration of one measurement
 * @param jitterRecords the records per partition in the jitter benchmark
 * @param memoryRecords the records in each timeline whose memory is measured
 */
record Settings(int partitions, int rounds, double seconds, long jitterRecords, int memoryRecords) {
  static final int MEMORY_RECORDS = 10_000_000;

  private static final double NANOS_PER_SECOND = 1e9;

  Settings {
    if (rounds < 1 || seconds <= 0) {
      throw new IllegalArgumentException("--rounds and --seconds must be positive");
    }
    if (jitterRecords < 100 || jitterRecords > 1_000_000) {
      throw new IllegalArgumentException("--jitter-records must be between 100 and 1000000");
    }
    if (partitions < 1 || partitions > 1000) {
      throw new IllegalArgumentException("--partitions must be between 1 and 1000: " + partitions);
    }
  }

  /** Returns the settings of a smoke test, which gives only rough results. */
  static Settings quick() {
    return new Settings(50, 1, 0.15, 1000, 500_000);
  }

  /** Returns the duration of one measurement. */
  long nanos() {
    return (long) (seconds * NANOS_PER_SECOND);
  }

  /** Returns the duration of a system's warm-up before each configuration. */
  long warmUpNanos() {
    return nanos() / 2;
  }

  /** Warms the sessions up in interleaved passes, and then measures them. */
  Map<String, Sample> measure(Map<String, Session> sessions, int warmUpPasses) throws Exception {
    new Rounds(warmUpPasses, 0).measure(sessions, name -> warmUpNanos());
    return new Rounds(rounds, 0).measure(sessions, name -> nanos());
  }

  /** Describes the machine, servers and clients for the report. Call it before applying load. */
  Map<String, String> conditions() throws IOException {
    Map<String, String> conditions = Machine.conditions();
    conditions.put(
        "servers",
        "Kafka %s and Whence, each with %s"
            .formatted(AppInfoParser.getVersion(), String.join(" ", Machine.SERVER_OPTIONS)));
    conditions.put("clients", "in one JVM, Java " + Runtime.version().feature());
    conditions.put("rounds", "median of %d interleaved rounds of %s s".formatted(rounds, seconds));
    return conditions;
  }
}
