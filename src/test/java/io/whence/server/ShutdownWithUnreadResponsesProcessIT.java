package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Directories;
import io.whence.testkit.Tags;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shuts down while thousands of responses are pending for clients that do not read. */
@Tag(Tags.SLOW)
class ShutdownWithUnreadResponsesProcessIT {
  private static final String RESOLVE =
      ResolverServiceGrpc.getResolveTimestampMethod().getFullMethodName();
  private static final int CONNECTIONS = 2;
  private static final int CALLS = 900;
  private static final int PARTITIONS = 900;

  /** More responses than the socket buffers of an unread connection can hold. */
  private static final int MIN_SERVED = 100;

  private static final long T = 1_717_200_000_000L;

  private final Path data = Directories.temporary("whence-stop-unread");
  private final List<SilentClient> silentClients = new ArrayList<>();

  @AfterEach
  void delete() {
    silentClients.forEach(SilentClient::close);
    Directories.delete(data);
  }

  @Test
  void sigterm_withThousandsOfUnreadResponses_exitsAfterTheGracePeriod() throws Exception {
    Duration grace = Duration.ofSeconds(3);
    try (ServerProcess server =
            ServerProcess.start(data, "whence.shutdown.grace=" + grace.toSeconds() + "s");
        Client client = server.client()) {
      client.topic("orders", PARTITIONS, T);
      for (int i = 0; i < CONNECTIONS; i++) {
        SilentClient connection = new SilentClient(server.grpcPort());
        silentClients.add(connection);
        connection.callAndStopReading(RESOLVE, request());
        for (int call = 0; call < CALLS; call++) {
          connection.send(RESOLVE, request());
        }
      }
      // Wait until every call has been served or rejected as overloaded.
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .during(Duration.ofSeconds(1))
          .until(
              () ->
                  // Count lookups, because a call with an unread response never completes.
                  server.metric("whence_partitions_per_call_count\\{rpc=\"ResolveTimestamp\"}")
                          >= MIN_SERVED
                      && server.metric("whence_calls_in_flight") == 0);

      long startNanos = System.nanoTime();
      server.terminate();
      assertThat(server.exitCode()).isZero();
      Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);

      assertThat(elapsed).isGreaterThanOrEqualTo(grace);
      assertThat(server.log())
          .contains("closed remaining connections: ")
          .contains(" stopped")
          .doesNotContain("\tat ");
    }
  }

  private static byte[] request() {
    TimestampQuery.Builder query =
        TimestampQuery.newBuilder()
            .setTopic("orders")
            .setPosition(Position.newBuilder().setAtOrAfter(TimePoint.newBuilder().setEpochMs(T)));
    for (int partition = 0; partition < PARTITIONS; partition++) {
      query.addPartitions(partition);
    }
    return ResolveTimestampRequest.newBuilder().addQueries(query).build().toByteArray();
  }
}
