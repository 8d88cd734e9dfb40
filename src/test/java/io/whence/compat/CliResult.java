package io.whence.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonStreamParser;
import io.whence.cli.Invocation;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The exit code and standard output of one CLI command, without values that vary between runs.
 * {@link HttpCalls} stores an HTTP status and response in the same form.
 *
 * @param command the arguments, separated by spaces
 * @param output the JSON documents, or the lines of any other format
 */
record CliResult(String command, int exitCode, JsonArray output) {
  private static final Gson GSON =
      new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

  /**
   * Clock readings, trends, addresses, resource use and free-text messages. These fields must exist
   * but may have any value.
   */
  private static final Set<String> VARIABLE =
      Set.of(
          "serverTimeMs",
          "stalenessMs",
          "maxStalenessMs",
          "replicaStalenessMs",
          "partitionListAgeMs",
          "lastDayBytes",
          "asOfMs",
          "recentOffsetCount",
          "lookupCount",
          "trend",
          "origin",
          "bootstrapServers",
          "memoryBytes",
          "timelineBytes",
          "message",
          "hint",
          "warnings");

  private static final Map<String, Set<String>> VARIABLE_BY_COMMAND =
      Map.of(
          "reset",
          Set.of("planId", "expiresAtMs", "reason"),
          "create",
          Set.of("topicId"),
          "delete",
          Set.of("topicId"));

  /** Runs a command with JSON output, unless the command selects another format. */
  static CliResult run(int port, String command) {
    boolean text = command.matches(".*--(csv|export|format).*");
    String name = command.split(" ")[0];
    StringWriter out = new StringWriter();
    int exitCode = 0;
    if (name.equals("export")) {
      // The export command writes JSON Lines to file descriptor 1, so it needs its own process.
      String script = "./whence %s --server 127.0.0.1:%d --timeout 60s 2>/dev/null";
      out.write(PublicNames.shell(script.formatted(command, port)));
    } else {
      String[] args = (command + " --timeout 60s" + (text ? "" : " --format json")).split(" ");
      exitCode = Invocation.run("127.0.0.1:" + port, out, new StringWriter(), args);
    }
    JsonArray output = new JsonArray();
    if (text) {
      out.toString().lines().forEach(output::add);
    } else {
      new JsonStreamParser(out.toString()).forEachRemaining(output::add);
    }
    return masked(command, exitCode, output, VARIABLE_BY_COMMAND.getOrDefault(name, Set.of()));
  }

  /** Masks the fields that always vary, and those in {@code variable}. */
  static CliResult masked(String command, int exitCode, JsonArray output, Set<String> variable) {
    mask(output, VARIABLE);
    mask(output, variable);
    return new CliResult(command, exitCode, output);
  }

  static CliResult fromJson(String line) {
    return GSON.fromJson(line, CliResult.class);
  }

  String toJson() {
    return GSON.toJson(this);
  }

  /** Asserts that this result equals the released one, apart from added JSON fields. */
  void assertCompatibleWith(CliResult released, String context) {
    assertThat(values()).as("%s: whence %s", context, command).containsAll(released.values());
  }

  /** Returns an older release's result with the two corrections that 1.0.0 made. */
  CliResult withVersion1Corrections() {
    JsonArray corrected = output.deepCopy();
    if (command.startsWith("window --source live --topic orders --from 2024-03-05T00:00:00Z")) {
      // The replica never saw its deleted records, and its first records are out of order, so it
      // cannot rule out that one was in this window.
      JsonObject result = first(first(corrected).getAsJsonArray("results"));
      first(result.getAsJsonArray("answers")).addProperty("startCut", true);
    } else if (command.matches("describe --source (embedded|old) --topic orders .*")) {
      subtractDeletedRecords(first(corrected).getAsJsonArray("partitions"));
    }
    return new CliResult(command, exitCode, corrected);
  }

  private static JsonObject first(JsonArray array) {
    return array.get(0).getAsJsonObject();
  }

  /** Older releases counted the two deleted records in the first segment of a trimmed log. */
  private static void subtractDeletedRecords(JsonArray partitions) {
    for (JsonElement element : partitions) {
      JsonObject partition = element.getAsJsonObject();
      long logStart = partition.get("logStartOffset").getAsLong();
      if (logStart > 0) {
        JsonObject timestamps = partition.getAsJsonObject("timestamps");
        timestamps.addProperty(
            "recordCount", Long.toString(timestamps.get("recordCount").getAsLong() - 2));
        timestamps.addProperty(
            "minTimestampMs", logStart == 10 ? "1710115200000" : "1709380800000");
      }
    }
  }

  private List<String> values() {
    List<String> values = new ArrayList<>(List.of("exit code " + exitCode));
    flatten("output", output, values);
    return values;
  }

  private static void flatten(String path, JsonElement element, List<String> values) {
    if (element instanceof JsonObject object) {
      values.add(path + " is an object");
      object.asMap().forEach((name, value) -> flatten(path + "." + name, value, values));
    } else if (element instanceof JsonArray array) {
      values.add(path + " has length " + array.size());
      for (int i = 0; i < array.size(); i++) {
        flatten(path + "[" + i + "]", array.get(i), values);
      }
    } else {
      values.add(path + " = " + element);
    }
  }

  private static void mask(JsonElement element, Set<String> fields) {
    if (element instanceof JsonObject object) {
      object
          .asMap()
          .replaceAll((name, value) -> fields.contains(name) ? new JsonPrimitive("*") : value);
      object.asMap().values().forEach(value -> mask(value, fields));
    } else if (element instanceof JsonArray array) {
      array.forEach(value -> mask(value, fields));
    }
  }
}
