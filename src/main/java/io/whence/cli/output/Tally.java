package io.whence.cli.output;

import io.whence.v1.Outcome;
import io.whence.v1.PartitionError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Counts the results of a CLI command, collects its failures, and derives the command's exit code
 * from both. Not thread-safe.
 */
public final class Tally {
  private static final int MAX_SIMILAR_LINES = 3;

  private int resultCount;
  private int matchCount;
  private final List<FailedResult> failures = new ArrayList<>();

  public void add(Outcome outcome) {
    resultCount++;
    if (outcome == Outcome.OUTCOME_FOUND) {
      matchCount++;
    }
  }

  /** Records a failure of a whole topic, group or query. {@code subject} is its name. */
  public void addFailure(String subject, PartitionError error) {
    failures.add(new FailedResult(subject, OptionalInt.empty(), error));
  }

  /** Records the failure of a partition. */
  public void addFailure(String topic, int partition, PartitionError error) {
    failures.add(new FailedResult(topic, OptionalInt.of(partition), error));
  }

  /** Returns the number of results. */
  public int resultCount() {
    return resultCount;
  }

  /** Returns the number of results for which a matching record was found. */
  public int matchCount() {
    return matchCount;
  }

  /** Prints the failures to standard error. */
  public void printFailuresToStderr(OutputOptions output) {
    output.out().flush();
    lines(output)
        .forEach(line -> DisplayText.wrap(line, output.columns()).forEach(output.err()::println));
  }

  public boolean hasFailures() {
    return !failures.isEmpty();
  }

  /**
   * Prints the failures below the table if the output is a table, and to standard error for other
   * formats. Prints nothing for JSON output, which already includes the failures.
   */
  public void printFailures(OutputOptions output) {
    if (output.isTable()) {
      lines(output).forEach(line -> output.line(line, TextStyle.RED));
    } else if (!output.json()) {
      printFailuresToStderr(output);
    }
  }

  /** Returns the exit code of a lookup, which is NOTHING_FOUND if no partition has a match. */
  public int exitCode() {
    if (!failures.isEmpty()) {
      return ExitCode.SOME_FAILED;
    }
    return matchCount == 0 ? ExitCode.NOTHING_FOUND : ExitCode.SUCCESS;
  }

  /** Returns the exit code of a command for which an empty result is a success. */
  public int exitCodeAllowingEmpty() {
    return failures.isEmpty() ? ExitCode.SUCCESS : ExitCode.SOME_FAILED;
  }

  /**
   * Formats the failures. Identical errors share one line. Errors that differ only in their numbers
   * or topic also share one line if there are many of them.
   */
  private List<String> lines(OutputOptions output) {
    Map<List<Object>, List<FailedResult>> similar =
        failures.stream()
            .collect(
                Collectors.groupingBy(
                    FailedResult::similarityKey, LinkedHashMap::new, Collectors.toList()));
    List<String> lines = new ArrayList<>();
    for (List<FailedResult> group : similar.values()) {
      Map<String, List<FailedResult>> byMessage =
          group.stream()
              .collect(
                  Collectors.groupingBy(
                      FailedResult::sharedMessage, LinkedHashMap::new, Collectors.toList()));
      if (byMessage.size() > MAX_SIMILAR_LINES) {
        lines.add(
            line(group, group.get(0).error().getMessage(), output)
                + " [first of "
                + group.size()
                + (output.supportsJson()
                    ? " similar errors; --format json lists all]"
                    : " similar errors]"));
      } else {
        byMessage.forEach(
            (message, matching) ->
                lines.add(
                    line(
                        matching,
                        matching.size() == 1 ? matching.get(0).error().getMessage() : message,
                        output)));
      }
    }
    return lines;
  }

  private static String line(List<FailedResult> group, String text, OutputOptions output) {
    PartitionSet partitions = new PartitionSet();
    group.forEach(failed -> partitions.add(failed.subject(), failed.partition()));
    PartitionError error = group.get(0).error();
    String message =
        new ServerMessages(output.commandSpec())
            .translate(
                text,
                error.getReason().name().replace("ERROR_REASON_", ""),
                error.getMetadataMap());
    String reason = error.getReason().name().replaceFirst("^ERROR_REASON_", "");
    return "  "
        + partitions
        + ": "
        + DisplayText.printable(message)
        + " ("
        + reason
        + (error.getRetriable() ? "; retriable)" : ")");
  }

  private record FailedResult(String subject, OptionalInt partition, PartitionError error) {
    /**
     * Returns the message with the partition number removed, so that it can be shared by several
     * partitions.
     */
    String sharedMessage() {
      return partition.isEmpty()
          ? error.getMessage()
          : error
              .getMessage()
              .replaceAll("\\bpartition " + partition.getAsInt() + "\\b", "the partition")
              .replaceAll(
                  "("
                      + Pattern.quote(error.getMetadataOrDefault("topic", subject))
                      + ")(?<=\\w)-"
                      + partition.getAsInt()
                      + "\\b(?![.-]\\w)",
                  "$1-*");
    }

    List<Object> similarityKey() {
      String message = error.getMessage().replace(error.getMetadataOrDefault("topic", ""), "");
      return List.of(error.getReason(), error.getRetriable(), message.replaceAll("\\d+", "0"));
    }
  }
}
