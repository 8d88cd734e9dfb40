package io.whence.log.index;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentFile;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.RecoveredFailures;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineLayout;
import io.whence.timeline.UnreadablePageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;

/**
 * One {@link TimelineFile} of a sealed segment, from which a timeline is loaded or searched page by
 * page. While the file is unusable, lookups read the log, and a background task rebuilds the file.
 * Thread-safe: the state changes under this object's monitor, and is read without it.
 */
public final class StoredTimeline {

  private static final int ESTIMATED_RECORD_BYTES = 2;

  private static final int ESTIMATED_OVERHEAD_BYTES = 1024;

  private final IndexFiles segment;

  /** The segment's summary, with the statistics of this timeline's records. */
  private final SegmentIndex summary;

  /** Null if the timeline has all data records. */
  private final @Nullable CommittedScope scope;

  private volatile Status status;

  /** The state of the file. */
  public enum State {
    READABLE,
    /** An earlier release wrote it. */
    OUTDATED,
    /** It is missing or corrupt. */
    MISSING,
    /** It cannot be rebuilt, because the log is corrupt too. */
    UNBUILDABLE,
    /** The segment was deleted or closed, so the file's name may belong to another segment. */
    CLOSED
  }

  /** {@code pages} is set only in the state {@code READABLE}. */
  private record Status(State state, @Nullable PageFile pages) {}

  StoredTimeline(
      IndexFiles segment,
      SegmentIndex summary,
      @Nullable CommittedScope scope,
      Optional<TimelineFile.Summary> stored) {
    this.segment = segment;
    this.summary = summary;
    this.scope = scope;
    this.status = stored.map(this::statusOf).orElse(new Status(State.MISSING, null));
  }

  private Status statusOf(TimelineFile.Summary stored) {
    return stored
        .layout()
        .map(layout -> new Status(State.READABLE, new PageFile(this, layout)))
        .orElse(new Status(State.OUTDATED, null));
  }

  public State state() {
    return status.state;
  }

  public boolean needsRebuild() {
    State state = state();
    return state == State.OUTDATED || state == State.MISSING;
  }

  /** Returns the statistics of the timeline's records. */
  public TimestampHealth timestamps() {
    return summary.timestamps();
  }

  @Nullable CommittedScope scope() {
    return scope;
  }

  /** Returns whether this is a segment's second timeline, for READ_COMMITTED lookups. */
  public boolean isCommitted() {
    return scope != null;
  }

  /** Returns the memory that the loaded timeline needs, or an estimate. */
  public long memoryBytes() {
    PageFile pages = status.pages;
    return pages == null ? estimateBytes(timestamps()) : pages.layout().memoryBytes();
  }

  /** Estimates the memory of a timeline that has no usable file. */
  public static long estimateBytes(TimestampHealth records) {
    return ESTIMATED_OVERHEAD_BYTES + ESTIMATED_RECORD_BYTES * records.recordCount();
  }

  /** Returns the file's pages, or null unless it is readable. */
  public @Nullable PageFile pages() {
    return status.pages;
  }

  /** Loads the whole timeline. Returns empty if the file is, or turns out to be, unusable. */
  public Optional<SegmentTimeline> load() {
    PageFile pages = status.pages;
    if (pages == null) {
      return Optional.empty();
    }
    TimelineLayout layout = pages.layout();
    try {
      return Optional.of(verified(file().load(layout)));
    } catch (UnreadablePageException e) {
      pages.onUnreadable(e);
      return Optional.empty();
    }
  }

  SegmentTimeline verified(SegmentTimeline timeline) {
    return TimelineFile.verified(timeline, summary, startOffset());
  }

  private long startOffset() {
    return scope == null ? summary.baseOffset() : scope.startOffset();
  }

  private TimelineFile file() {
    return segment.timelineFile(scope);
  }

  SegmentFile open() {
    return segment.log().sibling(file().path());
  }

  /** Has the file rebuilt, unless that has happened since {@code pages} was current. */
  synchronized void onCorrupt(PageFile pages) {
    if (status.pages == pages) {
      setStatus(new Status(State.MISSING, null));
    }
  }

  private synchronized void setStatus(Status newStatus) {
    PageFile previous = status.pages;
    status = newStatus;
    if (previous != null) {
      previous.close();
    }
  }

  /**
   * Writes the file again from the log, in bounded memory. The new file replaces the old one by a
   * rename, so a crash leaves one of them. Only one rebuild may run at a time.
   *
   * @throws WhenceException if the log is unreadable
   * @throws CancellationException if the segment is closed meanwhile
   */
  public void rebuild(Cancellation cancellation) throws IOException {
    State reason = state();
    Path temporary = temporaryPath();
    try (FileChannel out = createTemporary(temporary)) {
      SegmentIndex withEvents = summary.withTransactions(segment.readTransactions());
      TimelineRebuild scan =
          new TimelineRebuild(
              segment.log(),
              withEvents,
              scope,
              () -> {
                requireOpen();
                cancellation.check();
              });
      SegmentIndex stored = scope == null ? withEvents : summary;
      install(temporary, file().writeTo(out, stored, segment.blocks(), scan, startOffset()));
    } catch (WhenceException e) {
      onRebuildFailed(e);
      throw e;
    } finally {
      deleteTemporary(temporary);
    }
    if (reason == State.MISSING) {
      segment.reportRebuild();
    }
  }

  /** Differs from the name that sealing a replacement of this segment would use. */
  private Path temporaryPath() {
    Path path = file().path();
    return path.resolveSibling(path.getFileName() + ".rebuilt" + AtomicFile.TEMPORARY_SUFFIX);
  }

  private synchronized FileChannel createTemporary(Path temporary) throws IOException {
    requireOpen();
    return FileChannel.open(
        temporary,
        StandardOpenOption.CREATE,
        StandardOpenOption.WRITE,
        StandardOpenOption.TRUNCATE_EXISTING);
  }

  private synchronized void install(Path temporary, TimelineFile.Summary written)
      throws IOException {
    requireOpen();
    Files.move(
        temporary,
        file().path(),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    setStatus(statusOf(written));
  }

  private synchronized void onRebuildFailed(WhenceException failure) {
    requireOpen(); // Closing the segment makes a read of its log fail.
    if (failure.reason() == ErrorReason.DAMAGED_LOG) {
      setStatus(new Status(State.UNBUILDABLE, null));
    }
  }

  private synchronized void deleteTemporary(Path temporary) {
    try {
      if (state() != State.CLOSED) {
        Files.deleteIfExists(temporary);
      }
    } catch (IOException e) {
      RecoveredFailures.logFileError("cannot delete an unfinished index file", temporary, e);
    }
  }

  private void requireOpen() {
    if (state() == State.CLOSED) {
      throw new CancellationException("the segment was closed");
    }
  }

  /** Ends all use of the file. Afterwards, nothing is created or deleted in its directory. */
  synchronized void close() {
    if (needsRebuild()) {
      deleteTemporary(temporaryPath());
    }
    setStatus(new Status(State.CLOSED, null));
  }
}
