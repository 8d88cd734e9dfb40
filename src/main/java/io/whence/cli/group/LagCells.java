package io.whence.cli.group;

import io.whence.cli.output.Cells;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.TextStyle;
import io.whence.cli.output.TextTable.Cell;
import io.whence.cli.output.TimeDisplay;
import io.whence.v1.GroupKind;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupSummary;
import io.whence.v1.LagHealth;
import io.whence.v1.LagStatus;
import io.whence.v1.LagSum;
import io.whence.v1.LagTrend;
import io.whence.v1.PartitionLag;
import java.util.ArrayList;
import java.util.List;

/**
 * Determines which lag values are known, and formats them for tables and CSV. The time lag
 * ("staleness" in the API) is the age of the next unread record. The span is the time range of all
 * unread records. The offset lag is the log end offset minus the committed offset, and the record
 * count is the number of consumable records in that range.
 */
final class LagCells {
  private static final Cell BLANK = Cell.of("");

  private LagCells() {}

  /**
   * Returns whether at least one partition has a known lag. If none does, the total lag is unknown
   * rather than 0. A partition is "stale" if its topic was deleted or recreated.
   */
  static boolean isKnown(LagSum sum) {
    return sum.getPartitionCount()
        > sum.getPartitionsWithoutOffset() + sum.getPartitionsStale() + sum.getPartitionsFailed();
  }

  static boolean lacksRecordCount(PartitionLag lag) {
    return lag.hasOffsetLag() && !lag.hasRecordLag();
  }

  /**
   * Returns whether the span is missing for any partition with unread records. A partition that
   * lacks a record count may still have a span, because the server can sometimes determine the span
   * without counting the records. The group's summary reports the number of partitions that lack a
   * record count as "uncounted".
   */
  static boolean isSpanUnknown(GroupLag group) {
    return group.getPartitionsList().stream().anyMatch(LagCells::lacksTimestamp)
        || group.getPartitionsList().stream()
                .filter(lag -> lacksRecordCount(lag) && lag.hasSpanMs())
                .count()
            < group.getSum().getPartitionsUncounted();
  }

  static boolean isTimeLagUnknown(GroupLag group) {
    return group.getPartitionsList().stream()
        .anyMatch(lag -> isTimeLagUnknown(lag) || lacksTimestamp(lag));
  }

  /**
   * Returns whether the time lag is unknown because the server could not read the next unread
   * record. Returns false if the record was read but has no timestamp.
   */
  private static boolean isTimeLagUnknown(PartitionLag lag) {
    return lacksRecordCount(lag) && !lag.hasStalenessMs() && !lag.hasNextUnread();
  }

  /**
   * Returns whether the next unread record has no timestamp, or no usable event time (a time
   * extracted from its key, value or headers).
   */
  static boolean lacksTimestamp(PartitionLag lag) {
    return lag.hasNextUnread() && !lag.hasStalenessMs();
  }

  /**
   * Returns the largest known time lag, which is only a lower bound if the time lag of some
   * partition is unknown.
   */
  static long largestKnownTimeLagMs(GroupLag group) {
    return group.getPartitionsList().stream()
        .mapToLong(PartitionLag::getStalenessMs)
        .reduce(group.getSum().getMaxStalenessMs(), Math::max);
  }

  static boolean isShareGroup(GroupLag group) {
    return group.getKind() == GroupKind.GROUP_KIND_SHARE;
  }

  /** Returns whether the partition is assigned to a member but has no committed offset. */
  static boolean isUncommitted(PartitionLag lag) {
    return lag.getStatus() == LagStatus.LAG_STATUS_NO_OFFSET && !lag.getMemberId().isEmpty();
  }

  static Cell offsetLag(PartitionLag lag) {
    return Cells.number(lag.hasOffsetLag(), lag.getOffsetLag());
  }

  static Cell offsetLag(LagSum sum) {
    return Cells.number(isKnown(sum), sum.getOffsetLag());
  }

  static Cell records(PartitionLag lag) {
    return lacksRecordCount(lag)
        ? Cells.unknown()
        : Cells.number(lag.hasRecordLag(), lag.getRecordLag());
  }

  static Cell records(LagSum sum) {
    return sum.getPartitionsUncounted() > 0
        ? Cells.unknown()
        : Cells.number(isKnown(sum), sum.getRecordLag());
  }

  static Cell timeLag(PartitionLag lag) {
    return isTimeLagUnknown(lag)
        ? Cells.unknown()
        : duration("", lag.hasStalenessMs(), lag.getStalenessMs());
  }

  static Cell timeLag(GroupLag group, String prefix) {
    LagSum sum = group.getSum();
    if (!isTimeLagUnknown(group)) {
      return duration(prefix, sum.hasMaxStalenessMs(), sum.getMaxStalenessMs());
    }
    long lowerBoundMs = largestKnownTimeLagMs(group);
    return lowerBoundMs == 0
        ? Cells.unknown()
        : new Cell("at least " + TimeDisplay.formatShortDuration(lowerBoundMs), TextStyle.YELLOW);
  }

  static Cell span(PartitionLag lag) {
    return lacksRecordCount(lag) && !lag.hasSpanMs()
        ? Cells.unknown()
        : duration("", lag.hasSpanMs(), lag.getSpanMs());
  }

  static Cell span(GroupLag group, String prefix) {
    return isSpanUnknown(group)
        ? Cells.unknown()
        : duration(prefix, group.getSum().hasMaxSpanMs(), group.getSum().getMaxSpanMs());
  }

  private static Cell duration(String prefix, boolean present, long ms) {
    return present ? Cell.of(prefix + TimeDisplay.formatShortDuration(ms)) : Cells.none();
  }

  static Cell status(PartitionLag lag) {
    if (lag.getUnsubscribed()) {
      return new Cell("unsubscribed", TextStyle.DIM);
    }
    if (lag.getHealth() != LagHealth.LAG_HEALTH_UNSPECIFIED) {
      return status(lag.getHealth());
    }
    // Share groups, older servers and partitions without a lag report no health.
    if (isUncommitted(lag)) {
      return new Cell("no commit", TextStyle.YELLOW);
    }
    String label = Cells.enumLabel(lag.getStatus(), "LAG_STATUS_");
    return switch (lag.getStatus()) {
      case LAG_STATUS_CAUGHT_UP -> new Cell(label, TextStyle.GREEN);
      case LAG_STATUS_BEHIND ->
          Cell.of(trend(lag.getTrend()).isEmpty() ? label : trend(lag.getTrend()));
      case LAG_STATUS_FAILED -> new Cell(label, TextStyle.RED);
      default -> new Cell(label, TextStyle.YELLOW);
    };
  }

  static Cell status(LagSum sum) {
    return sum.getHealth() == LagHealth.LAG_HEALTH_UNSPECIFIED
        ? Cell.of(trend(sum.getTrend()))
        : status(sum.getHealth());
  }

  private static Cell status(LagHealth health) {
    TextStyle style =
        switch (health) {
          case LAG_HEALTH_HEALTHY -> TextStyle.GREEN;
          case LAG_HEALTH_MEASURING -> TextStyle.PLAIN;
          case LAG_HEALTH_STALE_TOPIC,
              LAG_HEALTH_FAILED,
              LAG_HEALTH_STUCK,
              LAG_HEALTH_DATA_AT_RISK,
              LAG_HEALTH_LOST_RECORDS ->
              TextStyle.RED;
          default -> TextStyle.YELLOW;
        };
    return new Cell(Cells.enumLabel(health, "LAG_HEALTH_"), style);
  }

  /** Returns the trend in words, or an empty string if it is unknown. */
  static String trend(LagTrend trend) {
    return trend == LagTrend.LAG_TREND_UNSPECIFIED || trend == LagTrend.UNRECOGNIZED
        ? ""
        : Cells.enumLabel(trend, "LAG_TREND_");
  }

  /** Returns an empty string for the default. */
  static String allowedDelay(GroupLag group) {
    long ms = group.getAllowedDelayMs();
    return ms == 0 ? "" : ms == Long.MAX_VALUE ? "unlimited" : TimeDisplay.formatShortDuration(ms);
  }

  static Cell catchUpTime(long ms) {
    return ms == 0 ? BLANK : Cell.of(TimeDisplay.formatShortDuration(ms));
  }

  static Cell retentionMargin(PartitionLag lag) {
    return lag.hasRetentionMarginMs() ? retentionMargin(lag.getRetentionMarginMs()) : BLANK;
  }

  static Cell retentionMargin(LagSum sum) {
    return sum.hasRetentionMarginMs() ? retentionMargin(sum.getRetentionMarginMs()) : BLANK;
  }

  private static Cell retentionMargin(long ms) {
    return ms == 0
        ? new Cell("none left", TextStyle.RED)
        : Cell.of(TimeDisplay.formatShortDuration(ms));
  }

  static Cell unsubscribed(GroupSummary group) {
    return new Cell(String.join(", ", group.getUnsubscribedTopicsList()), TextStyle.YELLOW);
  }

  static Cell notes(PartitionLag lag) {
    List<String> notes = new ArrayList<>();
    if (isUncommitted(lag) && lag.hasBacklogOffsets()) {
      notes.add("backlog " + lag.getBacklogOffsets());
    }
    if (lag.hasLostOffsets()) {
      notes.add(Plurals.count(lag.getLostOffsets(), "offset") + " lost");
    }
    if (lag.hasAheadBy()) {
      notes.add(lag.getAheadBy() + " past the log end");
    }
    if (lag.getFutureTimestamp()) {
      notes.add("timestamp in the future");
    }
    return new Cell(String.join(", ", notes), TextStyle.YELLOW);
  }

  static Cell notes(GroupLag group) {
    if (group.hasError()) {
      return new Cell("failed", TextStyle.RED);
    }
    String notes = notes(group.getSum()).text();
    long left = group.getPartitionsList().stream().filter(PartitionLag::getUnsubscribed).count();
    notes += left == 0 ? "" : (notes.isEmpty() ? "" : ", ") + left + " unsubscribed";
    if (isShareGroup(group)) {
      return new Cell(notes.isEmpty() ? "share group" : "share group, " + notes, TextStyle.YELLOW);
    }
    boolean isConsuming = group.getExists() || group.getSum().getPartitionsUncommitted() > 0;
    return new Cell(isConsuming ? notes : "no committed offsets", TextStyle.YELLOW);
  }

  static Cell notes(LagSum sum) {
    List<String> notes = new ArrayList<>();
    addNoteIfNonZero(
        notes,
        sum.getPartitionsUncommitted(),
        "no commit (backlog " + sum.getUncommittedBacklogOffsets() + ")");
    addNoteIfNonZero(
        notes, sum.getPartitionsWithoutOffset() - sum.getPartitionsUncommitted(), "no offset");
    addNoteIfNonZero(notes, sum.getPartitionsStale(), "stale topic");
    addNoteIfNonZero(notes, sum.getPartitionsBelowStart(), "below start");
    addNoteIfNonZero(notes, sum.getPartitionsAheadOfEnd(), "ahead of end");
    addNoteIfNonZero(notes, sum.getPartitionsUnreadable(), "unreadable");
    addNoteIfNonZero(notes, sum.getPartitionsFailed(), "failed");
    return new Cell(String.join(", ", notes), TextStyle.YELLOW);
  }

  private static void addNoteIfNonZero(List<String> notes, int count, String label) {
    if (count > 0) {
      notes.add(count + " " + label);
    }
  }
}
