package io.whence.remote;

import io.whence.model.ErrorReason;
import io.whence.model.RecordStamp;
import io.whence.model.UnreadRecords;
import io.whence.model.WhenceException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Summarizes the records of one partition that a consumer group has not read yet, by fetching them
 * from the leader. It continues from the summaries that earlier requests stored in the {@link
 * UnreadCache}. A cached record is known to be still in the log if all of the following are true:
 *
 * <ul>
 *   <li>the topic ID is the same, which the cache key ensures;
 *   <li>the record is not below the log start offset, which is always true because lookups never
 *       start below that offset;
 *   <li>the leader epoch is the same, because only a leader election can truncate records that
 *       consumers can read;
 *   <li>the topic is not compacted, or ListOffsets still finds the record by its timestamp.
 * </ul>
 *
 * <p>If the brokers report no topic ID or leader epoch, a cached record is always verified with
 * ListOffsets. Methods throw {@link ResponsePending} if they need a broker response. Not
 * thread-safe.
 */
public final class UnreadSearch {
  private final RemoteSearch search;
  private final RemoteLog log;

  /**
   * For each start offset, the summary that this request first read from the cache. A lookup that
   * resumes after a broker response must repeat the same scans, even if the cache has changed
   * meanwhile.
   */
  private final Map<Long, UnreadPrefix> initialSummaries = new HashMap<>();

  public UnreadSearch(RemoteSearch search) {
    this.search = search;
    this.log = search.log();
  }

  /**
   * Summarizes the records from an offset to the end of the remote log. The record count is omitted
   * if counting would exceed the scan budget, the number of bytes that the request may fetch.
   *
   * @throws WhenceException if fetching the first record would exceed the budget
   */
  public UnreadRecords unread(long offset, UnreadCache.@Nullable View cache) {
    long from = Math.max(offset, log.bounds().logStartOffset());
    long end = log.bounds().endOffset();
    if (from >= end) {
      return UnreadRecords.NONE;
    }
    log.requireReadAccess();
    UnreadPrefix prefix =
        cache == null
            ? UnreadPrefix.empty(from)
            : initialSummaries.computeIfAbsent(
                from, key -> initialSummary(from, cache).truncatedTo(end));
    boolean needsFirstRecord = prefix.first() == null;
    if (needsFirstRecord && prefix.endOffset() < end) {
      Scan scan = log.scan(Scan.Purpose.FIRST, prefix.endOffset(), end, TimeFilter.ANY);
      prefix =
          scan.summary()
              .firstMatch()
              .map(UnreadPrefix::of)
              .orElse(UnreadPrefix.empty(scan.position()));
      store(from, prefix, cache);
      var unused = search.requireComplete(scan);
      if (cache != null && !cache.mayCompact() && canDetectReplacedRecords()) {
        cacheFetchedBlock(prefix.endOffset() - 1, cache.cache().blocks());
      }
    }
    // Try to count even if the scan budget is zero, because the fetch that returned the first
    // record may already contain all records up to the log end.
    if (prefix.endOffset() < end && (needsFirstRecord || search.allowsOptionalScans())) {
      prefix =
          prefix.extendedBy(log.scan(Scan.Purpose.COUNT, prefix.endOffset(), end, TimeFilter.ANY));
      store(from, prefix, cache);
    }
    return prefix.endOffset() < end
        ? new UnreadRecords(UnreadRecords.UNCOUNTED, prefix.first(), -1)
        : new UnreadRecords(
            prefix.recordCount(), prefix.first(), Math.max(-1, prefix.maxTimestampMs()));
  }

  /**
   * Returns the cached summary that starts at {@code from}, extended as far as possible with the
   * record timestamps in the {@link TimestampBlocks} cache.
   */
  private UnreadPrefix initialSummary(long from, UnreadCache.View view) {
    UnreadPrefix cached = validCachedSummary(from, view);
    TimestampBlocks blocks = view.cache().blocks();
    var logKey = new TimestampBlocks.LogEpochKey(log.target(), leaderEpoch());
    if (view.mayCompact()) {
      blocks.remove(logKey);
      return cached;
    }
    UnreadPrefix prefix = cached;
    while (prefix.endOffset() < log.bounds().endOffset()) {
      TimestampBlock block = blocks.find(logKey, prefix.endOffset());
      if (block == null) {
        break;
      }
      prefix = block.appendTo(prefix);
    }
    if (prefix.endOffset() > cached.endOffset()) {
      store(from, prefix, view);
    }
    return prefix;
  }

  private void cacheFetchedBlock(long offset, TimestampBlocks blocks) {
    var logKey = new TimestampBlocks.LogEpochKey(log.target(), leaderEpoch());
    if (blocks.find(logKey, offset) == null) {
      try {
        log.copyFetchedTimestamps(offset).ifPresent(block -> blocks.add(logKey, block));
      } catch (WhenceException e) {
        // A corrupt batch nearby must fail only the lookups that need its records.
        if (e.reason() != ErrorReason.DAMAGED_LOG) {
          throw e;
        }
      }
    }
  }

  /** Returns the part of the cached summary that is still valid. */
  private UnreadPrefix validCachedSummary(long from, UnreadCache.View view) {
    int leaderEpoch = leaderEpoch();
    Optional<UnreadCache.Entry> entry =
        view.cache().get(log.target(), from).filter(found -> found.leaderEpoch() == leaderEpoch);
    if (entry.isEmpty()) {
      return UnreadPrefix.empty(from);
    }
    UnreadPrefix prefix = entry.get().prefix();
    RecordStamp first = prefix.first();
    if (!canDetectReplacedRecords()) {
      return first != null && !search.allowsOptionalScans() && isFoundByListOffsets(first)
          ? UnreadPrefix.of(first)
          : UnreadPrefix.empty(from);
    }
    // The summary is still valid if the topic is not compacted. An empty summary is always valid,
    // because compaction only removes records.
    if (first == null || !(view.mayCompact() || entry.get().mayCompact())) {
      return prefix;
    }
    // Compaction may have removed records, so at most the first record can be reused. A request
    // that counts the records does not reuse it, because it has to fetch the first batch anyway.
    if (search.allowsOptionalScans() || !view.mayCompact() || !isFoundByListOffsets(first)) {
      return UnreadPrefix.empty(from);
    }
    UnreadPrefix verified = UnreadPrefix.of(first);
    // Record the current cleanup policy, in case compaction was enabled after the fetch.
    store(from, verified, view);
    return verified;
  }

  /**
   * Returns whether the brokers report a topic ID and a leader epoch, which are needed to detect a
   * recreated topic and a truncated log.
   */
  private boolean canDetectReplacedRecords() {
    return !log.target().topicId().isPlaceholder() && leaderEpoch() >= 0;
  }

  /**
   * Returns whether ListOffsets finds the record by its timestamp. Returns false if an earlier
   * record has the same or a later timestamp.
   */
  private boolean isFoundByListOffsets(RecordStamp record) {
    if (!record.hasTimestamp()) {
      return false;
    }
    try {
      Brokers.ListedOffset result = log.listOffset(record.timestampMs());
      return result.offset() == record.offset() && result.timestampMs() == record.timestampMs();
    } catch (WhenceException e) {
      if (e.reason() != ErrorReason.LIMIT_EXCEEDED) {
        throw e;
      }
      return false;
    }
  }

  private void store(long from, UnreadPrefix prefix, UnreadCache.@Nullable View view) {
    if (view != null && prefix.endOffset() > from) {
      view.cache()
          .put(log.target(), from, new UnreadCache.Entry(prefix, leaderEpoch(), view.mayCompact()));
    }
  }

  private int leaderEpoch() {
    return log.listOffset(Brokers.LATEST).leaderEpoch();
  }
}
