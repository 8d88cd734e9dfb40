package io.whence.bench.commit;

import io.whence.bench.Channels;
import io.whence.bench.Machine;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/** Describes the environment of a commit benchmark. Thread safety: immutable. */
final class Conditions {
  private Conditions() {}

  /** Returns the machine, server and client details. Must be called before applying load. */
  static Map<String, String> of(int rounds, double seconds) throws IOException {
    Map<String, String> conditions = Machine.conditions();
    conditions.put(
        "servers",
        "Kafka %s and Whence, each with %s"
            .formatted(AppInfoParser.getVersion(), String.join(" ", Machine.SERVER_OPTIONS)));
    conditions.put(
        "client",
        "one JVM for all callers, Java %d; gRPC: a connection for every %d callers; Kafka: a consumer for each"
            .formatted(Runtime.version().feature(), Channels.CALLERS_PER_CHANNEL));
    conditions.put("rounds", "median of %d interleaved rounds of %s s".formatted(rounds, seconds));
    return conditions;
  }
}
