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
 * Summarizes the unread records of one partition on its leader, continuing from the summaries that
 * earlier requests stored in the {@link UnreadCache}. A cached record is still in the log if:
 *
 * <ul>
 *   <li>the topic ID is the same, which the cache key ensures;
 *   <li>it is not below the log start, which holds because lookups never start below it;
 *   <li>the leader epoch is the same, because only an election can truncate visible records;
 *   <li>the topic is not compacted, or ListOffsets still finds the record by its timestamp.
 * </ul>
 *
 * <p>If the brokers report no topic ID or leader epoch, ListOffsets must always confirm the record.
 * Methods throw {@link ResponsePending} if they need a broker response. Not thread-safe.
 */
public final class UnreadSearch {
  private final RemoteSearch search;
  private final RemoteLog log;

  /**
   * The cached summary at each offset when this request first read it. A lookup that resumes after
   * a broker response must repeat the same scans, even if the cache has changed meanwhile.
   */
  private final Map<Long, UnreadPrefix> initialSummaries = new HashMap<>();

  public UnreadSearch(RemoteSearch search) {
    this.search = search;
    this.log = search.log();
  }

  /**
   * Summarizes the records from an offset to the end of the remote log. The record count is omitted
   * if it would exceed the scan budget.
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
            : initialSummaries.computeIfAbsent(from, key -> start(from, cache).below(end));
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
      if (cache != null && !cache.mayCompact() && detectsReplacedRecords()) {
        cacheFetchedBlock(prefix.endOffset() - 1, cache.cache().blocks());
      }
    }
    // Even without a budget, the fetch of the first record may have reached the log end.
    if (prefix.endOffset() < end && (needsFirstRecord || search.mayScan())) {
      prefix = prefix.with(log.scan(Scan.Purpose.COUNT, prefix.endOffset(), end, TimeFilter.ANY));
      store(from, prefix, cache);
    }
    return prefix.endOffset() < end
        ? new UnreadRecords(UnreadRecords.UNCOUNTED, prefix.first(), -1)
        : new UnreadRecords(
            prefix.recordCount(), prefix.first(), Math.max(-1, prefix.maxTimestampMs()));
  }

  /** Builds the longest summary that the cached entry and the timestamp blocks provide. */
  private UnreadPrefix start(long from, UnreadCache.View view) {
    UnreadPrefix cached = cached(from, view);
    TimestampBlocks blocks = view.cache().blocks();
    var blockLog = new TimestampBlocks.Log(log.target(), leaderEpoch());
    if (view.mayCompact()) {
      blocks.remove(blockLog);
      return cached;
    }
    UnreadPrefix prefix = cached;
    while (prefix.endOffset() < log.bounds().endOffset()) {
      TimestampBlock block = blocks.find(blockLog, prefix.endOffset());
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
    var blockLog = new TimestampBlocks.Log(log.target(), leaderEpoch());
    if (blocks.find(blockLog, offset) == null) {
      try {
        log.copyFetched(offset).ifPresent(block -> blocks.add(blockLog, block));
      } catch (WhenceException e) {
        // A corrupt batch nearby must fail only the lookups that need its records.
        if (e.reason() != ErrorReason.DAMAGED_LOG) {
          throw e;
        }
      }
    }
  }

  /** Returns the part of the cached summary that is still valid. */
  private UnreadPrefix cached(long from, UnreadCache.View view) {
    int leaderEpoch = leaderEpoch();
    Optional<UnreadCache.Entry> entry =
        view.cache().get(log.target(), from).filter(found -> found.leaderEpoch() == leaderEpoch);
    if (entry.isEmpty()) {
      return UnreadPrefix.empty(from);
    }
    UnreadPrefix prefix = entry.get().prefix();
    RecordStamp first = prefix.first();
    if (!detectsReplacedRecords()) {
      return first != null && !search.mayScan() && isFoundByListOffsets(first)
          ? UnreadPrefix.of(first)
          : UnreadPrefix.empty(from);
    }
    // Compaction never adds a record to an empty range.
    if (first == null || !(view.mayCompact() || entry.get().mayCompact())) {
      return prefix;
    }
    // A request that counts the records fetches the first batch anyway.
    if (search.mayScan() || !view.mayCompact() || !isFoundByListOffsets(first)) {
      return UnreadPrefix.empty(from);
    }
    UnreadPrefix confirmed = UnreadPrefix.of(first);
    // Record the current cleanup policy, in case compaction was enabled after the fetch.
    store(from, confirmed, view);
    return confirmed;
  }

  /**
   * Returns whether the brokers report a topic ID and a leader epoch, which are needed to detect a
   * recreated topic and a truncated log.
   */
  private boolean detectsReplacedRecords() {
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
      Brokers.Listed listed = log.listOffset(record.timestampMs());
      return listed.offset() == record.offset() && listed.timestampMs() == record.timestampMs();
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
