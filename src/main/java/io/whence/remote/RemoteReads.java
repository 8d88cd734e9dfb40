package io.whence.remote;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.whence.model.CallMemory;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.LogBounds;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.record.RecordCursor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the ListOffsets and Fetch requests that are sent to the brokers on behalf of one client
 * request. A set of requests that are sent together is a <i>round</i>. The total number of bytes
 * that the client request may fetch is its <i>scan budget</i>.
 *
 * <p><i>Probes</i>, the short scans that locate a single record, run first because they determine
 * the offsets in the response. Next come the searches for late (out-of-order) records just past a
 * window, then the scans that count records, and then the rest of those searches. These last two
 * kinds of scan continue only while their estimated size fits the remaining budget. Not
 * thread-safe.
 */
public final class RemoteReads {
  static final int MAX_ROUND_BYTES = 16 << 20;

  private static final int MIN_ROUND_BYTES = 64 << 10;
  private static final int SCAN_FETCH_BYTES = 256 << 10;

  /** The scans, ListOffsets results and pending requests of one partition. */
  private static final int LOG_BYTES = 2 << 10;

  /** Up to this many partitions, probes of large batches spend a round each to save bytes. */
  private static final int MAX_FRUGAL_PARTITIONS = 12;

  private static final long MAX_SCAN_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long SLOW_ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A call may have spent this long, its default deadline, queued behind other lookups. */
  private static final Duration RECENT_LOAD = Duration.ofSeconds(30);

  private static final String MEMORY_FULL =
      "other lookups are using the memory for fetches; retry later";

  /**
   * Scans that count records may always use the first 1/16 of the budget. After that, a scan stops
   * if its estimated size is too large for the remaining budget.
   */
  private static final int GUARANTEED_COUNT_BUDGET_DIVISOR = 16;

  /**
   * A search for late records may use 1/32 of the budget even if it cannot finish, because most
   * late records of a time window are stored shortly after the window's in-order records.
   */
  private static final int GUARANTEED_SEARCH_BUDGET_DIVISOR = 32;

  private final ScanLimits limits;
  private final Brokers.Limits sourceLimits;
  private final Cancellation cancellation;
  private final CallMemory memory;
  private final int maxRoundBytes;
  private final RecordCursor cursor = new RecordCursor(RecordCursor.MAX_DECOMPRESSED_BYTES);
  private final List<RemoteLog> logs = new ArrayList<>();
  private final Set<TopicPartition> partitions = new HashSet<>();
  private final long startNanos = System.nanoTime();
  private final long availableNanos;
  private final long budget;

  private long spentBytes;
  private long searchedBytes;
  private long probedBytes;
  private int roundBytes;
  private long roundStartNanos;

  /**
   * The time by which rounds exceeded {@link #SLOW_ROUND_NANOS}, mostly waiting for an election or
   * a quota. It does not count as scan time.
   */
  private long delayNanos;

  private boolean backoffNeeded;

  /** The time spent waiting for fetch memory. It does not count as scan time either. */
  private long memoryWaitNanos;

  private boolean awaitsMemory;
  private boolean timedOutUnderLoad;

  /** A scan that needs another fetch. */
  private record PendingScan(RemoteLog log, Scan scan) {
    double estimatedBytes() {
      return log.estimateBytes(scan.expectedOffsets());
    }

    Scan.Purpose purpose() {
      return scan.priority();
    }
  }

  public RemoteReads(
      ScanLimits limits,
      Brokers.Limits sourceLimits,
      Cancellation cancellation,
      CallMemory memory) {
    this.memory = memory;
    // A round that waits for a failed leader must leave memory for other requests.
    maxRoundBytes =
        Ints.constrainToRange(
            Ints.saturatedCast(sourceLimits.memory().limitBytes() / 3),
            MIN_ROUND_BYTES,
            MAX_ROUND_BYTES);
    roundBytes = Math.min(2 * SCAN_FETCH_BYTES, maxRoundBytes);
    this.limits = limits;
    this.sourceLimits = sourceLimits;
    this.cancellation = cancellation;
    availableNanos = cancellation.remainingNanos();
    budget = limits.maxBytes().orElse(sourceLimits.scanBytes());
  }

  /**
   * Opens a partition for reading from its leader. If the local index covers only the newer part of
   * the log, {@code bounds} restricts reads to the older part. If {@code bounds} is null, the whole
   * log can be read.
   */
  public RemoteLog open(Brokers brokers, Brokers.Target target, @Nullable LogBounds bounds) {
    memory.reserve(LOG_BYTES);
    RemoteLog log = new RemoteLog(this, brokers, target, bounds);
    logs.add(log);
    partitions.add(target.partition());
    return log;
  }

  ScanLimits limits() {
    return limits;
  }

  CallMemory memory() {
    return memory;
  }

  RecordCursor cursor() {
    return cursor;
  }

  Cancellation cancellation() {
    return cancellation;
  }

  /**
   * Plans the next round, which the caller must {@link #release}. Returns empty if the caller
   * should back off first, because a leader is throttling or other requests are using all of the
   * memory for fetch responses.
   */
  public Optional<Round> nextRound() {
    long nowNanos = System.nanoTime();
    memoryWaitNanos += awaitsMemory ? nowNanos - roundStartNanos : 0;
    roundStartNanos = nowNanos;
    if (elapsedNanos() > availableNanos / 10 * 9) {
      WhenceException deadlineError =
          recordTimeout()
              ? WhenceException.of(ErrorReason.OVERLOADED, MEMORY_FULL)
              : WhenceException.of(
                  ErrorReason.LEADER_UNAVAILABLE,
                  "the deadline is too close; retry with a longer one");
      logs.forEach(log -> log.fail(deadlineError));
    } else if (backoffNeeded
        || (awaitsMemory && sourceLimits.memory().isFull() && !isOutOfScanTime())) {
      backoffNeeded = false;
      return Optional.empty();
    }
    Round round = planRound();
    awaitsMemory = !sourceLimits.memory().tryReserve(round.requestedBytes(), 0);
    return awaitsMemory ? Optional.empty() : Optional.of(round);
  }

  /**
   * Returns whether a scan ran out of time while lookups had to wait for memory, so that a retry
   * may succeed.
   */
  boolean timedOutUnderLoad() {
    return timedOutUnderLoad;
  }

  private boolean recordTimeout() {
    timedOutUnderLoad = memoryWaitNanos > 0 || sourceLimits.memory().wasFullWithin(RECENT_LOAD);
    return timedOutUnderLoad;
  }

  private boolean isOutOfScanTime() {
    return elapsedNanos() - delayNanos - memoryWaitNanos
            > Math.min(availableNanos / 2, MAX_SCAN_NANOS)
        || elapsedNanos() > availableNanos / 5 * 4;
  }

  private Round planRound() {
    // Reserve a third of the remaining time, so that an unresponsive leader fails only its own
    // partitions.
    long timeoutNanos =
        Math.min(sourceLimits.maxWait().toNanos(), cancellation.remainingNanos() / 3 * 2);
    Round round = new Round(Duration.ofNanos(Math.max(1, timeoutNanos)), memory);
    logs.forEach(log -> log.planLookups(round));
    List<PendingScan> pendingScans = pendingScans();
    List<PendingScan> probes = selectProbes(pendingScans);
    addFetches(round, probes, roundBytes);
    probes.forEach(probe -> addFurtherProbes(round, probe.log()));
    if (round.isEmpty() && !pendingScans.isEmpty()) {
      Scan.Purpose purposeToRun =
          pendingScans.stream()
              .map(PendingScan::purpose)
              .min(Comparator.naturalOrder())
              .orElseThrow();
      long guaranteedBytes = remainingGuaranteedBytes(purposeToRun);
      long limit =
          Math.min(budget - spentBytes, guaranteedBytes > 0 ? guaranteedBytes : roundBytes);
      addFetches(
          round,
          selectScansWithinBudget(pendingScans, purposeToRun),
          (int) Math.min(roundBytes, limit));
    }
    return round;
  }

  /**
   * Returns each log's next scan. If ordinary clock skew spans more than the remaining budget,
   * searches keep their priority only while they find matches.
   */
  private List<PendingScan> pendingScans() {
    List<PendingScan> nearby =
        nextScans().filter(pending -> pending.purpose() == Scan.Purpose.NEARBY).toList();
    if (nearby.stream().mapToDouble(PendingScan::estimatedBytes).sum()
        > (double) (budget - spentBytes)) {
      nearby.forEach(pending -> pending.scan().prioritizeUpTo(0));
    }
    return nextScans().toList();
  }

  private Stream<PendingScan> nextScans() {
    return logs.stream()
        .flatMap(log -> log.nextScan().map(scan -> new PendingScan(log, scan)).stream());
  }

  /**
   * Drops a round's responses, releases their memory, and adapts the size of the next round to how
   * long this one took.
   */
  public void release(Round round) {
    round.close();
    logs.forEach(RemoteLog::dropFetchedBatches);
    sourceLimits.memory().release(round.requestedBytes());
    long roundNanos = System.nanoTime() - roundStartNanos;
    delayNanos += Math.max(0, roundNanos - SLOW_ROUND_NANOS);
    if (round.requestedBytes() >= roundBytes / 2) {
      // Fewer, larger rounds save round trips, as long as none becomes slow.
      int growth = (int) Longs.constrainToRange(SLOW_ROUND_NANOS / (roundNanos + 1), 2, 8);
      roundBytes =
          roundNanos < SLOW_ROUND_NANOS
              ? Math.min(growth * roundBytes, maxRoundBytes)
              : Math.max(roundBytes / 2, MIN_ROUND_BYTES);
    }
  }

  private long elapsedNanos() {
    return System.nanoTime() - startNanos;
  }

  /**
   * Selects the probes for a round. A background poll of consumer lag may fetch only a limited
   * number of bytes for probes, so the partitions with the largest lag are probed first.
   */
  private List<PendingScan> selectProbes(List<PendingScan> pendingScans) {
    Stream<PendingScan> budgetExempt =
        pendingScans.stream().filter(pending -> pending.scan().isExemptFromBudget());
    if (!limits.polling()) {
      return budgetExempt.toList();
    }
    return probedBytes >= sourceLimits.scanBytes()
        ? List.of()
        : budgetExempt
            .sorted(Comparator.comparingLong(pending -> -pending.scan().remainingOffsets()))
            .toList();
  }

  /**
   * Returns how many more bytes the scans with the given purpose may fetch regardless of their
   * estimated size.
   */
  private long remainingGuaranteedBytes(Scan.Purpose purpose) {
    return switch (purpose) {
      case FIRST, PROBE, NEARBY -> budget - spentBytes;
      case COUNT -> budget / GUARANTEED_COUNT_BUDGET_DIVISOR + 1 - (spentBytes - searchedBytes);
      // A client that resumes a search intends to finish it in later requests.
      case SEARCH ->
          limits.resumed() == null
              ? budget / GUARANTEED_SEARCH_BUDGET_DIVISOR + 1 - searchedBytes
              : budget - spentBytes;
    };
  }

  /**
   * Returns the scans that should continue, in the order in which to run them. Stops scans if the
   * remaining budget or time is too small for them.
   */
  private List<PendingScan> selectScansWithinBudget(
      List<PendingScan> pendingScans, Scan.Purpose purposeToRun) {
    if (spentBytes >= budget) {
      return stop(pendingScans, overBudgetMessage());
    }
    if (isOutOfScanTime()) {
      Optional<String> quota =
          pendingScans.stream().findAny().flatMap(pending -> pending.log().brokers().throttling());
      Optional<String> load = recordTimeout() ? Optional.of(MEMORY_FULL) : Optional.empty();
      return stop(
          pendingScans,
          "the scan ran out of time" + quota.or(() -> load).map(": "::concat).orElse(""));
    }
    List<PendingScan> candidates =
        pendingScans.stream().filter(pending -> pending.purpose() == purposeToRun).toList();
    if (remainingGuaranteedBytes(purposeToRun) > 0) {
      return candidates.stream()
          .sorted(Comparator.comparingInt(pending -> pending.scan().fetchCount()))
          .toList();
    }
    double remainingBytes = (double) (budget - spentBytes);
    // Stopping a scan that counts records can fail the lookup, so such a scan continues even if
    // its estimated size is up to twice the remaining budget.
    double tolerance = purposeToRun == Scan.Purpose.COUNT ? 2 : 1;
    boolean allMayFit =
        candidates.stream().mapToDouble(PendingScan::estimatedBytes).sum()
            <= tolerance * remainingBytes;
    List<PendingScan> withinBudget =
        candidates.stream()
            .filter(
                pending ->
                    allMayFit || pending.estimatedBytes() <= remainingBytes / candidates.size())
            .sorted(Comparator.comparingDouble(PendingScan::estimatedBytes))
            .toList();
    return withinBudget.isEmpty() ? stop(candidates, overBudgetMessage()) : withinBudget;
  }

  private String overBudgetMessage() {
    return "the scan exceeds the request's budget of " + budget + " bytes";
  }

  private static List<PendingScan> stop(List<PendingScan> pendingScans, String reason) {
    pendingScans.forEach(pending -> pending.scan().stop(reason));
    return List.of();
  }

  private void addFetches(Round round, List<PendingScan> pendingScans, int maxBytes) {
    int remainingBytes = maxBytes;
    for (int i = 0; i < pendingScans.size() && remainingBytes > 0; i++) {
      PendingScan pending = pendingScans.get(i);
      int bytes = pending.log().minFetchBytes();
      if (pending.scan().isExemptFromBudget() && partitions.size() <= MAX_FRUGAL_PARTITIONS) {
        bytes = pending.log().frugalFetchBytes();
      } else if (!pending.scan().isExemptFromBudget()) {
        int share =
            Math.min(remainingBytes, Math.max(SCAN_FETCH_BYTES, maxBytes / pendingScans.size()));
        bytes = Math.max(bytes, (int) Math.min(share, pending.estimatedBytes() + bytes));
      }
      addFetch(round, pending.log(), pending.scan(), bytes);
      remainingBytes -= bytes;
    }
  }

  private void addFurtherProbes(Round round, RemoteLog log) {
    long limit =
        limits.polling()
            ? Math.min(roundBytes, sourceLimits.scanBytes() - probedBytes)
            : roundBytes;
    for (Scan probe : log.furtherProbes()) {
      if ((long) round.requestedBytes() + log.probeBytes() <= limit) {
        addFetch(round, log, probe, log.probeBytes());
      }
    }
  }

  private void addFetch(Round round, RemoteLog log, Scan scan, int bytes) {
    boolean budgetExempt = scan.isExemptFromBudget();
    round.fetch(
        log,
        scan.position(),
        bytes,
        fetched -> {
          probedBytes += budgetExempt ? fetched.bytes().remaining() : 0;
          spentBytes += budgetExempt ? 0 : fetched.bytes().remaining();
          searchedBytes +=
              scan.spec().purpose() == Scan.Purpose.SEARCH ? fetched.bytes().remaining() : 0;
          backoffNeeded |= !log.processFetchResponse(scan, fetched);
        },
        failure -> {
          // If the leader is slow or throttled, stop only this scan, so that the lookup can still
          // return a result, without optional values such as record counts.
          if (!scan.isProbe() && failure.reason() == ErrorReason.LEADER_UNAVAILABLE) {
            scan.stop(failure.getMessage());
          } else {
            log.fail(failure);
          }
        });
  }
}
