package io.whence.cli.output;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Replaces the advice that the server gives to every client with advice that a command accepts. */
record Remedies(CommandSpec command) {
  private static final Pattern POSITION =
      Pattern.compile(
          "; (to start at the log start|for Kafka's special value), use (?:the position )?(earliest|latest|max_timestamp)");

  String rewrite(String message) {
    // No command sets local_only or a staleness limit of its own choice.
    String text =
        positions(scan(message))
            .replace(" without local_only", "")
            .replaceFirst(", which exceeds max_staleness_ms \\d+", "")
            .replace(
                "retry, name the partitions or omit local_only", "retry, or name the partitions")
            .replace("or omit atomic", "or omit --atomic");
    return passed("--bootstrap-server", "--dir").isEmpty()
        ? text
        : text.replaceFirst(
                "write to an embedded source.*", "writing needs a server, selected with --server")
            .replace("raise request-timeout", "raise --timeout")
            .replace("grant this server", "grant this client");
  }

  /** Returns the sentence that makes a suggested command reach the same data, if it needs one. */
  Optional<String> sameConnection(String text) {
    List<String> options = passed("--server", "--bootstrap-server", "--command-config", "--dir");
    return options.isEmpty() || !text.matches("(?s).*'whence (topics|groups|nodes|describe)'.*")
        ? Optional.empty()
        : Optional.of("Pass it the same " + String.join(" and ", options) + ".");
  }

  private String scan(String message) {
    int start = message.indexOf("Raise scan.max_bytes, set scan.allow_bounded");
    if (start < 0 || command.findOption("--scan-budget") == null) {
      return message;
    }
    OptionSpec exact = command.findOption("--exact");
    return message.substring(0, start)
        + (exact != null && !Boolean.TRUE.equals(exact.getValue())
            ? "Use --exact to finish the scan, or raise --scan-budget"
            : "Raise --scan-budget, or index this range");
  }

  private String positions(String message) {
    Matcher advice = POSITION.matcher(message);
    if (!advice.find()) {
      return message;
    }
    String position = advice.group(2).replace('_', '-');
    return advice.replaceFirst(
        Stream.of("--" + position, "--to-" + position)
            .filter(option -> command.findOption(option) != null)
            .findFirst()
            .or(() -> windowEnd(position))
            .map(option -> "; $1, use " + option)
            .orElse(""));
  }

  private Optional<String> windowEnd(String position) {
    return command.findOption("--from") == null || position.equals("max-timestamp")
        ? Optional.empty()
        : Optional.of((position.equals("earliest") ? "--from " : "--to ") + position);
  }

  private List<String> passed(String... names) {
    var parsed = command.commandLine().getParseResult();
    return Stream.of(names)
        .filter(name -> parsed != null && parsed.hasMatchedOption(name))
        .toList();
  }
}
