package io.whence.log.follower;

import io.whence.log.LogSnapshot;
import io.whence.log.SegmentView;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.BlockIndexFile.Key;
import io.whence.log.index.BlocksSummary;
import io.whence.log.index.StoredBlocks;
import io.whence.log.index.TimelineFile;
import io.whence.log.index.TimestampHealth;
import io.whence.timeline.SegmentTimeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * Stores the timestamp index that READ_COMMITTED lookups use for a sealed segment. It is a {@link
 * TimelineFile} named {@code <base offset>.committed}. Invariant: the file is used only while the
 * segment and its aborted transactions are unchanged. Stateless.
 *
 * <p>A segment's <i>committed view</i> has a {@linkplain SegmentTimeline timeline} that excludes
 * the records of aborted transactions, and its <i>uncommitted view</i> includes them.
 */
final class CommittedFile {

  private CommittedFile() {}

  /**
   * Writes the timeline of a segment's committed view. Does nothing unless the timeline is in
   * memory and the segment's block index (its sparse index of file positions) has been written to
   * disk.
   */
  static void write(LogSnapshot log, SegmentView committedView) throws IOException {
    Optional<BlocksSummary> blocks = blocks(committedView);
    Optional<SegmentTimeline> timeline = committedView.timeline();
    if (blocks.isPresent() && timeline.isPresent()) {
      file(log, committedView)
          .write(
              committedView.index(),
              blocks.get(),
              timeline.get(),
              firstReadableOffset(log, committedView));
    }
  }

  /**
   * Reads a segment's committed view, if the file matches the segment and its timeline omits no
   * committed records.
   */
  static Optional<SegmentView> read(LogSnapshot log, SegmentView uncommittedView) {
    Optional<BlocksSummary> blocks = blocks(uncommittedView);
    if (blocks.isEmpty()) {
      return Optional.empty();
    }
    return file(log, uncommittedView)
        .read(summary -> true)
        .filter(contents -> contents.summary().blocks().equals(blocks.get()))
        .filter(
            contents ->
                contents.summary().timelineStart() <= firstReadableOffset(log, uncommittedView))
        .filter(contents -> contents.timeline().filter(SegmentTimeline::isComplete).isPresent())
        .map(contents -> toCommittedView(uncommittedView, contents));
  }

  private static SegmentView toCommittedView(
      SegmentView uncommittedView, TimelineFile.Contents contents) {
    TimestampHealth timestampHealth = contents.summary().index().timestamps();
    return new SegmentView(
        uncommittedView.file(),
        uncommittedView.index().withTimestamps(timestampHealth),
        contents.timeline());
  }

  private static Optional<BlocksSummary> blocks(SegmentView view) {
    return view.index().blocks() instanceof StoredBlocks stored
        ? Optional.of(stored.files().blocks())
        : Optional.empty();
  }

  private static long firstReadableOffset(LogSnapshot log, SegmentView view) {
    return Math.max(view.index().baseOffset(), log.logStartOffset());
  }

  private static TimelineFile file(LogSnapshot log, SegmentView view) {
    Path directory = Objects.requireNonNull(view.file().path().getParent(), "has a directory");
    Path path = SegmentNames.path(directory, view.index().baseOffset(), SegmentNames.COMMITTED);
    return new TimelineFile(path, new Key(log.abortedTransactionsHash(view.index()), 0));
  }

  static void delete(Path directory, long baseOffset) throws IOException {
    Files.deleteIfExists(SegmentNames.path(directory, baseOffset, SegmentNames.COMMITTED));
  }
}
