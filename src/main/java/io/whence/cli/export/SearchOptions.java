package io.whence.cli.export;

import io.whence.cli.options.LatenessOption;
import io.whence.cli.output.BadInputException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command-line options that control how the export and replay commands find the records of a
 * time window. Populated by picocli.
 */
final class SearchOptions {
  @Option(
      names = "--event-time",
      paramLabel = "SPEC",
      description =
          "Select records by a time field: header:NAME, value:/json/pointer or key:/json/pointer,"
              + " optionally followed by ,unit=s|ms|us|ns and ,zone=ZONE. Reads the whole topic unless"
              + " --max-lateness is set.")
  private @Nullable String eventTime;

  @Mixin final LatenessOption lateness = new LatenessOption();

  @Option(
      names = "--allow-bounded",
      description =
          "If the topic is not indexed, search for out-of-order records only 10 seconds past the window.")
  boolean allowBounded;

  /**
   * Returns the value of {@code --event-time}, or an empty string. The server validates its syntax.
   */
  String eventTime() {
    if (eventTime != null && eventTime.isBlank()) {
      throw new BadInputException(
          "--event-time", "--event-time is empty; expected a field such as value:/source/ts_ms");
    }
    return eventTime == null ? "" : eventTime.strip();
  }

  /**
   * Returns whether the event time is in the record's key or value, in which case reading it can
   * require the Schema Registry.
   */
  boolean readsPayloads() {
    return !eventTime().isEmpty() && !eventTime().startsWith("header:");
  }
}
