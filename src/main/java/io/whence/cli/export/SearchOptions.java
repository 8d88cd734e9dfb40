package io.whence.cli.export;

import io.whence.cli.options.LatenessOption;
import io.whence.cli.output.BadInputException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that decide which offsets are searched for a window. Populated by picocli. */
final class SearchOptions {
  @Option(
      names = "--event-time",
      paramLabel = "SPEC",
      description =
          "Select by the time in header:NAME, value:/json/pointer or key:/json/pointer, optionally"
              + " followed by ,unit=s|ms|us|ns and ,zone=ZONE. Reads the whole topic, or only"
              + " --max-lateness around the window.")
  private @Nullable String eventTime;

  @Mixin final LatenessOption lateness = new LatenessOption();

  @Option(
      names = "--allow-bounded",
      description = "Without an index, do not search the rest of the log for late records.")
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

  /** Returns whether reading the event time can require the Schema Registry. */
  boolean readsPayloads() {
    return !eventTime().isEmpty() && !eventTime().startsWith("header:");
  }
}
