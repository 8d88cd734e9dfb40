package io.whence.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TimeWindow;
import io.whence.testkit.TrimmedLog.Shape;
import java.util.Map;
import java.util.TreeMap;

/** Compares warnings about deleted records with the records that were deleted. */
public final class DeletionWarnings {
  private final Map<Shape, Counts> countsByShape = new TreeMap<>();

  private static final class Counts {
    long lost;
    long later;
    long laterFlagged;
  }

  /** Fails if the window lost a record without a warning. */
  public void check(String source, TrimmedLog log, TimeWindow window, boolean isFlagged) {
    Counts counts = countsByShape.computeIfAbsent(log.shape(), shape -> new Counts());
    if (log.hasDeletedRecordIn(window)) {
      counts.lost++;
      assertThat(isFlagged)
          .as("%s warns about %s in a %s log", source, window, log.shape())
          .isTrue();
    } else if (window.fromMs() >= log.oldestRetainedMs() + 60_000) {
      counts.later++;
      counts.laterFlagged += isFlagged ? 1 : 0;
    }
  }

  /** Prints the counts, and fails if nearly ordered logs have needless warnings. */
  public void verify() {
    countsByShape.forEach(
        (shape, counts) -> {
          System.out.printf(
              "%s: %d windows lost a record, all flagged; %d of %d intact windows that start a minute or more after the oldest record flagged%n",
              shape, counts.lost, counts.laterFlagged, counts.later);
          assertThat(counts.lost).as("%s windows that lost a record", shape).isPositive();
          if (shape == Shape.ORDERED || shape == Shape.JITTERED) {
            assertThat(counts.laterFlagged * 100)
                .as("%s false alarms", shape)
                .isLessThan(counts.later);
          }
        });
  }
}
