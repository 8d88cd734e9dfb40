package io.whence.compat;

import io.whence.multinode.Nodes;
import io.whence.server.ServerProcess;
import io.whence.testkit.FreePorts;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.OidcIssuer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The packaged server as the only node of a Whence cluster, with a baseline's policy and the
 * on-demand Kafka source {@code live}.
 */
final class ClusterNode implements AutoCloseable {
  private final OidcIssuer issuer = new OidcIssuer();
  private final Path home;
  private final ServerProcess server;
  private final HttpCalls http;

  ClusterNode(Baseline baseline, Path home, KafkaBroker broker, String... overrides)
      throws IOException, GeneralSecurityException {
    this.home = home;
    String policy = Files.readString(baseline.file("policy.yaml")).replace("ISSUER", issuer.url());
    List<String> settings =
        new ArrayList<>(
            List.of(
                "whence.access.policy="
                    + Files.writeString(home.resolveSibling("policy.yaml"), policy),
                "whence.grpc.port=" + FreePorts.next(),
                "whence.embedded.enabled=false",
                "whence.cluster.name=main",
                "whence.cluster.node-id=node-1",
                "whence.cluster.session-timeout=6s",
                "whence.kafka.live.bootstrap=" + broker.bootstrapServers(),
                "whence.kafka.live.start=on-demand",
                "whence.kafka.live.writable=true",
                "whence.kafka.live.request-timeout=30s",
                "whence.kafka.live.client.max.partition.fetch.bytes=8192",
                // Recorded plans and request IDs must not expire as the baseline ages.
                "whence.groups.plan-ttl=36500d",
                "whence.groups.request-window=36500d"));
    settings.addAll(List.of(overrides));
    String jwt = issuer.sign(issuer.claims(Instant.now().plus(Duration.ofHours(1)).toEpochMilli()));
    server = ServerProcess.start(home.resolve("data"), settings.toArray(String[]::new));
    http =
        new HttpCalls(
            server,
            Map.of(
                "admin", "secret-admin",
                "billing", "secret-billing",
                "rotated", "secret-rotated",
                "unknown", "secret-unknown",
                "alice", jwt));
  }

  HttpCalls http() {
    return http;
  }

  /**
   * Waits until the index covers the workload from the given second onward. The lookups are {@code
   * local_only}, so they do not extend the index.
   */
  void awaitIndexedFrom(int second) {
    Nodes.await("the index covers second " + second)
        .until(
            () -> http.ok(NodeWorkload.lookup(second, true)).toString(),
            response -> response.contains("OUTCOME_FOUND") && !response.contains("ERROR_REASON"));
  }

  /** Returns the number of records fetched from the broker since startup. */
  long fetchedRecords() {
    return (long) server.metric("whence_kafka_records_total");
  }

  Path replicaDirectory() {
    return home.resolve("data-kafka/live");
  }

  void kill() {
    server.kill();
  }

  @Override
  public void close() {
    try (issuer) {
      server.close();
    }
  }
}
