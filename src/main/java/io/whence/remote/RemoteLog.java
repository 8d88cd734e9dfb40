package io.whence.remote;

import io.whence.model.ErrorReason;
import io.whence.model.LogBounds;
import io.whence.model.LogStartSample;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the data that one client request has read from a partition's leader: ListOffsets results
 * and <i>scans</i> (sequential reads of an offset range). Not thread-safe.
 *
 * <p>If a method needs data that has not been read yet, it queues a broker request for the next
 * <i>round</i> (a set of broker requests that are sent together) and throws {@link
 * ResponsePending}. The log start and end offsets do not change once they are known, so all lookups
 * of the client request see the same offset range.
 */
public final class RemoteLog {
  /**
   * The maximum number of timestamps to look up per partition. Each needs its own ListOffsets
   * request, which delays other requests.
   */
  static final int MAX_TIMESTAMPS = 256;

  /** The additional timestamps whose offsets only prioritize scans. */
  private static final int MAX_HINTS = 32;

  /** The heap of a pending ListOffsets entry. The log's own reservation covers two. */
  private static final int LIST_OFFSET_BYTES = 400;

  /** The heap of a scan, beyond those that the log's own reservation covers. */
  private static final int SCAN_BYTES = 600;

  private static final int COVERED_SCANS = 3;

  /**
   * The maximum number of probes per partition. A probe is a small fetch that locates one record.
   */
  static final int MAX_PROBES = 1024;

  /** The error metadata key whose value is the topic ACL that a denied fetch requires. */
  static final String MISSING_ACL = "missing_acl";

  /** Large enough for one batch of the Java producer's default size. */
  private static final int FIRST_FETCH_BYTES = 20 << 10;

  /** Large enough that the fetches of a probe cover a sample of small records. */
  private static final int SAMPLE_FETCH_BYTES = 256 << 10;

  private static final Comparator<Scan> PRIORITY =
      Comparator.comparing((Scan scan) -> !scan.isExemptFromBudget())
          .thenComparing(Scan::priority)
          .thenComparingLong(Scan::position);

  private final RemoteReads request;
  private final Brokers brokers;
  private final Brokers.Target target;
  private final Map<Long, Brokers.ListedOffset> listedOffsets = new HashMap<>();
  private final Set<Long> pendingTimestamps = new LinkedHashSet<>();
  private final Set<Long> hintTimestamps = new HashSet<>();

  /** The timestamps to look up together with the log start offset. */
  private final List<Long> expectedTimestamps = new ArrayList<>(0);

  private final Map<Scan.Spec, Scan> scans = new LinkedHashMap<>();

  /**
   * Scans that no lookup has requested yet. They consume batches that were fetched for other scans,
   * but never cause a fetch.
   */
  private final Set<Scan> passiveScans = new HashSet<>();

  private @Nullable LogBounds bounds;
  private @Nullable WhenceException failure;

  /**
   * Set if the client lacks the Read ACL. Only scans fail then, because ListOffsets needs only the
   * Describe ACL.
   */
  private @Nullable WhenceException readDeniedError;

  /**
   * The most recently fetched batches. They are kept until their round is released, because a
   * lookup often continues where its last scan ended.
   */
  private final List<Chunk> chunks = new ArrayList<>(0);

  private long lastProbeOffsets;
  private int lastProbeBytes;

  /** Whether the leader has answered a ListOffsets request by timestamp since the last fetch. */
  private boolean searchedByTime;

  private int minFetchBytes = FIRST_FETCH_BYTES;
  private int probeCount;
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

  /** See {@link RemoteReads#timedOutUnderLoad}. */
  boolean timedOutUnderLoad() {
    return request.timedOutUnderLoad();
  }

  /** Returns the offset range that this request may read from the leader. */
  LogBounds bounds() {
    if (bounds == null) {
      var unused = listOffset(Brokers.LATEST);
      throw pendingOrFailure(() -> bounds != null);
    }
    return bounds;
  }

  Brokers.ListedOffset listOffset(long timestampMs) {
    Brokers.ListedOffset result = listedOffsets.get(timestampMs);
    if (result != null) {
      return result;
    }
    if (!pendingTimestamps.contains(timestampMs)
        && listedOffsets.size() + pendingTimestamps.size()
            >= MAX_TIMESTAMPS + hintTimestamps.size()) {
      throw limitExceeded(MAX_TIMESTAMPS + " ListOffsets requests");
    }
    queue(timestampMs);
    throw pendingOrFailure(() -> listedOffsets.containsKey(timestampMs));
  }

  private void queue(long timestampMs) {
    if (!pendingTimestamps.contains(timestampMs)) {
      if (pendingTimestamps.size() > 1) {
        request.memory().reserve(LIST_OFFSET_BYTES);
      }
      pendingTimestamps.add(timestampMs);
    }
  }

  /** Requests a timestamp early, so that a later {@link #listOffset} needs no round of its own. */
  void expect(long timestampMs) {
    if (timestampMs <= 0 || listedOffsets.containsKey(timestampMs)) {
      return;
    }
    if (bounds == null) {
      if (expectedTimestamps.size() < 2) {
        expectedTimestamps.add(timestampMs);
      }
    } else if (bounds.logStartOffset() < bounds.endOffset()
        && listedOffsets.size() + pendingTimestamps.size() < MAX_TIMESTAMPS) {
      queue(timestampMs);
    }
  }

  /** Returns the offset of a time, or 0 if the request has used all of its hints. */
  long offsetHint(long timestampMs) {
    if (hintTimestamps.size() < MAX_HINTS) {
      hintTimestamps.add(timestampMs);
    }
    long offset = hintTimestamps.contains(timestampMs) ? listOffset(timestampMs).offset() : 0;
    return offset < 0 ? bounds().endOffset() : offset;
  }

  /** Returns a scan once it has completed or stopped. The range is clamped to the bounds. */
  Scan scan(Scan.Purpose purpose, long from, long to, TimeFilter filter) {
    return scan(purpose, from, to, filter, Scan.Horizon.NONE);
  }

  /**
   * Returns a scan once it has completed or stopped. The scan stops early at the first record whose
   * timestamp exceeds the maximum timestamp in {@code horizon}.
   */
  Scan scan(Scan.Purpose purpose, long from, long to, TimeFilter filter, Scan.Horizon horizon) {
    Scan scan = scans.computeIfAbsent(spec(purpose, from, to, filter, horizon), this::startScan);
    passiveScans.remove(scan);
    passFetchedRecordsTo(scan);
    if (readDeniedError != null && !scan.isComplete()) {
      scan.stop(readDeniedError.getMessage());
      throw readDeniedError;
    }
    if (failure != null && failure.reason().isRetriable() && !scan.isProbe()) {
      scan.stop(failure.getMessage());
    }
    if (scan.isPending()) {
      throw pendingOrFailure(() -> !scan.isPending());
    }
    return scan;
  }

  /** Scans the offsets of a {@link LogStartSample}, as far as it can without using the budget. */
  Scan scanLogStart() {
    long start = bounds().logStartOffset();
    minFetchBytes = Math.max(minFetchBytes, SAMPLE_FETCH_BYTES);
    return probeWithoutBudget(
        Scan.Purpose.PROBE, start, start + LogStartSample.OFFSETS, TimeFilter.ANY);
  }

  /** Returns a probe once it has completed or used the fetches that are exempt from the budget. */
  Scan probeWithoutBudget(Scan.Purpose purpose, long from, long to, TimeFilter filter) {
    // The horizon stops nothing, but distinguishes this scan from a probe of the same offsets.
    Scan.Horizon horizon = new Scan.Horizon(Long.MAX_VALUE, to);
    scans.computeIfAbsent(spec(purpose, from, to, filter, horizon), this::startScan).forbidBudget();
    return scan(purpose, from, to, filter, horizon);
  }

  /**
   * Registers a scan that counts records, before the lookup requests it. The lookup will probably
   * need the count later, and registering early lets the scan reuse the batches that are fetched
   * for probes.
   */
  void registerPassiveCountScan(long from, long to, TimeFilter filter) {
    Scan.Spec spec = spec(Scan.Purpose.COUNT, from, to, filter, Scan.Horizon.NONE);
    if (!scans.containsKey(spec)) {
      Scan scan = startScan(spec);
      scans.put(spec, scan);
      passiveScans.add(scan);
      passFetchedRecordsTo(scan);
    }
  }

  /**
   * Starts a bounded search for late records without waiting for it, so that it reuses the last
   * fetch and can run before the counts.
   *
   * @param skewEnd the offset up to which ordinary clock skew can place matches
   */
  void startLateSearch(long from, long skewEnd, TimeFilter filter, Scan.Horizon horizon) {
    if (limits().allowBounded()) {
      Scan.Spec spec = spec(Scan.Purpose.SEARCH, from, Long.MAX_VALUE, filter, horizon);
      passFetchedRecordsTo(scans.computeIfAbsent(spec, s -> startScan(s).prioritizeUpTo(skewEnd)));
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

  private Scan startScan(Scan.Spec spec) {
    if (scans.size() >= COVERED_SCANS) {
      request.memory().reserve(SCAN_BYTES);
    }
    ResumeTokens resumeTokens = limits().resumed();
    return resumeTokens == null
        ? new Scan(spec, spec.from(), new RecordSummary())
        : resumeTokens.start(target, spec);
  }

  private RuntimeException pendingOrFailure(BooleanSupplier ready) {
    return failure != null
        ? failure
        : new ResponsePending(() -> failure != null || ready.getAsBoolean());
  }

  private void passFetchedRecordsTo(Scan scan) {
    chunks.forEach(chunk -> pass(chunk, scan));
  }

  private void pass(Chunk chunk, Scan scan) {
    if (failure == null) {
      chunk.passRecordsTo(scan, request.cursor(), request.cancellation());
    }
  }

  /**
   * Adds this partition's pending ListOffsets requests to a new round. If the log end offset is
   * known but the log start offset is not, this method also adds a request for the log start
   * offset.
   */
  void planLookups(Round round) {
    if (failure != null) {
      return;
    }
    Brokers.ListedOffset end = listedOffsets.get(Brokers.LATEST);
    // A search that ran before the log end was read could miss a record below that end.
    if (end != null && end.offset() > 0) {
      pendingTimestamps.addAll(expectedTimestamps);
      expectedTimestamps.clear();
    }
    for (long timestampMs : pendingTimestamps) {
      round.listOffset(
          this,
          timestampMs,
          result -> {
            pendingTimestamps.remove(timestampMs);
            listedOffsets.put(timestampMs, result);
            searchedByTime |= timestampMs >= 0;
          });
    }

    if (bounds != null || end == null) {
      return;
    }
    if (readDeniedError == null) {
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

  void dropFetchedBatches() {
    chunks.clear();
  }

  private void setBounds(long start, long end) {
    bounds = new LogBounds(start, Math.max(start, end));
  }

  private void boundsFetchFailed(WhenceException cause) {
    if (cause.reason() == ErrorReason.NOT_AUTHORIZED) {
      readDeniedError =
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

  /**
   * Returns whether Kafka has denied a fetch. The result is valid once the log bounds are known.
   */
  boolean lacksReadAcl() {
    return readDeniedError != null;
  }

  /**
   * Returns a copy of the timestamps of the records around an offset, or empty if the last fetch
   * did not include that offset.
   */
  Optional<TimestampBlock> copyFetchedTimestamps(long offset) {
    return chunks.stream()
        .filter(chunk -> chunk.covers(offset))
        .findFirst()
        .map(
            chunk ->
                TimestampBlock.of(
                    chunk, offset, bounds().endOffset(), request.cursor(), request.cancellation()));
  }

  void requireReadAccess() {
    if (readDeniedError != null) {
      throw readDeniedError;
    }
  }

  /** Returns the pending scan with the highest priority. */
  Optional<Scan> nextScan() {
    return failure != null
        ? Optional.empty()
        : scans.values().stream()
            .filter(scan -> scan.isPending() && !passiveScans.contains(scan))
            .min(PRIORITY);
  }

  /**
   * Returns the probes that can share a round with {@link #nextScan}. It omits those that the fetch
   * of an earlier probe will probably cover, so it is empty until a fetch has shown how far one
   * reaches.
   */
  List<Scan> furtherProbes() {
    if (failure != null || lastProbeOffsets == 0) {
      return List.of();
    }
    List<Scan> probes = new ArrayList<>();
    for (Scan probe :
        scans.values().stream()
            .filter(scan -> scan.isPending() && scan.isExemptFromBudget())
            .sorted(PRIORITY)
            .toList()) {
      if (probes.isEmpty()
          || Math.abs(probe.position() - probes.get(probes.size() - 1).position())
              >= lastProbeOffsets) {
        probes.add(probe);
      }
    }
    return probes.subList(Math.min(1, probes.size()), probes.size());
  }

  /** Returns the likely size of a probe's response, which has a whole batch whatever its limit. */
  int probeBytes() {
    return Math.max(minFetchBytes, lastProbeBytes);
  }

  int minFetchBytes() {
    return minFetchBytes;
  }

  /**
   * Returns a fetch limit that wastes little. A broker fills a limit even with part of a batch, but
   * if no batch fits, it returns exactly one batch, for the first partition of the request only.
   */
  int frugalFetchBytes() {
    return minFetchBytes > SAMPLE_FETCH_BYTES ? FIRST_FETCH_BYTES : minFetchBytes;
  }

  /**
   * Estimates the bytes needed to fetch the given number of offsets, based on the batches fetched
   * so far.
   */
  double estimateBytes(long offsetCount) {
    return (double) offsetCount * (double) sampledBytes / (double) Math.max(1, sampledOffsets);
  }

  /**
   * Passes fetched records to every scan that can use them. Returns false if the whole Fetch
   * response was empty, for this partition and for all others.
   */
  boolean processFetchResponse(Scan scan, FetchedBatches fetched) {
    requireUnchangedLogStart(fetched);
    Chunk batches = new Chunk(fetched);
    if (batches.offsetCount() == 0 && fetched.batchBytesHint() == 0) {
      recordEmptyResponse(scan);
      return false;
    }
    stalledSinceNanos = null;
    if (batches.offsetCount() == 0) {
      // Kafka returns a batch that exceeds the partition's fetch limit, or a batch from remote
      // storage, only for the first partition of a response. Raise the limit and retry. In a later
      // round, the batch either fits or this partition comes first.
      minFetchBytes =
          (int)
              Math.min(
                  Math.max(minFetchBytes, fetched.batchBytesHint() * 9L / 8),
                  RemoteReads.MAX_ROUND_BYTES);
      return true;
    }
    if (scan.isExemptFromBudget() && ++probeCount > MAX_PROBES) {
      throw limitExceeded(MAX_PROBES + " separate fetches");
    }
    sampledBytes += batches.sizeBytes();
    sampledOffsets += batches.offsetCount();
    if (scan.isExemptFromBudget()) {
      lastProbeOffsets = batches.offsetCount();
      lastProbeBytes = batches.sizeBytes();
    }
    chunks.add(batches);
    scans.values().forEach(each -> pass(batches, each));
    return true;
  }

  /**
   * Fails if the log start offset has advanced since a ListOffsets request by timestamp.
   * ListOffsets skips deleted records, so if records were deleted after the log bounds were read,
   * the returned offset may not be the first match within those bounds.
   */
  private void requireUnchangedLogStart(FetchedBatches fetched) {
    if (searchedByTime && fetched.logStartOffset() > bounds().logStartOffset()) {
      throw WhenceException.of(
          ErrorReason.LEADER_UNAVAILABLE, "records were deleted during the lookup; retry");
    }
    searchedByTime = false;
  }

  private void recordEmptyResponse(Scan scan) {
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

  private static WhenceException limitExceeded(String requests) {
    return WhenceException.of(
        ErrorReason.LIMIT_EXCEEDED,
        "lookups outside the index need more than "
            + requests
            + " for one partition; split the request");
  }

  WhenceException error(ErrorReason reason, String problem, Object... metadataPairs) {
    TopicPartition name = target.partition();
    return WhenceException.of(
        reason,
        "partition " + name.partition() + " of topic '" + name.topic() + "' " + problem,
        Stream.concat(
                Stream.of("topic", name.topic(), "partition", name.partition()),
                Arrays.stream(metadataPairs))
            .toArray());
  }
}
