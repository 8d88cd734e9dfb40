package io.whence.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Rewrites server error messages for command-line users. Protobuf field names are replaced with the
 * options of the running command, and ISO 8601 durations such as {@code PT30S} are shortened to
 * {@code 30s}. The rewriting relies on field names and error metadata, not on the wording of a
 * message.
 */
record ServerMessages(CommandSpec command) {
  /**
   * Maps a proto field to the options or positional arguments that set it. A field needs no entry
   * if its option is simply {@code --field-name}.
   */
  private static final Map<String, List<String>> ALIASES =
      Map.ofEntries(
          alias("partition_count", "--partitions"),
          alias("partitions", "--partitions", "--topic", "TOPIC[:LIST]"),
          alias("topic", "--topic", "TOPIC", "TOPIC[:LIST]"),
          alias("topics", "--topic", "TOPIC[:LIST]"),
          alias("group", "GROUP", "--group"),
          alias("max_bytes", "--scan-budget"),
          alias("partition", "--partitions", "--topic"),
          alias("headers", "--header"),
          alias("prefix", "PREFIX"),
          alias("entries", "TOPIC[:PARTITION]=OFFSET"),
          alias("next_offset", "TOPIC[:PARTITION]=OFFSET"),
          alias("expected_offset", "--expect"),
          alias("expect_no_offset", "--expect-none"),
          alias("isolation_level", "--read-committed"),
          alias("include_segments", "--segments"),
          alias("include_timestamp_report", "--timestamps"),
          alias("timestamp_ms", "--timestamp"),
          alias("max_records", "--max"),
          alias("bucket_ms", "--bucket"),
          alias("max_buckets", "--buckets"),
          alias("offsets", "--offset", "--from-file"),
          alias("time", "--at"),
          alias("from", "--from", "--for"),
          alias("to", "--to", "--for"),
          alias("progress_interval", "--progress"),
          alias("choice", "--on-clock-change"),
          alias("at_or_after", "--at-or-after", "--ago", "--time", "--to-time", "--by-duration"),
          alias("max_timestamp", "--max-timestamp", "--to-max-timestamp"),
          alias("target.offset", "--to-offset"),
          alias("target.group", "--to-group"),
          alias("target.current", "--to-current"),
          alias("topic_names", "--mirror-topic"),
          alias("topic_prefix", "--mirror-prefix"),
          alias("source_group", "--from-source"),
          alias("source_group.source", "--from-source"),
          alias("source_group.group", "--from-group"),
          alias("accepted_fallbacks", "--accept-fallback"));

  /** Matches a quoted value, a name or a field path, excluding any trailing period. */
  private static final Pattern TOKEN =
      Pattern.compile("(?<!\\w)'[^']*'|[\\w/-](?:[\\w/.\\[\\]-]*[\\w\\]])?");

  private static final Pattern LEADING_FIELD = Pattern.compile("(\\S+): ");
  private static final Pattern DURATION = Pattern.compile("PT(?:\\d+(?:\\.\\d+)?[HMS])+");

  private static Map.Entry<String, List<String>> alias(String field, String... options) {
    return Map.entry(field, List.of(options));
  }

  /** Returns the message for the terminal. User data, such as a topic name, is left unchanged. */
  String translate(String message, String reason, Map<String, String> metadata) {
    String field = metadata.getOrDefault("field", "");
    Matcher leading = LEADING_FIELD.matcher(message);
    String prefix =
        leading.lookingAt()
                && (leading.group(1).equals(field) || leading.group(1).equals("next_offset"))
            ? leading.group()
            : "";
    String name = prefix.isEmpty() ? "" : option(leading.group(1)).orElse(leading.group(1));
    return (name.isEmpty() || hasUsageSyntax(name) ? "" : name + ": ")
        + TOKEN
            .matcher(
                new ErrorAdvice(command)
                    .rewrite(message.substring(prefix.length()), reason, metadata))
            .replaceAll(token -> Matcher.quoteReplacement(translateToken(token.group(), metadata)));
  }

  private String translateToken(String token, Map<String, String> metadata) {
    String field = metadata.getOrDefault("field", "");
    if (isArgument(token) || (!token.equals(field) && metadata.containsValue(token))) {
      return token;
    }
    if (token.endsWith("allow_bounded") && command.findOption("--exact") != null) {
      return "--exact or --allow-bounded";
    }
    if (token.equals("request-timeout") && new ErrorAdvice(command).isServerless()) {
      return "--timeout";
    }
    if (DURATION.matcher(token).matches()) {
      return token.substring(2).toLowerCase(Locale.ROOT);
    }
    // A plain word such as "topic" may be ordinary English, so it is not treated as a field name.
    // The exception is the field "choice", which selects one of the two possible instants when a
    // daylight saving change makes a local time ambiguous.
    boolean isField =
        token.matches("[a-z]+(_[a-z]+)+|[a-z_]+\\[\\d+].*|local_time\\.choice|scan\\.[a-z_]+")
            || token.matches("target\\.(group|current)")
            || (token.equals(field) && (token.contains(".") || token.equals("atomic")))
            || (token.equals("choice") && field.contains("local_time"));
    return isField
        ? option(token)
            .map(name -> hasUsageSyntax(name) ? token.replace('_', ' ') : name)
            .orElse(token)
        : token;
  }

  /**
   * Returns whether a label contains usage syntax, such as {@code TOPIC[:LIST]}, and so is
   * unsuitable for a message.
   */
  static boolean hasUsageSyntax(String label) {
    return label.contains("[:");
  }

  private boolean isArgument(String token) {
    return command.args().stream()
        .flatMap(argument -> argument.originalStringValues().stream())
        .anyMatch(value -> value.split("[:=]", -1)[0].equals(token));
  }

  /**
   * Returns the option that sets a field path such as {@code queries[0].position.at_or_after.ago}.
   * If several match, prefers an option that the user passed, and then the option for the innermost
   * field.
   */
  Optional<String> option(String path) {
    String[] fields = path.replaceAll("\\[\\d+]", "").split("\\.", -1);
    List<ArgSpec> candidates = new ArrayList<>();
    for (int i = fields.length - 1; i >= 0; i--) {
      String qualified = i == 0 ? fields[i] : fields[i - 1] + "." + fields[i];
      String key = ALIASES.containsKey(qualified) ? qualified : fields[i];
      for (String name : ALIASES.getOrDefault(key, List.of("--" + key.replace('_', '-')))) {
        command.args().stream().filter(arg -> name(arg).equals(name)).forEach(candidates::add);
      }
    }
    return Stream.concat(
            candidates.stream().filter(arg -> !arg.originalStringValues().isEmpty()),
            candidates.stream())
        .findFirst()
        .map(ServerMessages::name);
  }

  private static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option
        ? Stream.of(option.names())
            .filter(name -> name.startsWith("--"))
            .findFirst()
            .orElse(option.longestName())
        : argument.paramLabel();
  }
}
