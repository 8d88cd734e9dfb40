package io.whence.ops;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.whence.lag.LagRule;
import io.whence.model.Origin;
import io.whence.v1.Outcome;
import io.whence.v1.ResolverServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that the dashboard and the alerts query only metrics, labels and label values that exist.
 */
class MonitoringTest {
  private static final Path MONITORING = Path.of("k8s/components/monitoring");
  private static final Path RUNBOOKS = Path.of("docs/runbooks.md");
  private static final Set<String> TARGET_LABELS = Set.of("instance", "job", "namespace");
  private static final Set<String> FUNCTIONS =
      Set.of(
          "absent",
          "histogram_quantile",
          "increase",
          "max",
          "min",
          "rate",
          "sum",
          "topk",
          "last_over_time",
          "max_over_time",
          "min_over_time");
  private static final Set<String> KEYWORDS = Set.of("and", "by", "on", "or", "unless", "without");

  /**
   * Counters that can be incremented during startup, before the first scrape. Prometheus's
   * increase() would miss those increments.
   */
  private static final Set<Metric> INCREMENTED_AT_STARTUP =
      Set.of(
          LogMetric.WARNINGS, PreloadMetric.FAILURES, PreloadMetric.REBUILDS, GroupMetric.WARNINGS);

  private static final Pattern TOKEN = Pattern.compile("[a-z_][a-z0-9_:]*");
  private static final Pattern SELECTOR =
      Pattern.compile("(ALERTS|[a-z_][a-z0-9_:]*)(?:\\{((?:[^}\"]|\"[^\"]*\")*)})?");
  private static final Pattern MATCHER = Pattern.compile("(\\w+)(=~|!~|!=|=)\"([^\"]*)\"");
  private static final Pattern CALLS =
      Pattern.compile("whence_calls_seconds_(?:count|bucket)\\{([^}]*)}|whence_calls_seconds_");
  private static final Pattern GROUPING =
      Pattern.compile("\\b(?:by|on|ignoring|without) \\(([^)]*)\\)");

  /** The labels of each series, by name. */
  private final Map<String, Set<String>> series = series();

  private static Map<String, Set<String>> series() {
    Map<String, Set<String>> series = new HashMap<>();
    for (Metric metric : Metric.all()) {
      String name = metric.spec().exposedName();
      Set<String> labels = new TreeSet<>(metric.spec().labels());
      labels.addAll(TARGET_LABELS);
      if (metric.spec().kind() == Metric.Kind.TIMER
          || metric.spec().kind() == Metric.Kind.SUMMARY) {
        series.put(name + "_count", labels);
        series.put(name + "_sum", labels);
        series.put(name + "_max", labels);
        Set<String> withLe = new TreeSet<>(labels);
        withLe.add("le");
        series.put(name + "_bucket", withLe);
      } else {
        series.put(name, labels);
      }
    }
    series.put("up", TARGET_LABELS);
    series.put("jvm_memory_used_bytes", Set.of("instance", "job", "namespace", "area", "id"));
    series.put("jvm_threads_live_threads", TARGET_LABELS);
    series.put("process_cpu_usage", TARGET_LABELS);
    series.put("process_files_open_files", TARGET_LABELS);
    series.put("process_uptime_seconds", TARGET_LABELS);
    return series;
  }

  @Test
  void dashboard_queriesOnlyExistingMetrics() throws IOException {
    JsonNode dashboard =
        new ObjectMapper().readTree(Files.readString(MONITORING.resolve("dashboard.json")));
    List<Integer> ids = new ArrayList<>();
    List<String> queries = new ArrayList<>();
    for (JsonNode panel : dashboard.get("panels")) {
      ids.add(panel.get("id").asInt());
      assertThat(panel.get("title").asText()).isNotBlank();
      JsonNode position = panel.get("gridPos");
      assertThat(position.get("x").asInt() + position.get("w").asInt()).isLessThanOrEqualTo(24);
      if (!panel.get("type").asText().equals("row")) {
        assertThat(panel.get("description").asText()).endsWith(".");
        assertThat(panel.at("/datasource/uid").asText()).isEqualTo("${datasource}");
        assertThat(panel.get("targets")).isNotEmpty();
        panel.get("targets").forEach(target -> queries.add(target.get("expr").asText()));
      }
    }
    assertThat(ids).doesNotHaveDuplicates();
    assertThat(queries)
        .hasSizeGreaterThan(40)
        .allSatisfy(
            query -> {
              check(query.replace("$__rate_interval", "5m"));
              assertThat(query).as("filters by the selected instances").contains("$instance");
            });
    String variable = dashboard.at("/templating/list/1/query/query").asText();
    assertThat(variable).isEqualTo("label_values(whence_preload_ready, instance)");
    assertThat(series).containsKey("whence_preload_ready");
  }

  @Test
  void alerts_queryExistingMetrics_andHaveRunbooks() throws IOException {
    YAMLFactory strict = new YAMLFactory();
    strict.enable(com.fasterxml.jackson.core.JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
    JsonNode document;
    try (YAMLParser parser =
        strict.createParser(Files.readString(MONITORING.resolve("alerts.yaml")))) {
      document = new ObjectMapper().readTree(parser);
    }
    assertThat(keys(document)).containsExactly("apiVersion", "kind", "metadata", "spec");
    assertThat(keys(document.get("spec"))).containsExactly("groups");
    List<String> names = new ArrayList<>();
    for (JsonNode group : document.get("spec").get("groups")) {
      assertThat(keys(group)).containsExactly("name", "rules");
      for (JsonNode rule : group.get("rules")) {
        if (rule.has("record")) {
          series.put(rule.get("record").asText(), labelsOf(rule.get("expr").asText()));
          check(rule.get("expr").asText());
          continue;
        }
        names.add(rule.get("alert").asText());
        checkRule(rule);
      }
    }
    assertThat(names).doesNotHaveDuplicates().isNotEmpty();
    assertThat(names).as("alerts and runbooks match").isEqualTo(runbooks());
  }

  @Test
  void runbookAnchorsOfEarlierReleases_leadToTheRunbooks() throws IOException {
    String released =
        """
        whencecallsunavailable whencecertificateexpires whencecertificatenotreloaded
        whenceclientcaexpires whenceclusternotcaughtup whenceclusternotfollowed
        whenceclusternotlisted whenceclusterstale whencecopydamaged whencedeadlinespass
        whencedown whencefaults whenceflushesslow whencefollowingbreaks whencegroupbehind
        whencegroupupkeepfails whencehandoverstuck whenceindexesfail whenceindexesnotinmemory
        whenceindexesrebuilt whencelagfolded whencelagunknown whencelogdamaged whencelogwarnings
        whencelookupsslow whencenodenotjoined whencenotloaded whencenotopicfollowed
        whenceoffsetsexpire whenceoverloaded whencepartitionsfail whencepartitionsnotfetched
        whencepeerunreachable whenceretentionblocked whencestoragefails whencetopicsnotrefreshed
        whenceunderreplicated
        """;
    String page = Files.readString(Path.of("docs/OPERATING.md"));
    String section = page.substring(page.indexOf("## Alerts"));
    assertThat(section).contains("(runbooks.md)");
    for (String anchor : released.strip().split("\\s", -1)) {
      assertThat(section).contains("<a id=\"%s\"></a>".formatted(anchor));
      assertThat(runbooks()).anyMatch(anchor::equalsIgnoreCase);
    }
  }

  @Test
  void alertsOnCallMetrics_excludeStreamingRpcs() throws IOException {
    Set<String> excluded = new TreeSet<>(Set.of(CallMetrics.OTHER));
    ResolverServiceGrpc.getServiceDescriptor().getMethods().stream()
        .filter(method -> method.getType() != MethodDescriptor.MethodType.UNARY)
        .forEach(method -> excluded.add(method.getBareMethodName()));
    assertThat(excluded).contains("WatchTimestamp", "StreamResolveTimestamp");
    List<String> callQueries =
        expressions().stream().filter(query -> query.contains("whence_calls_seconds_")).toList();
    assertThat(callQueries).hasSizeGreaterThan(2);
    for (String query : callQueries) {
      CALLS
          .matcher(query)
          .results()
          .forEach(
              calls -> assertThat(excludedRpcs(calls.group(1))).as(query).containsAll(excluded));
    }
  }

  /** Returns the RPCs that the label matchers exclude. */
  private static Set<String> excludedRpcs(@Nullable String conditions) {
    Set<String> excluded = new TreeSet<>(rpcs());
    Matcher condition = MATCHER.matcher(conditions == null ? "" : conditions);
    while (condition.find()) {
      List<String> values = List.of(condition.group(3).split("\\|"));
      if (condition.group(1).equals("rpc") && condition.group(2).equals("!~")) {
        excluded.retainAll(values);
        return excluded;
      }
      if (condition.group(1).equals("rpc") && condition.group(2).equals("=")) {
        values.forEach(excluded::remove);
        return excluded;
      }
    }
    return Set.of();
  }

  @Test
  void alertsOnPrometheusUpMetric_alsoFireWhenMetricIsAbsent() throws IOException {
    List<String> scrapes =
        expressions().stream().filter(query -> query.matches(".*\\bup\\{.*")).toList();
    assertThat(scrapes)
        .isNotEmpty()
        .allSatisfy(
            query -> {
              String up = query.substring(query.indexOf("up{"), query.indexOf('}') + 1);
              assertThat(query).contains("or absent(" + up + ")");
            });
  }

  @Test
  void alertsOnStartupCounters_fireEvenIfCounterRoseBeforeFirstScrape() throws IOException {
    for (Metric metric : INCREMENTED_AT_STARTUP) {
      String name = metric.spec().exposedName();
      assertThat(expressions())
          .filteredOn(query -> query.contains(name))
          .isNotEmpty()
          .allSatisfy(
              query ->
                  assertThat(query)
                      .contains("increase(" + name + "[1h]) > 0")
                      .contains(
                          name + " > 0 and on (job, instance) process_uptime_seconds < 3600"));
    }
  }

  /** Every server reports the lag of all groups, so alerts must aggregate over instances. */
  @Test
  void groupLagAlerts_aggregateAcrossServerInstances() throws IOException {
    Pattern lag =
        Pattern.compile(
            "((?:max|min) by \\(([^)]*)\\) \\()?(?:\\w+\\()?(?<!job:)whence_group_lag_\\w+");
    List<MatchResult> selectors =
        expressions().stream().flatMap(query -> lag.matcher(query).results()).toList();
    assertThat(selectors)
        .hasSizeGreaterThan(4)
        .allSatisfy(
            selector ->
                assertThat(String.valueOf(selector.group(2)))
                    .startsWith("namespace, job, source")
                    .doesNotContain("instance"));
  }

  /** With a full disk, entries fail although their call's status is OK. */
  @Test
  void storageFailureAlert_coversCommitsAndAppends() throws IOException {
    for (Metric metric : List.of(CallMetric.COMMITS, CallMetric.APPENDS)) {
      assertThat(expressions())
          .anySatisfy(
              query ->
                  assertThat(query)
                      .contains(
                          metric.spec().exposedName()
                              + "{result=~\"storage_error|storage_full\"}[10m]"));
    }
  }

  private static List<String> expressions() throws IOException {
    JsonNode document =
        new ObjectMapper(new YAMLFactory())
            .readTree(Files.readString(MONITORING.resolve("alerts.yaml")));
    return document.findValuesAsText("expr");
  }

  private void checkRule(JsonNode rule) {
    String name = rule.get("alert").asText();
    assertThat(name).matches("Whence[A-Za-z]+");
    assertThat(keys(rule))
        .as(name)
        .containsExactlyInAnyOrder("alert", "expr", "for", "labels", "annotations");
    check(rule.get("expr").asText());
    assertThat(rule.get("for").asText()).matches("\\d+[mh]");
    assertThat(keys(rule.get("labels"))).containsExactly("severity");
    assertThat(rule.at("/labels/severity").asText()).isIn("critical", "warning", "info");
    assertThat(keys(rule.get("annotations")))
        .containsExactlyInAnyOrder("summary", "description", "runbook_url");
    assertThat(rule.at("/annotations/runbook_url").asText())
        .isEqualTo(RUNBOOKS + "#" + name.toLowerCase(Locale.ROOT));
    Matcher labels =
        Pattern.compile("\\$labels\\.(\\w+)").matcher(rule.at("/annotations/description").asText());
    while (labels.find()) {
      assertThat(labelsOf(rule.get("expr").asText())).as(name).contains(labels.group(1));
    }
  }

  /** Returns the labels that the results of a query have. */
  private Set<String> labelsOf(String query) {
    Matcher by = Pattern.compile("\\bby \\(([^)]*)\\)").matcher(query);
    Set<String> labels = new TreeSet<>();
    if (by.find()) {
      labels.addAll(List.of(by.group(1).split(", ")));
      return labels;
    }
    selectors(query).forEach(selector -> labels.addAll(series.get(selector.group(1))));
    return labels;
  }

  private static List<String> runbooks() throws IOException {
    return Pattern.compile("(?m)^## (Whence\\w+)$")
        .matcher(Files.readString(RUNBOOKS))
        .results()
        .map(heading -> heading.group(1))
        .toList();
  }

  private void check(String query) {
    assertThat(query.chars().filter(c -> c == '(').count())
        .as(query)
        .isEqualTo(query.chars().filter(c -> c == ')').count());
    List<MatchResult> selectors = selectors(query);
    assertThat(selectors).as(query).isNotEmpty();
    Set<String> knownLabels = new TreeSet<>();
    for (MatchResult selector : selectors) {
      Set<String> labels = series.get(selector.group(1));
      knownLabels.addAll(labels);
      String conditions = selector.group(2) == null ? "" : selector.group(2);
      Matcher condition = MATCHER.matcher(conditions);
      int found = 0;
      while (condition.find()) {
        found++;
        assertThat(labels).as(query).contains(condition.group(1));
        checkValue(selector.group(1), condition, query);
      }
      assertThat(conditions.isEmpty() ? 0 : conditions.split(",").length)
          .as(query)
          .isEqualTo(found);
    }
    GROUPING
        .matcher(query)
        .results()
        .flatMap(grouping -> Stream.of(grouping.group(1).split(", ")))
        .forEach(label -> assertThat(knownLabels).as(query).contains(label));
  }

  /** Returns a query's series selectors, and fails on any unknown identifier. */
  private List<MatchResult> selectors(String query) {
    String withoutGroupings =
        GROUPING.matcher(query).replaceAll(" ").replaceAll("\\[\\w+]( offset \\w+)?", " ");
    List<MatchResult> selectors = new ArrayList<>();
    SELECTOR
        .matcher(withoutGroupings)
        .results()
        .filter(match -> !FUNCTIONS.contains(match.group(1)) && !KEYWORDS.contains(match.group(1)))
        .forEach(
            match -> {
              assertThat(TOKEN.matcher(match.group(1)).matches()).isTrue();
              assertThat(series).as(query).containsKey(match.group(1));
              selectors.add(match);
            });
    return selectors;
  }

  private static void checkValue(String metric, MatchResult condition, String query) {
    String label = condition.group(1);
    Set<String> possible = label.equals("result") ? RESULTS.get(metric) : VALUES.get(label);
    if (possible != null) {
      assertThat(possible).as(query).containsAll(List.of(condition.group(3).split("\\|")));
    }
  }

  private static final Map<String, Set<String>> RESULTS =
      Map.of(
          CallMetric.COMMITS.spec().exposedName(), Set.copyOf(CallMetrics.COMMIT_RESULTS),
          CallMetric.APPENDS.spec().exposedName(), Set.copyOf(CallMetrics.APPEND_RESULTS));

  private static final Map<String, Set<String>> VALUES =
      Map.of(
          "status",
          names(Status.Code.values()),
          "path",
          lowerCase(names(Origin.values())),
          "rule",
          lowerCase(names(LagRule.values())),
          "area",
          Set.of("heap", "nonheap"),
          "rpc",
          rpcs(),
          "outcome",
          Arrays.stream(Outcome.values())
              .map(outcome -> outcome.name().replace("OUTCOME_", "").toLowerCase(Locale.ROOT))
              .collect(Collectors.toSet()));

  private static Set<String> rpcs() {
    Set<String> rpcs = new TreeSet<>(CallMetrics.RPCS);
    rpcs.add(CallMetrics.OTHER);
    return rpcs;
  }

  private static Set<String> names(Enum<?>[] values) {
    return Arrays.stream(values).map(Enum::name).collect(Collectors.toSet());
  }

  private static Set<String> lowerCase(Set<String> names) {
    return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toSet());
  }

  private static List<String> keys(JsonNode node) {
    List<String> keys = new ArrayList<>();
    node.fieldNames().forEachRemaining(keys::add);
    return keys;
  }
}
