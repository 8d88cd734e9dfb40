package io.whence.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whence.testkit.OidcIssuer;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the packaged server with an OIDC issuer and an audit file, over gRPC and the HTTP API. */
@Tag(Tags.SLOW)
class AccessTokensProcessIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final List<String> GROUPS =
      IntStream.range(0, 200)
          .mapToObj(i -> UUID.nameUUIDFromBytes(new byte[] {(byte) i}).toString())
          .toList();

  @TempDir private static Path directory;
  @AutoClose private static OidcIssuer issuer;
  @AutoClose private static ServerProcess server;

  @BeforeAll
  static void start() throws Exception {
    issuer = new OidcIssuer();
    Path policy =
        Files.writeString(
            directory.resolve("policy.yaml"),
            issuer.policy()
                + "grants: {principals: ['role:%s', token:gone], permissions: lookup, sources: '*', topics: '*'}"
                    .formatted(GROUPS.get(199)));
    server =
        ServerProcess.start(
            directory.resolve("data"),
            "whence.access.policy=" + policy,
            "whence.access.audit-file=" + directory.resolve("audit.jsonl"),
            "whence.traces.ratio=0.5");
  }

  @Test
  void startup_warnsAboutUnusedGrantsAndSettings() {
    assertThat(server.log().lines().filter(line -> line.contains("WARN")))
        .anyMatch(line -> line.contains("no entry of 'tokens' has this name"))
        .filteredOn(line -> line.contains("has no effect"))
        .singleElement()
        .asString()
        .contains("whence.traces.ratio");
  }

  @ParameterizedTest
  @EnumSource
  void tokenWith200Groups_worksOverGrpcAndHttp(HttpClient.Version version) throws Exception {
    String token = token("groups", GROUPS);
    try (Client client = server.client()) {
      assertThat(new TextCalls(client.channel, token).ok("ListTopics", "")).contains("embedded");
    }
    HttpClient http = HttpClient.newBuilder().version(version).build();
    // A request without a body upgrades the connection to HTTP/2.
    http.send(request("/").build(), HttpResponse.BodyHandlers.discarding());
    HttpResponse<String> response =
        http.send(
            request("/whence.v1.LogService/ListTopics")
                .headers("Content-Type", "application/json", "Authorization", "Bearer " + token)
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertThat(response.version()).isEqualTo(version);
    assertThat(response.body()).contains("embedded");
  }

  @Test
  void oidcTokenOmitsGroupsBecauseUserHasTooMany_isDeniedWithReasonAndAudited() throws Exception {
    Instant before = Instant.now().minusMillis(1);
    try (Client client = server.client()) {
      String token = token("_claim_names", Map.of("groups", "src1"));
      assertThat(new TextCalls(client.channel, token).call("ListTopics", ""))
          .startsWith("PERMISSION_DENIED")
          .contains("overage");
    }
    Path audit = directory.resolve("audit.jsonl");
    await().atMost(TIMEOUT).until(() -> Files.readString(audit).endsWith("\n"));
    JsonObject event = JsonParser.parseString(Files.readString(audit)).getAsJsonObject();
    assertThat(event.get("principal").getAsString()).isEqualTo("oidc:alice");
    assertThat(Instant.parse(event.get("time").getAsString())).isBetween(before, Instant.now());
    assertThat(server.log()).doesNotContain("overage");
  }

  @Test
  void invalidAccessPolicy_isReportedByMetricUntilFixed() throws Exception {
    Path policy = directory.resolve("policy.yaml");
    String valid = Files.readString(policy);
    assertThat(server.metric("whence_policy_reload_failing")).isZero();
    assertThat(server.metric("whence_oidc_failing_issuers")).isZero();

    Files.writeString(policy, "grant: []");
    await().atMost(TIMEOUT).until(() -> server.metric("whence_policy_reload_failing") == 1);
    Files.writeString(policy, valid);
    await().atMost(TIMEOUT).until(() -> server.metric("whence_policy_reload_failing") == 0);
  }

  @ParameterizedTest
  @CsvSource({
    "Connect-Timeout-Ms, soon, invalid_argument",
    "Connect-Protocol-Version, 2, invalid_argument",
    "Connect-Content-Encoding, gzip, unimplemented"
  })
  void httpStreamingCallWithInvalidHeader_reportsErrorInEndOfStreamMessage(
      String header, String value, String code) throws Exception {
    HttpResponse<byte[]> response =
        HttpClient.newHttpClient()
            .send(
                request("/whence.v1.ResolverService/WatchTimestamp")
                    .version(HttpClient.Version.HTTP_1_1)
                    .headers("Content-Type", "application/connect+json", header, value)
                    .POST(HttpRequest.BodyPublishers.ofString("\0\0\0\0\2{}"))
                    .build(),
                HttpResponse.BodyHandlers.ofByteArray());

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().allValues("Content-Type"))
        .containsExactly("application/connect+json");
    byte[] body = response.body();
    assertThat(body[0]).as("end-of-stream flag").isEqualTo((byte) 2);
    assertThat(new String(body, 5, body.length - 5, UTF_8))
        .startsWith("{\"error\":{\"code\":\"" + code + "\"")
        .contains(header);
  }

  @Test
  void unknownRpcOverHttp_returnsUnimplementedError() throws Exception {
    HttpResponse<String> response =
        HttpClient.newHttpClient()
            .send(
                request("/whence.v1.ResolverService/ListTopics")
                    .version(HttpClient.Version.HTTP_1_1)
                    .POST(HttpRequest.BodyPublishers.ofString("{}"))
                    .build(),
                HttpResponse.BodyHandlers.ofString());

    assertThat(response.statusCode()).isEqualTo(404);
    assertThat(response.body()).startsWith("{\"code\":\"unimplemented\"");
  }

  private static HttpRequest.Builder request(String path) {
    URI health = server.get("/q/health/live").uri();
    return HttpRequest.newBuilder(health.resolve(path)).timeout(TIMEOUT);
  }

  private static String token(String claim, Object value) throws Exception {
    Map<String, Object> claims = issuer.claims(System.currentTimeMillis() + 600_000);
    claims.remove("groups");
    claims.put(claim, value);
    return issuer.sign(claims);
  }
}
