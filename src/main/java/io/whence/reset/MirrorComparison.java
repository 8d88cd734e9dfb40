package io.whence.reset;

import com.google.common.math.LongMath;
import io.whence.model.Durations;
import io.whence.model.ErrorReason;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import io.whence.model.TimeWindow;
import io.whence.model.WhenceException;
import io.whence.model.WindowResolution;
import io.whence.remote.RemoteSearch;
import io.whence.resolve.LogResolver;
import io.whence.resolve.LogView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether a mirror has the records that a group has not read in the original partition. The
 * mirror must have the timestamps of the oldest and the last unread record, and at least as many
 * records as the original from the oldest to the original's newest. Contents are not compared, so
 * other records in that period, such as duplicates, can hide a loss. Not thread-safe.
 *
 * @param committedOffset the group's offset in the original
 * @param unread the unread records; there is at least one, and all have timestamps
 * @param originLog the original at read_uncommitted
 * @param visibleLog the original at the isolation level of the reset
 */
record MirrorComparison(
    long committedOffset, RecordTimes unread, LogView originLog, LogView visibleLog) {
  private static final LogResolver RESOLVER = new LogResolver();
  private static final String CAUSES =
      "check whether the mirror started late, is behind, has deleted records or is another topic;"
          + " a gap from compaction or aborted transactions is harmless";

  /** Returns no warnings only if the comparison was completed and found no gap. */
  List<String> warnings(LogView mirrorLog) {
    List<String> findings = new ArrayList<>();
    try {
      findMissingStart(mirrorLog, findings);
      findMissingRecords(mirrorLog, findings);
      if (findings.isEmpty()) {
        findMissingEnd(mirrorLog, findings);
      }
    } catch (WhenceException e) {
      if (e.reason() == ErrorReason.DEADLINE_EXCEEDED) {
        throw e;
      }
      String cause =
          RemoteSearch.isIncomplete(e)
              ? "the scan stopped early; raise the scan budget, or index both topics"
              : e.getMessage();
      String incomplete = "could not check that the mirror has every unread record: " + cause;
      return findings.isEmpty()
          ? List.of(incomplete)
          : List.of(describe(findings), CAUSES, incomplete);
    }
    return findings.isEmpty() ? List.of() : List.of(describe(findings), CAUSES);
  }

  private static String describe(List<String> findings) {
    return "unread records may be lost: the mirror " + String.join(", and ", findings);
  }

  private void findMissingStart(LogView mirrorLog, List<String> findings) {
    long oldestMs = unread.minTimestampMs();
    RecordStamp first = find(mirrorLog, new Position.AtOrAfter(oldestMs));
    if (first == null || first.timestampMs() == oldestMs) {
      return;
    }
    // The oldest unread record can follow newer ones. The finding stays if the search for it fails.
    String finding =
        "resumes %s after the oldest unread record"
            .formatted(Durations.format(Duration.ofMillis(first.timestampMs() - oldestMs)));
    findings.add(finding);
    if (countUpTo(oldestMs, mirrorLog) > 0) {
      findings.remove(finding);
    }
  }

  private void findMissingRecords(LogView mirrorLog, List<String> findings) {
    long oldestMs = unread.minTimestampMs();
    RecordStamp newest = find(originLog, new Position.MaxTimestamp());
    long newestMs = newest == null ? oldestMs : Math.max(oldestMs, newest.timestampMs());
    long expected = unread.recordCount();
    RecordStamp first = find(visibleLog, new Position.AtOrAfter(oldestMs));
    if (first != null && first.offset() < committedOffset) {
      // Consumed records share the period, and their copies must not count as unread ones.
      expected = Math.max(expected, countUpTo(newestMs, visibleLog));
    }
    long missing = expected - countUpTo(newestMs, mirrorLog);
    if (missing > 0) {
      findings.add(
          "lacks %s of the %s records from %s to %s"
              .formatted(
                  missing,
                  expected,
                  Instant.ofEpochMilli(oldestMs),
                  Instant.ofEpochMilli(newestMs)));
    }
  }

  /** Duplicates can make up the count of a mirror that is behind. */
  private void findMissingEnd(LogView mirrorLog, List<String> findings) {
    RecordStamp last = find(visibleLog, new Position.AtOrBefore(Long.MAX_VALUE));
    long lastMs = last == null ? unread.minTimestampMs() : last.timestampMs();
    RecordStamp first = find(mirrorLog, new Position.AtOrAfter(lastMs));
    if (first == null || (first.timestampMs() != lastMs && count(lastMs, lastMs, mirrorLog) == 0)) {
      findings.add("lacks the last unread record, from " + Instant.ofEpochMilli(lastMs));
    }
  }

  private static @Nullable RecordStamp find(LogView log, Position position) {
    return log.resolve(position).value().record();
  }

  /** Counts the records from the oldest unread timestamp to {@code lastMs}, inclusive. */
  private long countUpTo(long lastMs, LogView log) {
    return count(unread.minTimestampMs(), lastMs, log);
  }

  private static long count(long firstMs, long lastMs, LogView log) {
    TimeWindow period = new TimeWindow(firstMs, LongMath.saturatedAdd(lastMs, 1));
    WindowResolution found = log.resolveWindow(RESOLVER, period).value();
    return found.recordCount() - found.outsideCount();
  }
}
