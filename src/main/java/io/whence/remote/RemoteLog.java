package io.whence.remote;

import io.whence.model.ErrorReason;
import io.whence.model.LogBounds;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one request has learned about a partition from its leader. A read of anything else registers
 * the need and throws {@link ResponsePending}. The bounds are fixed once known (I4). Thread safety:
 * one thread at a time.
 */
public final class RemoteLog {
  /** Each lookup in a partition needs its own round trip, which delays other requests. */
  static final int MAX_TIMESTAMPS = 256;

  static final int MAX_PROBES = 1024;

  /** The error metadata key that names the topic ACL that a fetch lacked. */
  static final String MISSING_ACL = "missing_acl";

  /** Holds one batch of the Java producer's default size. */
  private static final int FIRST_FETCH_BYTES = 20 << 10;

  private static final Comparator<Scan> PRIORITY =
      Comparator.comparing((Scan scan) -> !scan.isFree())
          .thenComparing(scan -> scan.spec().purpose())
          .thenComparingLong(Scan::position);

  private final RemoteReads request;
  private final Brokers brokers;
  private final Brokers.Target target;
  private final Map<Long, Brokers.Listed> listed = new HashMap<>();
  private final Set<Long> wantedTimestamps = new LinkedHashSet<>();
  private final Map<Scan.Spec, Scan> scans = new LinkedHashMap<>();

  /** Scans that no lookup has requested yet. They use the fetches of others, and cause none. */
  private final Set<Scan> passive = new HashSet<>();

  private @Nullable LogBounds bounds;
  private @Nullable WhenceException failure;

  /** Set without the Read ACL. Only scans fail, because ListOffsets needs just Describe. */
  private @Nullable WhenceException readDenied;

  /** Kept until the next round, because a lookup often continues where its last scan ended. */
  private @Nullable Chunk chunk;

  private int minFetchBytes = FIRST_FETCH_BYTES;
  private int probes;
  private long sampledBytes;
  private long sampledOffsets;
  private @Nullable Long stalledSinceNanos;

  RemoteLog(
      RemoteReads request, Brokers brokers, Brokers.Target target, @Nullable LogBounds bounds) {
    this.request = request;
    this.brokers = brokers;
    this.target = target;
    this.bounds = bounds;
  }

  Brokers brokers() {
    return brokers;
  }

  Brokers.Target target() {
    return target;
  }

  ScanLimits limits() {
    return request.limits();
  }

  /** Returns the offsets that are read from the leader. */
  LogBounds bounds() {
    if (bounds == null) {
      var unused = listOffset(Brokers.LATEST);
      throw pending(() -> bounds != null);
    }
    return bounds;
  }

  Brokers.Listed listOffset(long timestampMs) {
    Brokers.Listed result = listed.get(timestampMs);
    if (result != null) {
      return result;
    }
    if (!wantedTimestamps.contains(timestampMs)
        && listed.size() + wantedTimestamps.size() >= MAX_TIMESTAMPS) {
      throw tooMany(MAX_TIMESTAMPS + " ListOffsets requests");
    }
    wantedTimestamps.add(timestampMs);
    throw pending(() -> listed.containsKey(timestampMs));
  }

  /** Returns a scan once it has completed or stopped. The range is clamped to the bounds. */
  Scan scan(Scan.Purpose purpose, long from, long to, TimeFilter filter) {
    return scan(purpose, from, to, filter, Scan.Horizon.NONE);
  }

  Scan scan(Scan.Purpose purpose, long from, long to, TimeFilter filter, Scan.Horizon horizon) {
    Scan scan = scans.computeIfAbsent(spec(purpose, from, to, filter, horizon), this::start);
    passive.remove(scan);
    feed(scan);
    if (readDenied != null && !scan.isComplete()) {
      scan.stop(readDenied.getMessage());
      throw readDenied;
    }
    if (failure != null && failure.reason().isRetriable() && !scan.isProbe()) {
      scan.stop(failure.getMessage());
    }
    if (scan.isPending()) {
      throw pending(() -> !scan.isPending());
    }
    return scan;
  }

  /** Lets a count that will probably be requested later use the batches that probes fetch. */
  void anticipateCount(long from, long to, TimeFilter filter) {
    Scan.Spec spec = spec(Scan.Purpose.COUNT, from, to, filter, Scan.Horizon.NONE);
    if (!scans.containsKey(spec)) {
      Scan scan = start(spec);
      scans.put(spec, scan);
      passive.add(scan);
      feed(scan);
    }
  }

  private Scan.Spec spec(
      Scan.Purpose purpose, long from, long to, TimeFilter filter, Scan.Horizon horizon) {
    return new Scan.Spec(
        purpose,
        Math.max(from, bounds().logStartOffset()),
        Math.min(to, bounds().endOffset()),
        filter,
        horizon);
  }

  private Scan start(Scan.Spec spec) {
    ResumeTokens resumed = limits().resumed();
    return resumed == null
        ? new Scan(spec, spec.from(), new RecordSummary())
        : resumed.start(target, spec);
  }

  private RuntimeException pending(BooleanSupplier ready) {
    return failure != null
        ? failure
        : new ResponsePending(() -> failure != null || ready.getAsBoolean());
  }

  private void feed(Scan scan) {
    if (chunk != null && failure == null) {
      chunk.feed(scan, request.cursor(), request.cancellation());
    }
  }

  /** Starts a round by releasing the last fetch and adding the requests that carry no records. */
  void planLookups(Round round) {
    chunk = null;
    if (failure != null) {
      return;
    }
    for (long timestampMs : wantedTimestamps) {
      round.listOffset(
          this,
          timestampMs,
          result -> {
            wantedTimestamps.remove(timestampMs);
            listed.put(timestampMs, result);
          });
    }
    Brokers.Listed end = listed.get(Brokers.LATEST);
    if (bounds != null || end == null) {
      return;
    }
    if (readDenied == null) {
      // Unlike ListOffsets, a fetch also verifies the topic ID and read access.
      round.fetch(
          this,
          end.offset(),
          1,
          fetched -> setBounds(fetched.logStartOffset(), end.offset()),
          this::boundsFetchFailed);
    } else {
      round.listOffset(this, Brokers.EARLIEST, start -> setBounds(start.offset(), end.offset()));
    }
  }

  private void setBounds(long start, long end) {
    bounds = new LogBounds(start, Math.max(start, end));
  }

  private void boundsFetchFailed(WhenceException cause) {
    if (cause.reason() == ErrorReason.NOT_AUTHORIZED) {
      readDenied =
          error(
              ErrorReason.NOT_AUTHORIZED,
              "cannot be fetched: "
                  + cause.getMessage()
                  + ". Record counts and timestamps need the Read ACL on the topic",
              MISSING_ACL,
              "Read");
    } else {
      fail(cause);
    }
  }

  /** Returns whether Kafka has denied a fetch, which is known once the bounds are. */
  boolean lacksReadAcl() {
    return readDenied != null;
  }

  /** Copies the timestamps around an offset, if the last fetch covers it. */
  Optional<TimestampBlock> copyFetched(long offset) {
    return chunk == null || !chunk.covers(offset)
        ? Optional.empty()
        : Optional.of(
            TimestampBlock.of(
                chunk, offset, bounds().endOffset(), request.cursor(), request.cancellation()));
  }

  void requireReadAccess() {
    if (readDenied != null) {
      throw readDenied;
    }
  }

  /** Returns the scan to fetch for. A Fetch request can name a partition only once. */
  Optional<Scan> nextScan() {
    return failure != null
        ? Optional.empty()
        : scans.values().stream()
            .filter(scan -> scan.isPending() && !passive.contains(scan))
            .min(PRIORITY);
  }

  int minFetchBytes() {
    return minFetchBytes;
  }

  /** Extrapolates the size of a number of offsets from the batches fetched so far. */
  double estimateBytes(long offsets) {
    return (double) offsets * (double) sampledBytes / (double) Math.max(1, sampledOffsets);
  }

  /**
   * Passes fetched records to every scan that can use them. Returns false if the leader sent none
   * at all.
   */
  boolean received(Scan scan, FetchedBatches fetched) {
    Chunk batches = new Chunk(fetched);
    if (batches.offsetCount() == 0 && fetched.batchBytesHint() == 0) {
      stalled(scan);
      return false;
    }
    stalledSinceNanos = null;
    if (batches.offsetCount() == 0) {
      // Only the first partition of a response gets a batch that exceeds its limit, or one from
      // remote storage. This one either fits the new limit or comes first in a later round.
      minFetchBytes =
          (int)
              Math.min(
                  Math.max(minFetchBytes, fetched.batchBytesHint() * 9L / 8),
                  RemoteReads.MAX_ROUND_BYTES);
      return true;
    }
    if (scan.isFree() && ++probes > MAX_PROBES) {
      throw tooMany(MAX_PROBES + " separate fetches");
    }
    sampledBytes += batches.sizeBytes();
    sampledOffsets += batches.offsetCount();
    chunk = batches;
    scans.values().forEach(this::feed);
    return true;
  }

  private void stalled(Scan scan) {
    if (stalledSinceNanos == null) {
      stalledSinceNanos = System.nanoTime();
    } else if (System.nanoTime() - stalledSinceNanos
        > brokers.limits().requestTimeout().toNanos()) {
      throw WhenceException.of(
          ErrorReason.LEADER_UNAVAILABLE,
          "the leader keeps returning no records at offset "
              + scan.position()
              + "; check this client's quota and remote storage");
    }
  }

  /** Fails every read that still needs the leader. */
  void fail(WhenceException cause) {
    if (failure == null) {
      failure = error(cause.reason(), "cannot be read from its leader: " + cause.getMessage());
    }
  }

  private static WhenceException tooMany(String requests) {
    return WhenceException.of(
        ErrorReason.LIMIT_EXCEEDED,
        "lookups outside the index need more than "
            + requests
            + " for one partition; split the request");
  }

  WhenceException error(ErrorReason reason, String problem, Object... facts) {
    TopicPartition name = target.partition();
    return WhenceException.of(
        reason,
        "partition " + name.partition() + " of topic '" + name.topic() + "' " + problem,
        Stream.concat(
                Stream.of("topic", name.topic(), "partition", name.partition()),
                Arrays.stream(facts))
            .toArray());
  }
}
