package io.whence.service.routing;

import io.whence.log.LogSnapshot;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.OffsetResolution;
import io.whence.model.Position;
import io.whence.model.RecordStamp;
import io.whence.model.RecordTimes;
import io.whence.model.Resolution;
import io.whence.model.TimeBuckets;
import io.whence.model.TimeWindow;
import io.whence.model.UnreadRecords;
import io.whence.model.WindowResolution;
import io.whence.remote.Bounded;
import io.whence.resolve.Histogram;
import io.whence.resolve.LogView;
import io.whence.resolve.PartitionResolver;
import io.whence.v1.peer.LogSearch;
import io.whence.v1.peer.LogSearch.Kind;
import io.whence.v1.peer.SearchResult;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * A {@link LogView} that forwards each lookup to another Whence node, which searches its own
 * snapshot of the log. Reading a search result or the log bounds throws until the other node has
 * responded (see {@link PeerLog}). Each method therefore requests its search before it reads the
 * bounds, so that both arrive in the same response.
 *
 * @param requestIndex a callback that requests indexing of the topic from the given timestamp
 *     onwards
 */
record PeerView(PeerLog log, IsolationLevel isolation, LongConsumer requestIndex)
    implements LogView {
  @Override
  public Optional<LogSnapshot> snapshot() {
    return Optional.empty();
  }

  @Override
  public long remoteStalenessMs() {
    return log.snapshot().getStalenessMs();
  }

  @Override
  public long untimedCount() {
    return log.snapshot().getUntimedCount();
  }

  @Override
  public LogBounds bounds() {
    var bounds =
        isolation == IsolationLevel.READ_COMMITTED
            ? log.snapshot().getCommitted()
            : log.snapshot().getUncommitted();
    return new LogBounds(bounds.getLogStartOffset(), bounds.getEndOffset());
  }

  @Override
  public Bounded<Resolution> resolve(Position position) {
    SearchResult result =
        log.result(
            search(Kind.KIND_POSITION, 0, 0).setPosition(PeerProtos.position(position)).build());
    return new Bounded<>(SearchResults.position(result, bounds()), null);
  }

  @Override
  public Bounded<WindowResolution> resolveWindow(PartitionResolver resolver, TimeWindow window) {
    SearchResult result = run(Kind.KIND_WINDOW, window.fromMs(), window.toMs());
    return new Bounded<>(SearchResults.window(result, bounds()), null);
  }

  @Override
  public void prepareRecordCheck(TimeWindow window) {
    log.queue(search(Kind.KIND_WINDOW, window.fromMs(), window.toMs()).build());
  }

  @Override
  public boolean mayHaveRecordIn(TimeWindow window, long fromOffset) {
    return run(Kind.KIND_WINDOW, window.fromMs(), window.toMs()).getRange().getEndOffset()
        > fromOffset;
  }

  @Override
  public OffsetResolution resolveOffset(PartitionResolver resolver, long offset) {
    return SearchResults.offset(run(Kind.KIND_OFFSET, offset, 0), bounds());
  }

  @Override
  public Histogram histogram(TimeBuckets buckets) {
    SearchResult result =
        log.result(
            search(Kind.KIND_HISTOGRAM, buckets.fromMs(), buckets.toMs())
                .setBucketMs(buckets.widthMs())
                .build());
    if (result.getUnindexedBuckets() > 0) {
      requestIndex.accept(buckets.fromMs());
    }
    return SearchResults.histogram(result, bounds());
  }

  @Override
  public Optional<RecordStamp> recordAt(long offset) {
    return Optional.ofNullable(SearchResults.firstRecord(run(Kind.KIND_OFFSET, offset, 0)));
  }

  @Override
  public OptionalLong countRecords(long from, long to) {
    return OptionalLong.of(from >= to ? 0 : run(Kind.KIND_COUNT, from, to).getRecordCount());
  }

  @Override
  public RecordTimes summarizeTimestamps(long from, long to) {
    return SearchResults.times(run(Kind.KIND_TIMES, from, to));
  }

  @Override
  public UnreadRecords summarizeUnread(long from) {
    return SearchResults.unread(run(Kind.KIND_UNREAD, from, 0));
  }

  @Override
  public OptionalLong epochEndOffset(int leaderEpoch) {
    SearchResult result = run(Kind.KIND_EPOCH_END, leaderEpoch, 0);
    return result.hasOffset() ? OptionalLong.of(result.getOffset()) : OptionalLong.empty();
  }

  private SearchResult run(Kind kind, long from, long to) {
    return log.result(search(kind, from, to).build());
  }

  private LogSearch.Builder search(Kind kind, long from, long to) {
    return LogSearch.newBuilder()
        .setKind(kind)
        .setReadCommitted(isolation == IsolationLevel.READ_COMMITTED)
        .setFrom(from)
        .setTo(to);
  }
}
