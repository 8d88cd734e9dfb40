package io.whence.remote;

import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.LogBounds;
import io.whence.model.WhenceException;
import io.whence.record.RecordCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans one request's broker reads in rounds and enforces its scan budget. Probes go first, because
 * they are small and yield the offsets. Counts follow, and then searches for late records, each
 * only if it appears to fit. Thread safety: one thread at a time.
 */
public final class RemoteReads {
  static final int MAX_ROUND_BYTES = 16 << 20;

  private static final int MIN_ROUND_BYTES = 64 << 10;
  private static final int SCAN_FETCH_BYTES = 256 << 10;
  private static final long MAX_SCAN_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long SLOW_ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * A count is abandoned on an estimate only after this fraction of the budget has been sampled.
   */
  private static final int SAMPLE_DIVISOR = 16;

  /**
   * Most late records are close to their window, so a search that cannot finish still gets this
   * fraction of the budget.
   */
  private static final int NEARBY_DIVISOR = 32;

  private final ScanLimits limits;
  private final Brokers.Limits source;
  private final Cancellation cancellation;
  private final RecordCursor cursor = new RecordCursor(RecordCursor.MAX_DECOMPRESSED_BYTES);
  private final List<RemoteLog> logs = new ArrayList<>();
  private final long startNanos = System.nanoTime();
  private final long availableNanos;
  private final long budget;

  private long spent;
  private long searchedBytes;
  private long probedBytes;
  private int roundBytes = 2 * SCAN_FETCH_BYTES;
  private long roundStartNanos;
  private boolean stalled;

  private record Need(RemoteLog log, Scan scan) {
    double estimate() {
      return log.estimateBytes(scan.expectedOffsets());
    }

    Scan.Purpose purpose() {
      return scan.spec().purpose();
    }
  }

  public RemoteReads(ScanLimits limits, Brokers.Limits source, Cancellation cancellation) {
    this.limits = limits;
    this.source = source;
    this.cancellation = cancellation;
    availableNanos = cancellation.remainingNanos();
    budget = limits.maxBytes().orElse(source.scanBytes());
  }

  /**
   * Adds a partition. {@code bounds} restricts it to an unindexed head; null reads the whole log.
   */
  public RemoteLog open(Brokers brokers, Brokers.Target target, @Nullable LogBounds bounds) {
    RemoteLog log = new RemoteLog(this, brokers, target, bounds);
    logs.add(log);
    return log;
  }

  ScanLimits limits() {
    return limits;
  }

  RecordCursor cursor() {
    return cursor;
  }

  Cancellation cancellation() {
    return cancellation;
  }

  /**
   * Plans the next round, which the caller must {@link #release}. Returns empty if the caller
   * should back off first, because a leader is throttling or other requests hold the fetch memory.
   */
  public Optional<Round> nextRound() {
    if (elapsedNanos() > availableNanos / 10 * 9) {
      WhenceException late =
          WhenceException.of(
              ErrorReason.LEADER_UNAVAILABLE, "the deadline is too close; retry with a longer one");
      logs.forEach(log -> log.fail(late));
    }
    if (stalled) {
      stalled = false;
      return Optional.empty();
    }
    // Half of the remaining time, so that a hanging leader fails only its own partitions.
    long timeoutNanos =
        Math.min(source.requestTimeout().toNanos(), cancellation.remainingNanos() / 2);
    Round round = new Round(Duration.ofNanos(Math.max(1, timeoutNanos)));
    List<Need> needs = new ArrayList<>();
    for (RemoteLog log : logs) {
      log.planLookups(round);
      log.nextScan().ifPresent(scan -> needs.add(new Need(log, scan)));
    }
    addFetches(round, probes(needs), roundBytes);
    if (round.isEmpty() && !needs.isEmpty()) {
      Scan.Purpose first =
          needs.stream().map(Need::purpose).min(Comparator.naturalOrder()).orElseThrow();
      long sample = sampleBytesLeft(first);
      long limit = Math.min(budget - spent, sample > 0 ? sample : roundBytes);
      addFetches(round, admit(needs, first), (int) Math.min(roundBytes, limit));
    }
    roundStartNanos = System.nanoTime();
    return source.memory().tryAcquire(round.requestedBytes())
        ? Optional.of(round)
        : Optional.empty();
  }

  /** Ends a round, and sizes the next one to the speed of the link. */
  public void release(Round round) {
    round.cancel();
    source.memory().release(round.requestedBytes());
    if (round.requestedBytes() >= roundBytes / 2) {
      roundBytes =
          System.nanoTime() - roundStartNanos < SLOW_ROUND_NANOS
              ? Math.min(2 * roundBytes, MAX_ROUND_BYTES)
              : Math.max(roundBytes / 2, MIN_ROUND_BYTES);
    }
  }

  private long elapsedNanos() {
    return System.nanoTime() - startNanos;
  }

  /** A poll that cannot afford every probe spends its bytes on the largest lags. */
  private List<Need> probes(List<Need> needs) {
    Stream<Need> free = needs.stream().filter(need -> need.scan().isFree());
    if (!limits.polling()) {
      return free.toList();
    }
    return probedBytes >= source.scanBytes()
        ? List.of()
        : free.sorted(Comparator.comparingLong(need -> -need.scan().remainingOffsets())).toList();
  }

  /** Returns how much more the scans of a purpose may fetch, whether or not they can finish. */
  private long sampleBytesLeft(Scan.Purpose purpose) {
    return switch (purpose) {
      case FIRST, PROBE -> budget - spent;
      case COUNT -> budget / SAMPLE_DIVISOR + 1 - spent;
      // A client that resumes a search intends to finish it in later requests.
      case SEARCH ->
          limits.resumed() == null ? budget / NEARBY_DIVISOR + 1 - searchedBytes : budget - spent;
    };
  }

  /** Returns the budgeted scans to continue, in order, and stops those that cannot finish. */
  private List<Need> admit(List<Need> needs, Scan.Purpose first) {
    if (spent >= budget) {
      return stop(needs, overBudget());
    }
    if (elapsedNanos() > Math.min(availableNanos / 2, MAX_SCAN_NANOS)) {
      return stop(needs, "the scan ran out of time");
    }
    List<Need> due = needs.stream().filter(need -> need.purpose() == first).toList();
    if (sampleBytesLeft(first) > 0) {
      return due.stream().sorted(Comparator.comparingInt(need -> need.scan().fetches())).toList();
    }
    double left = (double) (budget - spent);
    // An abandoned count can fail its lookup, so it gets the benefit of the doubt.
    double tolerance = first == Scan.Purpose.COUNT ? 2 : 1;
    boolean allMayFit = due.stream().mapToDouble(Need::estimate).sum() <= tolerance * left;
    List<Need> affordable =
        due.stream()
            .filter(need -> allMayFit || need.estimate() <= left / due.size())
            .sorted(Comparator.comparingDouble(Need::estimate))
            .toList();
    return affordable.isEmpty() ? stop(due, overBudget()) : affordable;
  }

  private String overBudget() {
    return "the scan exceeds the request's budget of " + budget + " bytes";
  }

  private static List<Need> stop(List<Need> needs, String reason) {
    needs.forEach(need -> need.scan().stop(reason));
    return List.of();
  }

  private void addFetches(Round round, List<Need> needs, int maxBytes) {
    int left = maxBytes;
    for (int i = 0; i < needs.size() && left > 0; i++) {
      Need need = needs.get(i);
      int bytes = need.log().minFetchBytes();
      if (!need.scan().isFree()) {
        int share = Math.min(left, Math.max(SCAN_FETCH_BYTES, maxBytes / needs.size()));
        bytes = Math.max(bytes, (int) Math.min(share, need.estimate() + bytes));
      }
      addFetch(round, need.log(), need.scan(), bytes);
      left -= bytes;
    }
  }

  private void addFetch(Round round, RemoteLog log, Scan scan, int bytes) {
    boolean free = scan.isFree();
    round.fetch(
        log,
        scan.position(),
        bytes,
        fetched -> {
          probedBytes += free ? fetched.bytes().remaining() : 0;
          spent += free ? 0 : fetched.bytes().remaining();
          searchedBytes +=
              scan.spec().purpose() == Scan.Purpose.SEARCH ? fetched.bytes().remaining() : 0;
          stalled |= !log.received(scan, fetched);
        },
        failure -> {
          // A slow or throttled leader should cost a result only its optional parts.
          if (!scan.isProbe() && failure.reason() == ErrorReason.LEADER_UNAVAILABLE) {
            scan.stop(failure.getMessage());
          } else {
            log.fail(failure);
          }
        });
  }
}
