package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.netty.handler.codec.http2.Http2Settings;
import io.whence.testkit.Directories;
import io.whence.testkit.Tags;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendRequest;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.Position;
import io.whence.v1.ReadRequest;
import io.whence.v1.ReadResponse;
import io.whence.v1.RecordData;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the packaged server's gRPC transport: large messages, mass cancellation and keepalives. */
@Tag(Tags.SLOW)
class GrpcTransportProcessIT {
  private static final long T = 1_717_200_000_000L;
  private static final int MANY_PARTITIONS = 20_000;
  private static final int CANCELLED = 5_000;
  private static final int CONNECTIONS = 5;
  private static final int RECORD_BYTES = 1_000_000;
  private static final int RECORDS = 8;

  private final Path data = Directories.temporary("whence-reports");

  @AfterEach
  void delete() {
    Directories.delete(data);
  }

  @Test
  void requestForTwentyThousandPartitions_isServed() throws Exception {
    try (ServerProcess server = ServerProcess.start(data);
        Client client = server.client()) {
      client.topic("orders", 1, T);
      ResolveTimestampRequest.Builder request = ResolveTimestampRequest.newBuilder();
      for (int partition = 0; partition < MANY_PARTITIONS; partition++) {
        request.addQueries(
            TimestampQuery.newBuilder()
                .setTopic("a-topic-with-a-name-of-usual-length")
                .addPartitions(partition)
                .setPosition(
                    Position.newBuilder().setAtOrAfter(TimePoint.newBuilder().setEpochMs(T))));
      }
      assertThat(request.build().getSerializedSize()).isGreaterThan(1_000_000);

      ResolveTimestampResponse response = client.resolver.resolveTimestamp(request.build());

      assertThat(response.getResultsCount()).isEqualTo(MANY_PARTITIONS);
    }
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void largeMessages_needNoFlowControlRoundTrips() throws Exception {
    // A smaller heap returns smaller pages.
    try (ServerProcess server = ServerProcess.startWith(List.of("-Xmx256m"), data);
        Client client = server.client()) {
      client.topic("large", 1);
      for (int i = 0; i < RECORDS; i++) {
        appendLarge(client);
      }
      ReadRequest read =
          ReadRequest.newBuilder().setTopic("large").setMaxBytes(RECORDS * RECORD_BYTES).build();
      assertThat(client.log.read(read).getSerializedSize())
          .isGreaterThanOrEqualTo(RECORDS * RECORD_BYTES);
      // Netty sends no WINDOW_UPDATE until it has consumed half of this window.
      Http2Settings settings = Http2Settings.defaultSettings().initialWindowSize(16 << 20);
      try (RawHttp2 connection = new RawHttp2(server.grpcPort(), settings)) {
        assertThat(connection.serverSettings().get(60, TimeUnit.SECONDS).initialWindowSize())
            .isEqualTo(8 << 20);
        RawHttp2.Call call =
            connection.call(LogServiceGrpc.getReadMethod().getFullMethodName(), read.toByteArray());
        assertThat(call.status().get(60, TimeUnit.SECONDS)).isEqualTo("0");
      }
    }
  }

  @Test
  void pageAboveTheLimitOfASmallHeap_continuesAtNextOffset() throws Exception {
    try (ServerProcess server = ServerProcess.start(data);
        Client client = server.client()) {
      client.topic("large", 1);
      for (int i = 0; i < RECORDS; i++) {
        appendLarge(client);
      }
      ReadResponse page =
          client.log.read(
              ReadRequest.newBuilder()
                  .setTopic("large")
                  .setMaxBytes(RECORDS * RECORD_BYTES)
                  .build());

      assertThat(page.getRecordsCount()).isBetween(1, RECORDS - 1);
      assertThat(page.getNextOffset()).isEqualTo(page.getRecordsCount());
    }
  }

  private static void appendLarge(Client client) {
    client.log.append(
        AppendRequest.newBuilder()
            .addEntries(
                AppendEntry.newBuilder()
                    .setTopic("large")
                    .addRecords(
                        RecordData.newBuilder()
                            .setTimestampMs(T)
                            .setValue(ByteString.copyFrom(new byte[RECORD_BYTES]))))
            .build());
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void watchCallsCancelledByClient_activeWatchCountReturnsToZero() throws Exception {
    try (ServerProcess server = ServerProcess.start(data);
        Client client = server.client()) {
      client.topic("orders", 1, T);
      List<OpenWatch> watches = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        watches.add(OpenWatch.start(ResolverServiceGrpc.newStub(client.channel), "orders", T + 50));
      }
      for (OpenWatch watch : watches) {
        assertThat(watch.next().hasStarted()).isTrue();
      }
      assertThat(server.metric("whence_watches")).isEqualTo(50);

      watches.forEach(OpenWatch::cancel);

      await(Duration.ofSeconds(30), () -> server.metric("whence_watches") == 0);
    }
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void fiveThousandCallsCancelledConcurrently_areCountedAndServerKeepsServing() throws Exception {
    try (ServerProcess server = ServerProcess.start(data);
        Client client = server.client()) {
      client.topic("orders", 1);

      cancelMany(server);

      var log = client.log.withDeadlineAfter(Duration.ofMinutes(1));
      assertThat(log.listTopics(ListTopicsRequest.getDefaultInstance()).getTopicsCount())
          .isPositive();
    }
  }

  private static void cancelMany(ServerProcess server) throws Exception {
    List<Client> clients = new ArrayList<>();
    List<ClientCall<?, ?>> calls = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      Client client = server.client();
      clients.add(client);
      for (int call = 0; call < CANCELLED / CONNECTIONS; call++) {
        calls.add(halfOpen(client, ResolverServiceGrpc.getResolveTimestampMethod()));
      }
    }
    String started = "whence_calls_seconds_count";
    calls.forEach(call -> call.cancel("a test", null));
    await(
        Duration.ofSeconds(60),
        () ->
            server
                    .get("/q/metrics")
                    .body()
                    .lines()
                    .filter(line -> line.startsWith(started) && line.contains("CANCELLED"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum()
                >= CANCELLED);
    for (Client client : clients) {
      client.close();
    }
  }

  /** Starts a call that never sends its request message. */
  private static <Q, A> ClientCall<Q, A> halfOpen(Client client, MethodDescriptor<Q, A> method) {
    ClientCall<Q, A> call = client.channel.newCall(method, CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    call.request(1);
    return call;
  }

  @Test
  void permittedKeepalivePings_keepTheConnectionOpen() throws Exception {
    // The default permits a ping every 5 s, and gRPC clients ping at most every 10 s. This test
    // scales both down.
    try (ServerProcess server =
            ServerProcess.start(data, "whence.grpc.permit-keep-alive-time=50ms");
        RawHttp2 idle = new RawHttp2(server.grpcPort())) {
      for (int ping = 1; ping <= 30; ping++) {
        idle.pingAfter(Duration.ofMillis(100)).get(60, TimeUnit.SECONDS);
      }
      assertThat(idle.goAway()).isNotDone();
      assertThat(idle.isOpen()).isTrue();
    }
  }

  @Test
  void excessiveKeepalivePings_serverSendsGoAway() throws Exception {
    try (ServerProcess server = ServerProcess.start(data);
        RawHttp2 idle = new RawHttp2(server.grpcPort())) {
      for (int ping = 1; ping <= 10 && !idle.goAway().isDone(); ping++) {
        idle.ping();
      }
      assertThat(idle.goAway().get(60, TimeUnit.SECONDS)).isEqualTo("too_many_pings");
    }
  }

  @Test
  @Tag(Tags.ENDURANCE)
  void startup_logsGrpcAddressAndServerMode() throws Exception {
    try (ServerProcess server = ServerProcess.start(data);
        Client client = server.client()) {
      assertThat(client.log.listTopics(ListTopicsRequest.getDefaultInstance())).isNotNull();
      assertThat(server.log())
          .containsOnlyOnce(
              "gRPC listens: address=127.0.0.1:"
                  + server.grpcPort()
                  + " mode=separate-server security=plaintext\n");
    }
  }

  private static void await(Duration limit, Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(20)).atMost(limit).until(condition);
  }
}
