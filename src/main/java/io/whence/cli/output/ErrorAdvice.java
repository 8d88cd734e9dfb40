package io.whence.cli.output;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Rewrites the advice in server errors so that it refers to the running command's options instead
 * of request fields.
 */
record ErrorAdvice(CommandSpec command) {
  private static final Pattern POSITION_ADVICE =
      Pattern.compile(
          "; (to start at the log start|for Kafka's special value), use (?:the position )?(earliest|latest|max_timestamp)");

  String rewrite(String message) {
    // The CLI has no options for local_only and max_staleness_ms, so remove references to them.
    String text =
        rewritePositionAdvice(rewriteScanAdvice(message))
            .replace(" without local_only", "")
            .replaceFirst(", which exceeds max_staleness_ms \\d+", "")
            .replace(
                "retry, name the partitions or omit local_only", "retry, or name the partitions")
            .replace("or omit atomic", "or omit --atomic");
    return givenOptions("--bootstrap-server", "--dir").isEmpty()
        ? text
        : text.replaceFirst(
                "write to an embedded source.*", "writing needs a server, selected with --server")
            .replace("raise request-timeout", "raise --timeout")
            .replace("grant this server", "grant this client");
  }

  /**
   * If the text suggests running another command, returns a reminder to run that command with the
   * same connection options as the current command.
   */
  Optional<String> connectionOptionsReminder(String text) {
    List<String> options =
        givenOptions("--server", "--bootstrap-server", "--command-config", "--dir");
    return options.isEmpty() || !text.matches("(?s).*'whence (topics|groups|nodes|describe)'.*")
        ? Optional.empty()
        : Optional.of("Pass it the same " + String.join(" and ", options) + ".");
  }

  private String rewriteScanAdvice(String message) {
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

  private String rewritePositionAdvice(String message) {
    Matcher advice = POSITION_ADVICE.matcher(message);
    if (!advice.find()) {
      return message;
    }
    String position = advice.group(2).replace('_', '-');
    return advice.replaceFirst(
        Stream.of("--" + position, "--to-" + position)
            .filter(option -> command.findOption(option) != null)
            .findFirst()
            .or(() -> windowOptionFor(position))
            .map(option -> "; $1, use " + option)
            .orElse(""));
  }

  private Optional<String> windowOptionFor(String position) {
    return command.findOption("--from") == null || position.equals("max-timestamp")
        ? Optional.empty()
        : Optional.of((position.equals("earliest") ? "--from " : "--to ") + position);
  }

  private List<String> givenOptions(String... names) {
    var parsed = command.commandLine().getParseResult();
    return Stream.of(names)
        .filter(name -> parsed != null && parsed.hasMatchedOption(name))
        .toList();
  }
}
