package io.whence.cli.output;

import io.whence.cli.output.TextTable.Cell;
import io.whence.v1.Outcome;
import io.whence.v1.RecordInfo;
import io.whence.v1.TimestampType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Table cells that several commands share. */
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

  /** Returns the name of a proto enum's value in words, without its prefix. */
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

  /** Returns the timestamp of a record. */
  public static Cell time(RecordInfo record, TimeDisplay times) {
    return record.hasTimestampMs() ? Cell.of(times.text(record.getTimestampMs())) : NONE;
  }

  /** Returns the notes for a result, separated by commas. */
  public static Cell notes(
      RecordInfo record, boolean olderRecordsDeleted, boolean future, String... more) {
    List<String> notes = new ArrayList<>();
    if (olderRecordsDeleted) {
      notes.add("older records deleted");
    }
    if (future) {
      notes.add("future");
    }
    if (record.getTimestampType() == TimestampType.TIMESTAMP_TYPE_LOG_APPEND_TIME) {
      notes.add("LogAppendTime");
    }
    Stream.of(more).filter(note -> !note.isEmpty()).forEach(notes::add);
    return new Cell(
        String.join(", ", notes),
        olderRecordsDeleted || future ? TextStyle.YELLOW : TextStyle.PLAIN);
  }
}
