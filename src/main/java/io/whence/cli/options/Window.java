package io.whence.cli.options;

import io.whence.cli.output.TimeDisplay;
import io.whence.v1.TimePoint;
import java.util.List;
import java.util.Optional;

/**
 * The time window {@code [from, to)} that was given on the command line, in the form that requests
 * use. Immutable.
 *
 * @param allowUnusualTime whether the server should accept epoch milliseconds that look like
 *     another unit
 * @param notes explanations of how any ambiguous arguments were interpreted
 * @param hasRelativeBound whether the start or end is computed from the current time or from {@code
 *     --for}
 */
public record Window(
    TimePoint from,
    TimePoint to,
    boolean allowUnusualTime,
    List<String> notes,
    boolean hasRelativeBound) {
  /**
   * The window start for {@code --from earliest}. It includes every record that has a timestamp.
   */
  static final TimePoint EARLIEST = TimePoint.newBuilder().setEpochMs(0).build();

  /**
   * The window end for {@code --to latest}. It includes even far-future timestamps, which occur,
   * for example, when a producer mistakenly sets timestamps in microseconds.
   */
  static final TimePoint LATEST = TimePoint.newBuilder().setEpochMs(Long.MAX_VALUE).build();

  public Window {
    notes = List.copyOf(notes);
  }

  public boolean startsAtEarliest() {
    return allowUnusualTime && from.equals(EARLIEST);
  }

  public boolean endsAtLatest() {
    return allowUnusualTime && to.equals(LATEST);
  }

  /**
   * Describes the window that the server resolved, or returns empty if the arguments were absolute
   * times.
   */
  public Optional<String> describe(long fromMs, long toMs, TimeDisplay display) {
    return hasRelativeBound
        ? Optional.of("window: " + display.window(fromMs, toMs))
        : Optional.empty();
  }
}
