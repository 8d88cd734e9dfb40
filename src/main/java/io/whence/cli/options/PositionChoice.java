package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import io.whence.time.TimeParser;
import io.whence.v1.EarliestPosition;
import io.whence.v1.LatestPosition;
import io.whence.v1.MaxTimestampPosition;
import io.whence.v1.Position;
import io.whence.v1.TieredBoundary;
import io.whence.v1.TimePoint;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that select a log position, such as {@code --at-or-after}. Exactly one is required.
 * Not thread-safe.
 */
public final class PositionChoice {
  @Option(
      names = "--at-or-after",
      paramLabel = "TIME",
      description = "First record (lowest offset) with a timestamp at or after TIME.")
  private @Nullable String atOrAfter;

  @Option(
      names = "--at-or-before",
      paramLabel = "TIME",
      description = "Last record (highest offset) with a timestamp at or before TIME.")
  private @Nullable String atOrBefore;

  @Option(
      names = "--all-after",
      paramLabel = "TIME",
      description = "Lowest offset such that it and all later records are at or after TIME.")
  private @Nullable String allAfter;

  @Option(
      names = "--ago",
      paramLabel = "DURATION",
      description = "First record at or after now minus DURATION, such as 90m, 2h or 3d.")
  private @Nullable String ago;

  @Option(names = "--earliest", description = "Log start offset.")
  private boolean earliest;

  @Option(names = "--latest", description = "Log end offset.")
  private boolean latest;

  @Option(names = "--max-timestamp", description = "Record with the largest timestamp.")
  private boolean maxTimestamp;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description =
          "As in kafka-get-offsets: a time (same as --at-or-after), latest (-1), earliest (-2),"
              + " max-timestamp (-3), earliest-local (-4), latest-tiered (-5) or"
              + " earliest-pending-upload (-6).")
  private @Nullable String kafkaTime;

  private String note = "";

  public Position position(TimeOptions options) {
    Position.Builder position = Position.newBuilder();
    if (kafkaTime != null) {
      setKafkaTime(kafkaTime, position, options);
    } else if (atOrAfter != null) {
      position.setAtOrAfter(time("--at-or-after", atOrAfter, options));
    } else if (atOrBefore != null) {
      position.setAtOrBefore(time("--at-or-before", atOrBefore, options));
    } else if (allAfter != null) {
      position.setAllAfter(time("--all-after", allAfter, options));
    } else if (ago != null) {
      position.setAtOrAfter(parseDurationAgo("--ago", ago));
    } else if (earliest) {
      position.setEarliest(EarliestPosition.getDefaultInstance());
    } else if (latest) {
      position.setLatest(LatestPosition.getDefaultInstance());
    } else if (maxTimestamp) {
      position.setMaxTimestamp(MaxTimestampPosition.getDefaultInstance());
    }
    return position.build();
  }

  /**
   * Returns a note that explains how the time argument was interpreted, or an empty string if the
   * argument was unambiguous.
   */
  public String note() {
    return note;
  }

  private void setKafkaTime(String text, Position.Builder position, TimeOptions options) {
    switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "-1", "latest" -> position.setLatest(LatestPosition.getDefaultInstance());
      case "-2", "earliest" -> position.setEarliest(EarliestPosition.getDefaultInstance());
      case "-3", "max-timestamp" ->
          position.setMaxTimestamp(MaxTimestampPosition.getDefaultInstance());
      case "-4", "earliest-local" ->
          position.setTieredBoundary(TieredBoundary.TIERED_BOUNDARY_EARLIEST_LOCAL);
      case "-5", "latest-tiered" ->
          position.setTieredBoundary(TieredBoundary.TIERED_BOUNDARY_LATEST_TIERED);
      case "-6", "earliest-pending-upload" ->
          position.setTieredBoundary(TieredBoundary.TIERED_BOUNDARY_EARLIEST_PENDING_UPLOAD);

      default -> position.setAtOrAfter(time("--time", text, options));
    }
  }

  private TimePoint time(String optionName, String text, TimeOptions options) {
    TimeArgument time = TimeArgument.parse(optionName, text, options);
    note = time.note();
    return time.point();
  }

  /** Parses the value of the option {@code optionName} as a duration before now. */
  public static TimePoint parseDurationAgo(String optionName, String text) {
    return TimeArgument.parseOption(optionName, text, TimeParser::ago)
        .map(TimeArgument::ago)
        .orElseThrow(
            () ->
                new BadInputException(
                    optionName,
                    optionName
                        + " '"
                        + text
                        + "' is not a valid duration; use a value such as 90m, 2h or 3d"));
  }
}
