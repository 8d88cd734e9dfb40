package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.v1.TopicSummary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * A topic name pattern with a partition filter. The pattern must match the entire topic name, and
 * only partitions that exist are selected. Immutable.
 *
 * @param text the pattern as it was given on the command line
 */
record TopicPattern(
    String optionName,
    String text,
    Pattern namePattern,
    IntPredicate partitions,
    boolean allPartitions) {
  private static final Pattern KAFKA_SPEC =
      Pattern.compile("([^:]*)(?::(?:(\\d{1,9})|(\\d{1,9})?-(\\d{1,9})?)?)?");

  /** Returns whether the text contains pattern syntax, which is never legal in a topic name. */
  static boolean isPattern(String topic) {
    return topic.chars().anyMatch(c -> "*?+|^$[({\\".indexOf(c) >= 0);
  }

  static TopicPattern of(String optionName, String text, List<Integer> partitions) {
    Set<Integer> selected = Set.copyOf(partitions);
    return new TopicPattern(
        optionName,
        text,
        NamePattern.of(optionName, text),
        partition -> selected.isEmpty() || selected.contains(partition),
        selected.isEmpty());
  }

  /**
   * Parses one item in the syntax of {@code kafka-get-offsets --topic-partitions}, in which the end
   * of a partition range is exclusive.
   */
  static TopicPattern parseKafkaSpec(String text) {
    String optionName = "--topic-partitions";
    Matcher spec = KAFKA_SPEC.matcher(text.strip());
    if (text.isBlank() || !spec.matches()) {
      throw new BadInputException(
          optionName,
          optionName
              + " '"
              + text
              + "': expected items such as orders, orders:1, orders:0-3 or orders:5-");
    }
    int start = number(spec, 2).or(() -> number(spec, 3)).orElse(0);
    int end = spec.group(2) == null ? number(spec, 4).orElse(Integer.MAX_VALUE) : start + 1;
    return new TopicPattern(
        optionName,
        text,
        NamePattern.regex(optionName, spec.group(1).isEmpty() ? ".*" : spec.group(1)),
        partition -> partition >= start && partition < end,
        start == 0 && end == Integer.MAX_VALUE);
  }

  boolean selectsAllPartitions(String topic) {
    return allPartitions && namePattern.matcher(topic).matches();
  }

  /**
   * Adds the matching partitions to {@code selected}. Throws if nothing matches, because the
   * pattern is then probably mistyped.
   */
  void select(List<TopicSummary> topics, Map<String, Set<Integer>> selected) {
    boolean matched = false;
    for (TopicSummary topic : topics) {
      if (namePattern.matcher(topic.getTopic()).matches()) {
        for (int partition :
            IntStream.range(0, topic.getPartitionCount()).filter(partitions).toArray()) {
          selected.computeIfAbsent(topic.getTopic(), name -> new TreeSet<>()).add(partition);
          matched = true;
        }
      }
    }
    if (!matched) {
      throw new BadInputException(
          optionName,
          "no topic partition matches '" + text + "'; run 'whence topics' to list the topics");
    }
  }

  private static Optional<Integer> number(Matcher spec, int group) {
    return Optional.ofNullable(spec.group(group)).map(Integer::valueOf);
  }
}
