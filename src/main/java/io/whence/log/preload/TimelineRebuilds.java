package io.whence.log.preload;

import io.whence.log.index.IndexFiles;
import io.whence.log.index.PreloadEvents;
import io.whence.log.index.StoredTimeline;
import io.whence.log.preload.PreloadPlan.Candidate;
import io.whence.model.WhenceException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * Rebuilds from the log the timeline files that are missing, corrupt or from an earlier release.
 * Not thread-safe.
 */
final class TimelineRebuilds {
  /** A run ends after this much log, so that the new files are loaded before the next ones. */
  private static final long LOG_BYTES_PER_RUN = 256 << 20;

  /** A run also ends after this many failures, which on a full disk would affect every file. */
  private static final int MAX_FAILURES_PER_RUN = 8;

  private final PreloadEvents events;
  private final Backoff backoff;
  private final BooleanSupplier isStopped;
  private boolean isConverting;

  TimelineRebuilds(PreloadEvents events, Backoff backoff, BooleanSupplier isStopped) {
    this.events = events;
    this.backoff = backoff;
    this.isStopped = isStopped;
  }

  /** Rebuilds the first files of a list, and returns whether any was replaced. */
  boolean run(List<Candidate> candidates) {
    reportConversion(candidates);
    long logBytes = 0;
    int failures = 0;
    boolean hasReplaced = false;
    for (Candidate candidate : leastFailedFirst(candidates)) {
      if (isStopped.getAsBoolean()
          || logBytes >= LOG_BYTES_PER_RUN
          || failures >= MAX_FAILURES_PER_RUN) {
        break;
      }
      if (backoff.allows(candidate.stored())) {
        boolean isReplaced = rebuild(candidate);
        hasReplaced |= isReplaced;
        failures += isReplaced ? 0 : 1;
        logBytes += candidate.view().index().sizeBytes();
      }
    }
    return hasReplaced;
  }

  private List<Candidate> leastFailedFirst(List<Candidate> candidates) {
    return candidates.stream()
        .sorted(Comparator.comparingInt(candidate -> backoff.lastDelayPasses(candidate.stored())))
        .toList();
  }

  private void reportConversion(List<Candidate> candidates) {
    long outdated =
        candidates.stream()
            .filter(candidate -> candidate.stored().state() == StoredTimeline.State.OUTDATED)
            .count();
    if (isConverting != (outdated > 0)) {
      isConverting = outdated > 0;
      events.onConverting((int) outdated);
    }
  }

  private boolean rebuild(Candidate candidate) {
    try {
      candidate.stored().rebuild(this::requireRunning);
      backoff.onSuccess(candidate.stored());
      return true;
    } catch (CancellationException e) {
      return false; // The segment was deleted, or the server is stopping.
    } catch (NoSuchFileException e) {
      // A replica's recovery after a truncation deletes temporary files. The retry is silent.
    } catch (IOException e) {
      IndexFiles.logWriteFailure(candidate.view().file().path(), e);
    } catch (WhenceException e) {
      events.onLoadFailed(candidate.partition(), candidate.baseOffset(), e);
    }
    backoff.onFailure(candidate.stored());
    return false;
  }

  private void requireRunning() {
    if (isStopped.getAsBoolean()) {
      throw new CancellationException("the server is stopping");
    }
  }
}
