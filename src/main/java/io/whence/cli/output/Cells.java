package io.whence.cli.output;

import io.whence.cli.output.TextTable.Cell;
import io.whence.v1.Outcome;
import io.whence.v1.RecordInfo;
import io.whence.v1.TimestampType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Factory methods for the table cells that several commands print. */
public final class Cells {
  private static final Cell NONE = new Cell("–", TextStyle.DIM);

  private Cells() {}

  /** Returns the cell for an absent value. */
  public static Cell none() {
    return NONE;
  }

  /**
   * Returns the cell for a value that the server could not compute within its limit on bytes
   * fetched from Kafka.
   */
  public static Cell unknown() {
    return new Cell("unknown", TextStyle.YELLOW);
  }

  public static Cell outcome(Outcome outcome) {
    TextStyle style =
        switch (outcome) {
          case OUTCOME_FOUND -> TextStyle.GREEN;
          case OUTCOME_FAILED -> TextStyle.RED;
          default -> TextStyle.YELLOW;
        };
    return new Cell(enumLabel(outcome, "OUTCOME_"), style);
  }

  /** Converts a protobuf enum constant to lowercase words, after removing the given prefix. */
  public static String enumLabel(Enum<?> value, String prefix) {
    String name = value.name();
    return (name.startsWith(prefix) ? name.substring(prefix.length()) : name)
        .replace('_', ' ')
        .toLowerCase(Locale.ROOT);
  }

  public static Cell number(boolean isPresent, long number) {
    return isPresent ? Cell.of(number) : NONE;
  }

  /** Returns the cell for an optional duration in milliseconds. */
  public static Cell duration(boolean isPresent, long ms) {
    return isPresent ? Cell.of(TimeDisplay.formatDuration(ms)) : NONE;
  }

  /** Returns the cell for a record's timestamp. */
  public static Cell time(RecordInfo record, TimeDisplay times) {
    return record.hasTimestampMs() ? Cell.of(times.text(record.getTimestampMs())) : NONE;
  }

  /** Returns the cell that lists the notes on a lookup result, separated by commas. */
  public static Cell notes(
      RecordInfo record,
      boolean olderRecordsDeleted,
      boolean hasFutureTimestamp,
      String... additionalNotes) {
    List<String> notes = new ArrayList<>();
    if (olderRecordsDeleted) {
      notes.add("older records deleted");
    }
    if (hasFutureTimestamp) {
      notes.add("future");
    }
    if (record.getTimestampType() == TimestampType.TIMESTAMP_TYPE_LOG_APPEND_TIME) {
      notes.add("LogAppendTime");
    }
    Stream.of(additionalNotes).filter(note -> !note.isEmpty()).forEach(notes::add);
    return new Cell(
        String.join(", ", notes),
        olderRecordsDeleted || hasFutureTimestamp ? TextStyle.YELLOW : TextStyle.PLAIN);
  }
}
