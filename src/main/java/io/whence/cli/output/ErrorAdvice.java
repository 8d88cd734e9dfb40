package io.whence.cli.output;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Replaces the remedy in a server error with one that fits the running command. The error's reason
 * and metadata select the remedy; its wording does not matter.
 */
record ErrorAdvice(CommandSpec command) {
  /** The position that a user probably meant by each epoch value. */
  private static final Map<String, String> POSITIONS =
      Map.of("0", "earliest", "-1", "latest", "-2", "earliest", "-3", "max-timestamp");

  /** A server message has the form "cause; remedy" or "Cause. Remedy". */
  String rewrite(String message, String reason, Map<String, String> metadata) {
    return replacement(reason, metadata)
        .or(() -> remedy(reason, metadata).map(text -> message.split("[;.] ", 2)[0] + "; " + text))
        .orElse(message);
  }

  /** Returns a whole message, if the server's description of the cause would mislead too. */
  private Optional<String> replacement(String reason, Map<String, String> metadata) {
    String topic = metadata.get("topic");
    if (reason.equals("UNKNOWN_TOPIC") && topic != null && !metadata.containsKey("excluded")) {
      return command.mixins().values().stream()
          .map(CommandSpec::userObject)
          .filter(TopicNames.class::isInstance)
          .findFirst()
          .flatMap(mixin -> SimilarNames.closestMatch(topic, ((TopicNames) mixin).topicNames()))
          .map(match -> "topic '" + topic + "' was not found; did you mean '" + match + "'?");
    }
    boolean needsIndex =
        reason.equals("NOT_FOLLOWED")
            && metadata.containsKey("first_offset")
            && !metadata.containsKey("unscanned_offsets");
    return needsIndex && isServerless()
        ? Optional.of("this needs an index, which only a server keeps; use --server")
        : Optional.empty();
  }

  private Optional<String> remedy(String reason, Map<String, String> metadata) {
    if (metadata.containsKey("unscanned_offsets") && command.findOption("--scan-budget") != null) {
      OptionSpec exact = command.findOption("--exact");
      String remedy =
          exact != null && !Boolean.TRUE.equals(exact.getValue())
              ? "use --exact to finish the scan, or raise --scan-budget"
              : "raise --scan-budget" + (isServerless() ? "" : ", or index this range");
      return Optional.of(
          (metadata.containsKey("indexing") ? "retry later, " : "")
              + remedy
              + (command.findOption("--max-lateness") == null ? "" : "; --max-lateness limits it"));
    }
    // The CLI has no options for local_only and max_staleness_ms.
    if (metadata.containsKey("max_staleness_ms")) {
      return Optional.of("retry, or name the partitions");
    }
    return switch (reason) {
      case "NOT_FOLLOWED" ->
          Optional.of("query a Kafka source").filter(text -> metadata.containsKey("position"));
      case "READ_ONLY_SOURCE" ->
          Optional.of("writing needs a server, selected with --server" + kafkaToolAlternative())
              .filter(text -> isServerless());
      case "INVALID_TIME" ->
          Optional.ofNullable(POSITIONS.get(metadata.getOrDefault("value", "")))
              .filter(position -> metadata.getOrDefault("field", "").endsWith(".epoch_ms"))
              .map(this::positionRemedy);
      default -> Optional.empty();
    };
  }

  private String kafkaToolAlternative() {
    return List.of("create", "delete").contains(command.name()) && givenOptions("--dir").isEmpty()
        ? "; for Kafka, use kafka-topics --" + command.name()
        : "";
  }

  private String positionRemedy(String position) {
    return Stream.of("--" + position, "--to-" + position)
            .filter(option -> command.findOption(option) != null)
            .findFirst()
            .or(() -> windowOptionFor(position))
            .map(option -> "use " + option + ", or ")
            .orElse("")
        + "set allow_unusual_time to use it as it is";
  }

  private Optional<String> windowOptionFor(String position) {
    return command.findOption("--from") == null || position.equals("max-timestamp")
        ? Optional.empty()
        : Optional.of((position.equals("earliest") ? "--from " : "--to ") + position);
  }

  boolean isServerless() {
    return !givenOptions("--bootstrap-server", "--dir").isEmpty();
  }

  /**
   * If the text suggests running another command, returns a reminder to run that command with the
   * same connection options as the current command.
   */
  Optional<String> connectionOptionsReminder(String text) {
    // A profile and its settings count as given options, even if WHENCE_PROFILE selected it.
    List<String> options =
        givenOptions("--profile").isEmpty()
            ? givenOptions("--server", "--bootstrap-server", "--command-config", "--dir")
            : List.of("profile", "connection options");
    return options.isEmpty() || !text.matches("(?s).*'whence (topics|groups|nodes|describe)'.*")
        ? Optional.empty()
        : Optional.of("Pass it the same " + String.join(" and ", options) + ".");
  }

  private List<String> givenOptions(String... names) {
    var parsed = command.commandLine().getParseResult();
    return Stream.of(names)
        .filter(name -> parsed != null && parsed.hasMatchedOption(name))
        .toList();
  }
}
