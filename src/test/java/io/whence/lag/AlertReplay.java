package io.whence.lag;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.whence.testkit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Scrapes lag gauges once per simulated minute, and evaluates the shipped alerts with promtool. */
final class AlertReplay {
  static final Path RULES = Path.of("k8s/components/monitoring/alerts.yaml");
  private static final String FIRING = "max by (alertname, group) (ALERTS{alertstate=\"firing\"})";
  private static final Pattern EPISODE =
      Pattern.compile(
          "alertname=\"(\\w+)\", group=\"([^\"]+)\", start=\"([\\d.e+]+)\"} ([\\d.E+]+)");

  /** A run of minutes in which an alert fired. Both ends are inclusive and in seconds. */
  record Episode(String alert, String group, int start, int end) {}

  private static final class Series {
    final StringBuilder values = new StringBuilder();
    int length;
  }

  private final Map<Meter.Id, Series> series = new HashMap<>();
  private int minutes;

  void scrape(MeterRegistry registry) {
    for (Meter meter : registry.getMeters()) {
      if (meter instanceof Gauge gauge && meter.getId().getTag("group") != null) {
        Series one = series.computeIfAbsent(meter.getId(), id -> new Series());
        fillGap(one);
        one.values.append(Math.round(Math.ceil(gauge.value()))).append(' ');
        one.length++;
      }
    }
    minutes++;
  }

  private void fillGap(Series one) {
    if (one.length < minutes) {
      one.values.append("stale ").append("_ ".repeat(minutes - one.length - 1));
      one.length = minutes;
    }
  }

  /**
   * Returns every episode of every lag alert. promtool prints a query's result only if it is
   * unexpected, so the test that this writes expects none.
   */
  List<Episode> evaluate(Path rulesFile, Path directory) throws IOException {
    ObjectMapper json = new ObjectMapper(); // JSON is valid YAML.
    json.writeValue(
        directory.resolve("rules.yaml").toFile(),
        Map.of("groups", List.of(Map.of("name", "lag", "rules", rules(rulesFile)))));
    Path test = directory.resolve("test.yaml");
    var query =
        Map.of(
            "expr",
            "last_over_time(episode_end[%dm])".formatted(minutes),
            "eval_time",
            minutes - 1 + "m");
    var replay =
        Map.of(
            "interval",
            "1m",
            "input_series",
            inputSeries(Files.readString(rulesFile)),
            "promql_expr_test",
            List.of(query));
    json.writeValue(
        test.toFile(), Map.of("rule_files", List.of("rules.yaml"), "tests", List.of(replay)));
    String output =
        Command.run(
            List.of("bash", "-c", ".ci/check-alerts \"$0\" 2>&1 || true", test.toString()),
            Path.of("."),
            Duration.ofMinutes(30));
    assertThat(output).contains("got: {");
    List<Episode> episodes = new ArrayList<>();
    for (Matcher match = EPISODE.matcher(output); match.find(); ) {
      episodes.add(
          new Episode(
              match.group(1),
              match.group(2),
              (int) Double.parseDouble(match.group(3)),
              (int) Double.parseDouble(match.group(4))));
    }
    return episodes;
  }

  private static List<Object> rules(Path file) throws IOException {
    List<Object> rules = new ArrayList<>();
    for (JsonNode rule : new YAMLMapper().readTree(file.toFile()).findParents("expr")) {
      if (rule.get("expr").asText().contains("whence_group_lag_")) {
        rules.add(rule);
      }
    }
    String start =
        "max by (alertname, group) (episode_start) and %s or %s * time()".formatted(FIRING, FIRING);
    rules.add(Map.of("record", "episode_start", "expr", start));
    rules.add(
        Map.of(
            "record",
            "episode_end",
            "expr",
            "count_values by (alertname, group) (\"start\", episode_start) * time()"));
    return rules;
  }

  private List<Map<String, String>> inputSeries(String rules) {
    List<Map<String, String>> input = new ArrayList<>();
    series.forEach(
        (id, one) -> {
          if (!rules.contains(id.getName().replace('.', '_'))) {
            return;
          }
          fillGap(one);
          String name =
              "%s{group=\"%s\",rule=\"%s\"}"
                  .formatted(
                      id.getName().replace('.', '_'),
                      id.getTag("group"),
                      Objects.toString(id.getTag("rule"), ""));
          input.add(Map.of("series", name, "values", one.values.toString().strip()));
        });
    return input;
  }
}
