package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.cli.output.Format;
import io.whence.v1.IsolationLevel;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.TopicPartitions;
import io.whence.v1.TopicSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Selects the partitions and the isolation level of a lookup. Populated by picocli. */
public final class QueryOptions implements ConditionalOptions {
  private static final Set<String> INTERNAL_TOPICS =
      Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

  @Parameters(
      arity = "0..*",
      paramLabel = "TOPIC[:LIST]",
      description =
          "Same as --topic. TOPIC may be a glob ('orders-*') or a regular expression"
              + " ('orders-.*'). Default LIST: all partitions.")
  private List<String> arguments = List.of();

  @Mixin private TopicOptions topics = new TopicOptions();
  @Mixin private IsolationOption isolation = new IsolationOption();

  @Option(names = "--all-topics", description = "Select every topic.")
  private boolean allTopics;

  @Option(
      names = "--topic-partitions",
      split = ",",
      paramLabel = "SPEC",
      description =
          "As in kafka-get-offsets: ranges exclude their end, so orders:0-3 is 0, 1 and 2.")
  private List<String> kafkaSpecs = List.of();

  @Option(
      names = "--exclude-internal-topics",
      description = "Exclude Kafka's internal topics from pattern matches.")
  private boolean excludeInternal;

  private boolean hasPatterns;
  private String metadataRefreshError = "";

  /**
   * Returns the explicitly named topics in order, followed by the additional partitions that the
   * patterns match. An entry without partitions selects the whole topic. Calls ListTopics only if
   * there is a pattern.
   */
  public List<TopicPartitions> selectedPartitions(Client client, String source) {
    List<TopicPartitions> selections = new ArrayList<>();
    List<TopicPattern> patterns = new ArrayList<>();
    for (TopicPartitions selection : topics.parseTopics(arguments)) {
      if (TopicPattern.isPattern(selection.getTopic())) {
        patterns.add(
            TopicPattern.of("--topic", selection.getTopic(), selection.getPartitionsList()));
      } else {
        selections.add(selection);
      }
    }
    if (allTopics) {
      patterns.add(TopicPattern.of("--all-topics", "*", topics.partitions()));
    }
    if (!kafkaSpecs.isEmpty() && !topics.partitions().isEmpty()) {
      throw new BadInputException(
          "--partitions", "--partitions cannot be combined with --topic-partitions");
    }
    kafkaSpecs.forEach(spec -> patterns.add(TopicPattern.parseKafkaSpec(spec)));
    hasPatterns = !patterns.isEmpty();
    if (hasPatterns) {
      ListTopicsRequest request =
          ListTopicsRequest.newBuilder().setSource(source).setRefresh(true).build();
      ListTopicsResponse listing = client.log(log -> log.listTopics(request));
      metadataRefreshError = listing.getRefreshProblem();
      addMatches(patterns, listing, selections);
    }
    if (selections.isEmpty()) {
      throw new BadInputException(
          "--topic", "missing TOPIC; name one as an argument or with --topic, or use --all-topics");
    }
    return selections;
  }

  @Override
  public Stream<String> unusedOptionWarnings(Format format) {
    return Stream.of(
            ConditionalOptions.when(
                !metadataRefreshError.isEmpty(),
                "the patterns may miss new topics and partitions: " + metadataRefreshError),
            ConditionalOptions.when(
                excludeInternal && !hasPatterns,
                "--exclude-internal-topics has no effect without a pattern or --all-topics"),
            ConditionalOptions.when(
                !allTopics && topics.isPartitionsOptionUnused(arguments),
                TopicOptions.UNUSED_PARTITIONS_WARNING))
        .flatMap(warnings -> warnings);
  }

  /** Returns the topics that are named without a pattern. */
  public List<String> namedTopics() {
    return topics.parseTopics(arguments).stream()
        .map(TopicPartitions::getTopic)
        .filter(topic -> !TopicPattern.isPattern(topic))
        .toList();
  }

  private void addMatches(
      List<TopicPattern> patterns, ListTopicsResponse listing, List<TopicPartitions> selections) {
    List<TopicSummary> candidates =
        listing.getTopicsList().stream()
            .filter(topic -> !excludeInternal || !INTERNAL_TOPICS.contains(topic.getTopic()))
            .toList();
    Map<String, Set<Integer>> matches = new TreeMap<>();
    patterns.forEach(pattern -> pattern.select(candidates, matches));
    for (TopicPartitions namedTopic : selections) {
      matches
          .getOrDefault(namedTopic.getTopic(), new TreeSet<>())
          .removeIf(
              partition ->
                  namedTopic.getPartitionsCount() == 0
                      || namedTopic.getPartitionsList().contains(partition));
    }
    matches.values().removeIf(Set::isEmpty);
    Set<String> namedTopics =
        selections.stream().map(TopicPartitions::getTopic).collect(Collectors.toSet());
    matches.forEach(
        (topic, partitions) -> {
          // Select a whole topic with an empty partition list, which also covers any partitions
          // that were added too recently to appear in the ListTopics response.
          boolean wholeTopic =
              !namedTopics.contains(topic)
                  && patterns.stream().anyMatch(pattern -> pattern.selectsAllPartitions(topic));
          selections.add(
              TopicPartitions.newBuilder()
                  .setTopic(topic)
                  .addAllPartitions(wholeTopic ? Set.of() : partitions)
                  .build());
        });
  }

  public IsolationLevel isolationLevel() {
    return isolation.level();
  }

  public String isolationLabel() {
    return isolation.label();
  }
}
