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

/** Counts results, collects failures and derives the exit code. Single-writer. */
public final class Tally {
  private static final int MAX_SIMILAR_LINES = 3;

  private int answers;
  private int found;
  private final List<Failed> failures = new ArrayList<>();

  public void add(Outcome outcome) {
    answers++;
    if (outcome == Outcome.OUTCOME_FOUND) {
      found++;
    }
  }

  /** Records the failure of the topic, group or query that {@code where} names. */
  public void failed(String where, PartitionError error) {
    failures.add(new Failed(where, OptionalInt.empty(), error));
  }

  /** Records the failure of a partition. */
  public void failed(String topic, int partition, PartitionError error) {
    failures.add(new Failed(topic, OptionalInt.of(partition), error));
  }

  /** Returns the number of results. */
  public int answers() {
    return answers;
  }

  /** Returns the number of results with a match. */
  public int found() {
    return found;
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

  /** Prints the failures below a table, or else to standard error. JSON already contains them. */
  public void printFailures(OutputOptions output) {
    if (output.isTable()) {
      lines(output).forEach(line -> output.line(line, Ink.RED));
    } else if (!output.json()) {
      printFailuresToStderr(output);
    }
  }

  /** Returns the exit code of a lookup, which distinguishes finding nothing. */
  public int exitCode() {
    if (!failures.isEmpty()) {
      return ExitCode.SOME_FAILED;
    }
    return found == 0 ? ExitCode.NOTHING_FOUND : ExitCode.ANSWERED;
  }

  /** Returns the exit code of a command for which an empty result is a success. */
  public int exitCodeOfDoing() {
    return failures.isEmpty() ? ExitCode.ANSWERED : ExitCode.SOME_FAILED;
  }

  /** Merges equal errors, and many errors that differ only in their numbers or topic. */
  private List<String> lines(OutputOptions output) {
    Map<List<Object>, List<Failed>> similar =
        failures.stream()
            .collect(Collectors.groupingBy(Failed::kind, LinkedHashMap::new, Collectors.toList()));
    List<String> lines = new ArrayList<>();
    for (List<Failed> group : similar.values()) {
      Map<String, List<Failed>> equal =
          group.stream()
              .collect(
                  Collectors.groupingBy(
                      Failed::sharedMessage, LinkedHashMap::new, Collectors.toList()));
      if (equal.size() > MAX_SIMILAR_LINES) {
        lines.add(
            line(group, group.get(0).error().getMessage(), output)
                + " [first of "
                + group.size()
                + (output.offersJson()
                    ? " similar errors; --format json lists all]"
                    : " similar errors]"));
      } else {
        equal.forEach(
            (shared, same) ->
                lines.add(
                    line(
                        same,
                        same.size() == 1 ? same.get(0).error().getMessage() : shared,
                        output)));
      }
    }
    return lines;
  }

  private static String line(List<Failed> group, String text, OutputOptions output) {
    PartitionSet where = new PartitionSet();
    group.forEach(failed -> where.add(failed.where(), failed.partition()));
    PartitionError error = group.get(0).error();
    String message =
        new ServerMessages(output.commandSpec()).translate(text, error.getMetadataMap());
    String reason = error.getReason().name().replaceFirst("^ERROR_REASON_", "");
    return "  "
        + where
        + ": "
        + DisplayText.printable(message)
        + " ("
        + reason
        + (error.getRetriable() ? "; retriable)" : ")");
  }

  private record Failed(String where, OptionalInt partition, PartitionError error) {
    /** Returns the message without the partition's own number. */
    String sharedMessage() {
      return partition.isEmpty()
          ? error.getMessage()
          : error
              .getMessage()
              .replaceAll("\\bpartition " + partition.getAsInt() + "\\b", "the partition")
              .replaceAll(
                  "("
                      + Pattern.quote(error.getMetadataOrDefault("topic", where))
                      + ")(?<=\\w)-"
                      + partition.getAsInt()
                      + "\\b(?![.-]\\w)",
                  "$1-*");
    }

    List<Object> kind() {
      String message = error.getMessage().replace(error.getMetadataOrDefault("topic", ""), "");
      return List.of(error.getReason(), error.getRetriable(), message.replaceAll("\\d+", "0"));
    }
  }
}
