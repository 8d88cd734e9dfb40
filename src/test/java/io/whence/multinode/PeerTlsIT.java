package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.whence.testkit.CertificateAuthority;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests two packaged nodes with mutual TLS and on-demand indexing. One of them advertises the wrong
 * port.
 */
@Tag(Tags.SLOW)
class PeerTlsIT {
  private static final String ERROR = "cannot reach node 'node-2'";

  @TempDir private Path directory;
  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void disconnect() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void peerWithWrongAdvertisedPort_isLoggedOnceAndLookupsStillSucceed() throws Exception {
    CertificateAuthority authority = CertificateAuthority.create(directory, "ca");
    CertificateAuthority.Issued shared = authority.issue("node");
    ChannelCredentials tls =
        TlsChannelCredentials.newBuilder()
            .trustManager(authority.file().toFile())
            .keyManager(shared.certificate().toFile(), shared.key().toFile())
            .build();
    try (ServerSocket unresponsiveSocket =
            new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        KafkaBroker broker = KafkaBroker.start(Map.of("broker.session.timeout.ms", "600000"));
        Nodes nodes =
            new Nodes(
                List.of(),
                "whence.cluster.replication-factor=1",
                "whence.cluster.session-timeout=30s",
                "whence.kafka.kafka.refresh=1s",
                "whence.grpc.tls.certificate=" + shared.certificate(),
                "whence.grpc.tls.key=" + shared.key(),
                "whence.grpc.tls.client-ca=" + authority.file(),
                "whence.grpc.tls.peer-name=localhost")) {
      Node first = nodes.add(broker.bootstrapServers());
      Node second =
          nodes.add(
              broker.bootstrapServers(),
              "whence.cluster.advertise=127.0.0.1:" + unresponsiveSocket.getLocalPort());
      Nodes.await("the wrong address is reported").until(() -> first.output().contains(ERROR));

      check(connect(first, tls), connect(second, tls));

      assertThat(first.output()).containsOnlyOnce(ERROR).contains("whence.cluster.advertise");
      assertThat(first.process().get("/q/metrics").body())
          .contains("whence_peer_unreachable{source=\"kafka\"} 1");
    }
  }

  private static void check(TextCalls first, TextCalls second) {
    long time = System.currentTimeMillis() + 1_000;
    String lookup = "queries {topic: 't' position {at_or_after {epoch_ms: " + time + "}}}";
    second.ok("CreateTopic", "topic: 't' partition_count: 24");
    TextCalls.Open watch =
        second.open(
            "WatchTimestamp",
            TextCalls.encode(
                "WatchTimestamp", "queries {topic: 't' time {epoch_ms: " + time + "}}"));
    watch.responded.join();
    second.ok(
        "Append",
        IntStream.range(0, 24)
            .mapToObj(
                partition ->
                    "entries {topic: 't' partition: %d records {timestamp_ms: %d}} "
                        .formatted(partition, time))
            .collect(Collectors.joining()));

    assertThat(watch.finish()).contains("reached_count: 24", "ORIGIN_PEER");
    // A node queries the broker instead while its peer responds slowly.
    Nodes.await("a lookup is forwarded")
        .until(() -> second.ok("ResolveTimestamp", lookup).contains("ORIGIN_PEER"));
    assertThat(first.ok("ResolveTimestamp", lookup))
        .contains("ORIGIN_BROKER")
        .doesNotContain("AFTER_END");
    assertThat(second.ok("PlanReset", "group: 'g' topics {topic: 't'} target {latest {}}"))
        .contains("ready: true");
    for (int partition = 0; partition < 24; partition++) {
      assertThat(first.ok("Read", "topic: 't' partition: " + partition)).contains("next_offset: 1");
    }
  }

  private TextCalls connect(Node node, ChannelCredentials tls) {
    Nodes.await(node + " is ready").until(() -> node.output().contains(" ready: "));
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress("127.0.0.1", node.port(), tls).build();
    channels.add(channel);
    return new TextCalls(channel, "");
  }
}
