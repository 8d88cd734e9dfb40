package io.whence.compat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whence.server.ServerProcess;
import io.whence.testkit.TextCalls;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Sends requests of the form {@code CALLER whence.v1.SERVICE/METHOD JSON} to the HTTP API. The JSON
 * is ASCII and may use single quotes.
 *
 * @param tokens the bearer token of each caller; other callers send none
 */
record HttpCalls(ServerProcess server, Map<String, String> tokens) {
  /** A Connect stream precedes each message with a flags byte and an int32 length. */
  private static final int ENVELOPE_BYTES = 5;

  /** Fields that vary between runs: generated IDs, addresses and clock readings. */
  private static final Set<String> VARIABLE = Set.of("planId", "expiresAtMs", "address", "topicId");

  /** Fields that vary for one RPC: free text, and replica details that depend on timing. */
  private static final Map<String, Set<String>> VARIABLE_BY_RPC =
      Map.of(
          "PlanReset", Set.of("reason"),
          "StartIndex", Set.of("index"),
          "DescribeTopic", Set.of("sizeBytes", "segmentCount", "preload", "index"));

  /** Returns the status and the response messages, without values that vary between runs. */
  CliResult run(String request) {
    HttpResponse<String> response = send(request);
    JsonArray messages = messages(response);
    if (response.statusCode() != 200) {
      // An error detail's "value" is an encoded copy of its "debug" object, including the message
      // text.
      return CliResult.masked(request, response.statusCode(), messages, Set.of("value"));
    }
    return CliResult.masked(
        request,
        200,
        messages,
        Sets.union(VARIABLE, VARIABLE_BY_RPC.getOrDefault(rpc(request), Set.of())));
  }

  private static String rpc(String request) {
    return request.split("[ /]")[2];
  }

  /** Returns the unmasked response to a unary request that must succeed. */
  JsonObject ok(String request) {
    HttpResponse<String> response = send(request);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return messages(response).get(0).getAsJsonObject();
  }

  private HttpResponse<String> send(String request) {
    String[] parts = request.split(" ", 3);
    byte[] body = parts[2].replace('\'', '"').getBytes(ISO_8859_1);
    boolean stream = TextCalls.rpc(rpc(request)).isServerStreaming();
    if (stream) {
      ByteBuffer envelope = ByteBuffer.allocate(ENVELOPE_BYTES + body.length);
      body = envelope.put((byte) 0).putInt(body.length).put(body).array();
    }
    HttpRequest.Builder builder =
        HttpRequest.newBuilder()
            .timeout(Duration.ofMinutes(1))
            .header("Content-Type", stream ? "application/connect+json" : "application/json")
            .POST(HttpRequest.BodyPublishers.ofByteArray(body));
    if (tokens.containsKey(parts[0])) {
      builder.header("Authorization", "Bearer " + tokens.get(parts[0]));
    }
    return server.send("/" + parts[1], builder, ISO_8859_1);
  }

  private static JsonArray messages(HttpResponse<String> response) {
    JsonArray messages = new JsonArray();
    String body = response.body();
    if (!response.headers().firstValue("Content-Type").orElse("").contains("connect+json")) {
      messages.add(JsonParser.parseString(body));
      return messages;
    }
    ByteBuffer bytes = ByteBuffer.wrap(body.getBytes(ISO_8859_1));
    for (int start = 0; start < body.length(); ) {
      int end = start + ENVELOPE_BYTES + bytes.getInt(start + 1);
      messages.add(JsonParser.parseString(body.substring(start + ENVELOPE_BYTES, end)));
      start = end;
    }
    return messages;
  }
}
