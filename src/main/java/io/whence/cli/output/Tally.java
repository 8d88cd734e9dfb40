package io.whence.cli.output;

import io.whence.v1.Outcome;
import io.whence.v1.PartitionError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Counts outcomes, keeps failures, and says which exit code follows. Single-writer. */
public final class Tally {
  private int answers;
  private int found;
  private final List<Map.Entry<String, PartitionError>> failures = new ArrayList<>();

  /** Counts one answer. */
  public void add(Outcome outcome) {
    answers++;
    if (outcome == Outcome.OUTCOME_FOUND) {
      found++;
    }
  }

  /** Keeps one failure, of the partition, group or query that {@code where} names. */
  public void failed(String where, PartitionError error) {
    failures.add(Map.entry(where, error));
  }

  /** Returns how many answers there are. */
  public int answers() {
    return answers;
  }

  /** Returns how many of them found something. */
  public int found() {
    return found;
  }

  /** Prints the failures to standard error, one per line. */
  public void printFailuresToStderr(OutputOptions output) {
    failures.forEach(failure -> output.err().println(line(failure, output)));
  }

  /** Returns whether anything failed. */
  public boolean hasFailures() {
    return !failures.isEmpty();
  }

  /** Prints the failures, one to a line. */
  public void printFailures(OutputOptions output) {
    failures.forEach(failure -> output.line(line(failure, output), Ink.RED));
  }

  /** Returns the exit code for all that was counted. */
  public int exitCode() {
    if (!failures.isEmpty()) {
      return ExitCode.SOME_FAILED;
    }
    return found == 0 ? ExitCode.NOTHING_FOUND : ExitCode.ANSWERED;
  }

  /** Returns the exit code of a command that changes or shows things: 1 if anything failed. */
  public int exitCodeOfDoing() {
    return failures.isEmpty() ? ExitCode.ANSWERED : ExitCode.SOME_FAILED;
  }

  private static String line(Map.Entry<String, PartitionError> failure, OutputOptions output) {
    PartitionError error = failure.getValue();
    String message =
        new ServerMessages(output.commandSpec())
            .translate(error.getMessage(), error.getMetadataMap());
    String reason = error.getReason().name().replaceFirst("^ERROR_REASON_", "");
    return DisplayText.printable("  " + failure.getKey() + ": " + message)
        + " ("
        + reason
        + (error.getRetriable() ? "; retriable)" : ")");
  }
}
