package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.cli.output.TimeDisplay;
import io.whence.time.EpochUnit;
import io.whence.time.TimeParser;
import io.whence.time.ZoneParser;
import io.whence.v1.LocalTimeChoice;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say how times are read and shown. Single-writer: filled once by the parser. */
public final class TimeOptions {
  /** The help footer of commands that take a time. */
  public static final String HELP =
      "TIME is a date and time as logs and dashboards print it (add --zone if it has no zone),%n"
          + "a relative time (now, now-1h, '90m ago', 'yesterday 15:00'), or epoch time (see --unit).";

  enum ClockChange {
    earlier,
    later
  }

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description =
          "IANA time zone for input and output. Required for input without a UTC offset."
              + " Default for output: UTC.")
  private String zone = "";

  @Option(
      names = "--unit",
      paramLabel = "UNIT",
      description =
          "Unit of epoch timestamps: ${COMPLETION-CANDIDATES}. Default: ms, rejecting"
              + " values that look like another unit.")
  private @Nullable EpochUnit unit;

  @Option(
      names = "--on-clock-change",
      paramLabel = "WHICH",
      description =
          "Instant to use for a local time that a clock change repeats or skips:"
              + " ${COMPLETION-CANDIDATES}.")
  private @Nullable ClockChange clockChange;

  @Option(
      names = "--allow-unusual-time",
      description = "Accept epoch milliseconds that look like another unit or a date.")
  private boolean allowUnusualTime;

  /** Returns options with a zone only. */
  static TimeOptions inZone(String zone) {
    TimeOptions options = new TimeOptions();
    options.zone = zone;
    return options;
  }

  TimeParser parser() {
    return new TimeParser(zone(), Optional.ofNullable(unit), allowUnusualTime, Instant.now());
  }

  /** Returns what to do with local times that a clock change makes ambiguous or non-existent. */
  LocalTimeChoice choice() {
    if (clockChange == null) {
      return LocalTimeChoice.LOCAL_TIME_CHOICE_UNSPECIFIED;
    }
    return clockChange == ClockChange.earlier
        ? LocalTimeChoice.LOCAL_TIME_CHOICE_EARLIER
        : LocalTimeChoice.LOCAL_TIME_CHOICE_LATER;
  }

  /** Returns whether unusual times are taken as they are. */
  public boolean allowUnusualTime() {
    return allowUnusualTime;
  }

  /**
   * Returns how times are shown.
   *
   * @throws BadInputException if there is no such zone
   */
  public TimeDisplay display() {
    return zone().map(TimeDisplay::new).orElse(TimeDisplay.UTC);
  }

  private Optional<ZoneId> zone() {
    return zone.isBlank()
        ? Optional.empty()
        : Optional.of(TimeText.checked("--zone", zone, ZoneParser::parse));
  }
}
