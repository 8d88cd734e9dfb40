package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.cli.export.CliRun;
import io.whence.testkit.DistantCluster;
import io.whence.testkit.KafkaCluster;
import io.whence.testkit.SlowLink;
import io.whence.testkit.Tags;
import io.whence.v1.ReadRequest;
import io.whence.v1.ResolveTimestampRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the requests and connections that commands and calls need, which distance multiplies. */
@Tag(Tags.SLOW)
class RoundTripsIT {
  private static final int CALLS = 40;
  private static final List<Integer> PARTITION_COUNTS = List.of(4, 200);
  private static final Queue<SlowLink.Request> REQUESTS = new ConcurrentLinkedQueue<>();

  private static SlowLink link;
  private static KafkaCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    link = new SlowLink();
    link.observe(REQUESTS::add);
    cluster = KafkaCluster.behindLinks(List.of(link), Map.of());
    DistantCluster.createTopic(cluster, "letters", 1, 400);
    try (Admin admin = cluster.admin()) {
      for (int count : PARTITION_COUNTS) {
        DistantCluster.createTopic(cluster, "t" + count, count, 6);
        DistantCluster.createTopic(cluster, "copies" + count, count, 0);
        DistantCluster.commit(admin, "g" + count, "t" + count, count, 5);
        run("replay letters --partition-by key --apply --to-topic copies" + count);
      }
      for (int group = 0; group < 60; group++) {
        if (group < 10) {
          DistantCluster.createTopic(cluster, "events" + group, 1, 6);
        }
        DistantCluster.commit(admin, "app" + group, "events" + group % 10, 1, group / 10);
      }
    }
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
    link.close();
  }

  /**
   * The limits hold for both sizes, and leave room for fetches that grow slowly on a busy machine.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      export t# --last 5                                              | 4 | 20
      export t# --from 2024-03-09T02:01Z --for 5m                     | 4 | 20
      export t#                                                       | 4 | 20
      export t# events*                                               | 4 | 20
      replay letters --partition-by key --to-topic t#                 | 4 | 20
      replay letters --partition-by key --to-topic copies# --apply    | 5 | 30
      lag g#                                                          | 3 | 20
      lag --all-groups                                                | 3 | 30
      reset g# --topic t# --to-datetime 2024-03-09T02:02Z --apply     | 5 | 30
      """)
  void command_needsFewConnectionsAndRequestsAtAnySize(
      String command, int connections, int requests) {
    for (int count : PARTITION_COUNTS) {
      long startNanos = System.nanoTime();
      List<SlowLink.Request> sent = observe(() -> run(command.replace("#", "" + count)));
      // A topic in use is also checked in the background, every two seconds.
      long backgroundChecks = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
      System.out.println(command + ", " + count + " partitions: " + apis(sent, ".*"));

      assertThat(sent.stream().map(SlowLink.Request::connection).distinct())
          .hasSizeLessThanOrEqualTo(connections);
      // A transaction polls until the coordinator has finished, so its requests vary.
      List<ApiKeys> apis = apis(sent, "(?!.*transactions).*");
      assertThat(apis).doesNotContain(ApiKeys.DESCRIBE_TOPIC_PARTITIONS);
      // Descriptions of several topics share a request only while they wait for an earlier one.

      assertThat(apis)
          .filteredOn(api -> api == ApiKeys.METADATA)
          .hasSizeLessThanOrEqualTo((command.contains("*") ? 21 : 17) + (int) backgroundChecks);
      assertThat(apis)
          .filteredOn(api -> api != ApiKeys.METADATA && api != ApiKeys.API_VERSIONS)
          .isNotEmpty()
          .hasSizeLessThanOrEqualTo(requests);
    }
  }

  @Test
  void repeatedCallsThroughAServer_openNoConnectionAndRepeatNoCheck(@TempDir Path data)
      throws InterruptedException {
    // The tests' usual heap of 128 MiB would limit each round of fetches to 50 partitions.
    try (ServerProcess server =
            ServerProcess.startWith(
                List.of("-Xmx1g"),
                data,
                "whence.embedded.enabled=false",
                "whence.kafka.prod.start=never",
                "whence.kafka.prod.bootstrap=127.0.0.1:" + link.port());
        Client client = server.client()) {
      for (int count : PARTITION_COUNTS) {
        ReadRequest read = ReadRequest.newBuilder().setTopic("t" + count).build();
        List<ApiKeys> reads =
            repeat(() -> assertThat(client.log.read(read).getRecordsList()).hasSize(6));
        assertThat(Collections.frequency(reads, ApiKeys.LIST_OFFSETS)).isEqualTo(3 * CALLS);
        assertThat(Collections.frequency(reads, ApiKeys.FETCH)).isBetween(CALLS, 2 * CALLS - 1);

        var lookup = ResolveTimestampRequest.newBuilder();
        lookup
            .addQueriesBuilder()
            .setTopic("t" + count)
            .getPositionBuilder()
            .getAtOrAfterBuilder()
            .setEpochMs(DistantCluster.START_MS + 1);
        List<ApiKeys> lookups =
            repeat(
                () ->
                    assertThat(
                            client
                                .resolver
                                .resolveTimestamp(lookup.build())
                                .getResults(0)
                                .getAnswersList())
                        .hasSize(count)
                        .allMatch(answer -> answer.getOffset() == 1));
        assertThat(Collections.frequency(lookups, ApiKeys.LIST_OFFSETS)).isEqualTo(2 * CALLS);
        assertThat(Collections.frequency(lookups, ApiKeys.FETCH)).isBetween(2 * CALLS, 4 * CALLS);
      }
    }
  }

  /**
   * Returns the requests of repeated calls, which may connect or read metadata only occasionally.
   */
  private static List<ApiKeys> repeat(Runnable call) {
    call.run();
    List<ApiKeys> apis =
        apis(observe(() -> IntStream.range(0, CALLS).forEach(i -> call.run())), ".*");
    assertThat(apis)
        .filteredOn(api -> api != ApiKeys.LIST_OFFSETS && api != ApiKeys.FETCH)
        .hasSizeLessThan(CALLS);
    return apis;
  }

  /** Omits the diagnosis that a command starts if the machine stalls. */
  private static List<SlowLink.Request> observe(Runnable action) {
    REQUESTS.clear();
    action.run();
    return REQUESTS.stream()
        .filter(request -> !request.header().clientId().equals("whence-probe"))
        .toList();
  }

  private static List<ApiKeys> apis(List<SlowLink.Request> requests, String clientIds) {
    return requests.stream()
        .filter(request -> request.header().clientId().matches(clientIds))
        .map(request -> request.header().apiKey())
        .toList();
  }

  private static void run(String command) {
    assertThat(CliRun.of(command + " --bootstrap-server 127.0.0.1:" + link.port()).lines())
        .isNotEmpty();
  }
}
