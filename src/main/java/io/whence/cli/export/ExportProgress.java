package io.whence.cli.export;

import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import java.util.concurrent.TimeUnit;

/** A progress line that is updated a few times per second. Not thread-safe. */
public final class ExportProgress {
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long THROTTLE_WARNING_MS = 1_000;
  private static final int BAR_COLUMNS = 20;

  private final OutputOptions output;
  private final boolean sharesTerminal;
  private long lastUpdateNanos = System.nanoTime() - INTERVAL_NANOS;
  private boolean visible;
  private long throttledMs;

  public ExportProgress(OutputOptions output) {
    this.output = output;
    this.sharesTerminal = output.isTerminal();
  }

  public void show(long records, double fraction) {
    if (System.nanoTime() - lastUpdateNanos >= INTERVAL_NANOS) {
      int filled = (int) (fraction * BAR_COLUMNS);
      String bar = "[" + "#".repeat(filled) + "-".repeat(BAR_COLUMNS - filled) + "] ";
      output.progress(bar + (int) (fraction * 100) + "% read, " + Plurals.count(records, "record"));
      lastUpdateNanos = System.nanoTime();
      visible = true;
    }
  }

  /** Adds time that was spent under a broker quota, and warns once when it becomes noticeable. */
  void reportThrottling(long millis) {
    if (throttledMs < THROTTLE_WARNING_MS && throttledMs + millis >= THROTTLE_WARNING_MS) {
      erase();
      output.warn(
          "the brokers are throttling this read; to speed it up, raise the client's consumer_byte_rate quota");
    }
    throttledMs += millis;
  }

  /** Erases the progress line if records are about to be printed on the same terminal. */
  void beforeOutput() {
    if (sharesTerminal) {
      erase();
    }
  }

  public void erase() {
    if (visible) {
      output.progress("");
      visible = false;
    }
  }
}
