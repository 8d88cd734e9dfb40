package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import grpc.health.v1.HealthOuterClass.HealthCheckRequest;
import grpc.health.v1.HealthOuterClass.HealthCheckResponse.ServingStatus;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.StreamObserver;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.whence.app.server.GrpcServerHandle;
import io.whence.cluster.Cluster;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.ReloadingSettings;
import io.whence.kafka.connection.ClientCredentials;
import io.whence.lag.LagForecast;
import io.whence.lag.LagPollResult;
import io.whence.lag.LagRule;
import io.whence.lag.LagTrend;
import io.whence.lag.Lags;
import io.whence.lag.RetentionMargin;
import io.whence.lag.TopicLag;
import io.whence.lag.Verdict;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.ops.CallMetrics;
import io.whence.ops.GroupMetrics;
import io.whence.ops.KafkaMetrics;
import io.whence.ops.LagGauges;
import io.whence.ops.LogMetrics;
import io.whence.ops.PeerMetrics;
import io.whence.source.SourceHealth;
import io.whence.source.SourceHealth.State;
import io.whence.source.kafka.KafkaEvents;
import io.whence.v1.ClusterServiceGrpc;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.HistogramServiceGrpc;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.ResolverServiceGrpc;
import jakarta.inject.Inject;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the server's health checks, gRPC reflection and metrics endpoint. */
@QuarkusTest
@TestProfile(ServerTestProfile.class)
class OperationsTest {
  @Inject GrpcServerHandle server;
  private static final TopicPartition PARTITION = new TopicPartition("metrics", 0);

  @Inject CallMetrics metrics;

  @Inject LogMetrics logMetrics;

  @Inject GroupMetrics groupMetrics;

  @Inject KafkaMetrics kafkaMetrics;
  @Inject PeerMetrics peerMetrics;

  @TestHTTPResource("/q/health/ready")
  URI ready;

  @TestHTTPResource("/q/metrics")
  URI prometheus;

  private Client client;

  @BeforeEach
  void connect() {
    client = new Client(server.port());
  }

  @AfterEach
  void close() throws InterruptedException {
    client.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        ResolverServiceGrpc.SERVICE_NAME,
        ClusterServiceGrpc.SERVICE_NAME,
        HistogramServiceGrpc.SERVICE_NAME,
        LogServiceGrpc.SERVICE_NAME,
        ExportServiceGrpc.SERVICE_NAME,
        GroupOffsetsServiceGrpc.SERVICE_NAME
      })
  void healthCheck_reportsServingForEveryService(String name) {
    assertThat(
            client
                .health
                .check(HealthCheckRequest.newBuilder().setService(name).build())
                .getStatus())
        .isEqualTo(ServingStatus.SERVING);
  }

  @Test
  void grpcReflection_listsEveryService() throws Exception {
    CompletableFuture<ServerReflectionResponse> listing = new CompletableFuture<>();
    StreamObserver<ServerReflectionRequest> requests =
        ServerReflectionGrpc.newStub(client.channel)
            .serverReflectionInfo(completeWithFirstResponse(listing));
    requests.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
    List<String> names =
        listing.get(60, TimeUnit.SECONDS).getListServicesResponse().getServiceList().stream()
            .map(ServiceResponse::getName)
            .toList();
    requests.onCompleted();
    assertThat(names)
        .contains(
            ResolverServiceGrpc.SERVICE_NAME,
            ClusterServiceGrpc.SERVICE_NAME,
            HistogramServiceGrpc.SERVICE_NAME,
            LogServiceGrpc.SERVICE_NAME,
            ExportServiceGrpc.SERVICE_NAME,
            GroupOffsetsServiceGrpc.SERVICE_NAME,
            "grpc.health.v1.Health");
  }

  private static StreamObserver<ServerReflectionResponse> completeWithFirstResponse(
      CompletableFuture<ServerReflectionResponse> listing) {
    return new StreamObserver<>() {
      @Override
      public void onNext(ServerReflectionResponse response) {
        listing.complete(response);
      }

      @Override
      public void onError(Throwable failure) {
        listing.completeExceptionally(failure);
      }

      @Override
      public void onCompleted() {
        listing.completeExceptionally(new IllegalStateException("no response"));
      }
    };
  }

  @Test
  void readinessEndpoint_reportsTheStateOfEachSource() throws Exception {
    HttpResponse<String> response = get(ready);
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).containsPattern("\"embedded\"\\s*:\\s*\"ready\"");
  }

  /** The tests of {@link io.whence.ops} check that the document matches the code's definitions. */
  @Test
  void exportedMetricNamesAndLabels_matchTheDocumentation() throws Exception {
    metrics.recordCompletedCall("ResolveTimestamp", "OK", 1);
    metrics.onLookups("ResolveTimestamp", "memory", 1);
    metrics.onResults("ResolveTimestamp", "none", "found", 1);
    metrics.onPartitions("ResolveTimestamp", 1);
    metrics.onOverload("ResolveTimestamp");
    metrics.onAbandoned("ResolveTimestamp");
    metrics.onInternalError("ResolveTimestamp");
    logMetrics.flushed(PARTITION, 1, 1);
    logMetrics.rolled(PARTITION, 0);
    logMetrics.trimmed(PARTITION, 1, "trim");
    logMetrics.retentionBlocked(PARTITION, 0, 1);
    logMetrics.warned(PARTITION, "a test");
    groupMetrics.recordWarning("embedded", "a test");
    registerKafkaMetrics();
    registerCredentialMetrics();
    peerMetrics.onUnreachable("prod", 0);
    String scraped = get(prometheus).body();
    assertThat(labelsByName(scraped))
        .isEqualTo(documented(Files.readString(Path.of("docs/metrics.md"))));
    assertThat(scraped)
        .doesNotContain("grpc_server_")
        .as("the JVM metrics that the dashboard uses")
        .containsPattern("(?m)^jvm_memory_used_bytes\\{area=\"heap\",id=")
        .containsPattern("(?m)^jvm_threads_live_threads ")
        .containsPattern("(?m)^process_cpu_usage ")
        .containsPattern("(?m)^process_files_open_files ")
        .containsPattern("(?m)^process_files_max_files ")
        .as("the uptime metric that alerts use")
        .containsPattern("(?m)^process_uptime_seconds ");
  }

  /**
   * Returns the label names of each metric. All series of a histogram are grouped under its base
   * name.
   */
  private static Map<String, Set<String>> labelsByName(String scraped) {
    Map<String, Set<String>> labels = new TreeMap<>();
    Pattern.compile("(?m)^(whence_\\w+?)(?:_bucket|_count|_sum|_max)?(?:\\{(.*)})? \\S+$")
        .matcher(scraped)
        .results()
        .forEach(
            series -> {
              String text = series.group(2) == null ? "" : series.group(2);
              Set<String> names = names(text, "(\\w+)=\"");
              names.remove("le");
              labels.merge(series.group(1), names, OperationsTest::requireSameLabels);
            });
    return labels;
  }

  private static Set<String> requireSameLabels(Set<String> firstLabels, Set<String> secondLabels) {
    assertThat(firstLabels).isEqualTo(secondLabels);
    return firstLabels;
  }

  private static Map<String, Set<String>> documented(String document) {
    Map<String, Set<String>> labels = new TreeMap<>();
    Pattern.compile("(?m)^\\| `(whence_\\w+)([^`]*)` \\|")
        .matcher(document)
        .results()
        .forEach(row -> labels.put(row.group(1), names(row.group(2), "(\\w+)")));
    return labels;
  }

  /** Registers the metrics of a Kafka source. */
  private void registerCredentialMetrics() throws Exception {
    try (var credentials =
        ClientCredentials.open(
            "prod",
            ReloadingSettings.Source.EMPTY,
            (settings, atStartup) -> settings,
            Thread::new)) {
      Runnable unused =
          kafkaMetrics.registerCredentialGauges("prod", credentials, InstantSource.system());
    }
  }

  private void registerKafkaMetrics() {
    Runnable unusedWindow = kafkaMetrics.registerRequestWindowGauge("prod", () -> Duration.ZERO);
    KafkaEvents events = kafkaMetrics.replicationListener("prod");
    events.fetchSent("prod-0", 1);
    events.membershipChanged("group", List.of());
    Cluster empty =
        (Cluster)
            Proxy.newProxyInstance(
                Cluster.class.getClassLoader(),
                new Class<?>[] {Cluster.class},
                (proxy, method, args) ->
                    method.getReturnType() == List.class ? List.of() : Optional.empty());
    Runnable unusedRemoval = kafkaMetrics.registerClusterGauges("prod", empty, 2);
    events.partitionFailed(
        "prod-0", PARTITION, new KafkaFault(ErrorReason.LEADER_UNAVAILABLE, "a test"));
    Runnable unused =
        kafkaMetrics.registerPartitionGauges(
            "prod", () -> true, () -> 1, () -> SourceHealth.of(State.READY, ""));
    Runnable unusedDownloads = kafkaMetrics.registerDownloadGauges("prod", Map::of);
    // A lag gauge is exported only while its value is known, so every value is set.
    OptionalLong ms = OptionalLong.of(1);
    LagForecast forecast =
        new LagForecast(LagTrend.CATCHING_UP, ms, ms, RetentionMargin.of(ms.getAsLong()));
    TopicLag lag = Lags.of("g", "orders", 1, 1, 1, forecast, Lags.assignment(2, 1, 1));
    LagPollResult poll =
        new LagPollResult(
            List.of(Lags.withVerdicts(lag, Map.of(LagRule.STALLED, Verdict.SATISFIED))),
            0,
            0,
            0,
            "",
            List.of());
    kafkaMetrics.registerLagGauges("prod", 10, LagGauges.Selection.RECORD_TIME).update(poll, 1);
    kafkaMetrics.registerLagGauges("events", 10, LagGauges.Selection.EVENT_TIME).update(poll, 1);
  }

  private static Set<String> names(String text, String pattern) {
    Set<String> names = new TreeSet<>();
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    while (matcher.find()) {
      names.add(matcher.group(1));
    }
    return names;
  }

  private static HttpResponse<String> get(URI uri) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(10)).build(),
            HttpResponse.BodyHandlers.ofString());
  }
}
