package io.whence.log.follower;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentFile;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.BatchWindow;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableMap;
import java.util.Objects;

/**
 * Splits a replica's segment that exceeds {@code segment.bytes} before it is opened. Releases up to
 * 1.1 wrote segments of 1 GiB, whose index may not fit in the heap.
 *
 * <p>It repeatedly moves the end of the file to a new segment, so it needs free disk space for only
 * one. If a crash leaves that part in both files, the next split removes it from the older one.
 */
final class SegmentSplitter {
  private final LogContext context;
  private final NavigableMap<Long, Path> logs;
  private final int maxBytes;

  /** The start of a new segment in the old file. */
  private record SplitPoint(long baseOffset, long position) {}

  /** {@code logs} holds the segment files by base offset, and receives the new ones. */
  SegmentSplitter(LogContext context, NavigableMap<Long, Path> logs) {
    this.context = context;
    this.logs = logs;
    this.maxBytes = context.config().getInt(LogSetting.SEGMENT_BYTES);
  }

  /** Returns whether a segment exceeds the limit and has more than one batch. */
  boolean isOversized(long baseOffset, Path log) throws IOException {
    long size = Files.size(log);
    if (size <= maxBytes || size > Integer.MAX_VALUE) {
      return false;
    }
    SegmentFile file = context.writableFile(log);
    try {
      BatchWindow batches = new BatchWindow(file, size, baseOffset);
      return batches.moveTo(0, baseOffset - 1).isEmpty() && batches.batch().sizeInBytes() < size;
    } finally {
      file.closePermanently();
    }
  }

  /** Splits a segment that has no index files. The part below the log start remains in its file. */
  void split(long baseOffset, Path log, long logStartOffset) throws IOException {
    SegmentFile file = context.writableFile(log);
    FileTime modified = Files.getLastModifiedTime(log); // Retention uses it for future timestamps.
    try {
      context.events().splitting(context.partition(), baseOffset, file.size());
      for (SplitPoint point : findSplitPoints(file, baseOffset)) {
        if (!logs.containsKey(point.baseOffset)) {
          Files.setLastModifiedTime(copyEnd(file, point), modified);
        }
        file.truncateAndForce(point.position);
        if (point.baseOffset <= logStartOffset) {
          break;
        }
      }
      Files.setLastModifiedTime(log, modified);
    } finally {
      file.closePermanently();
    }
  }

  /**
   * Returns the split points, last first. Corrupt bytes stay in the last part, for recovery to
   * truncate.
   */
  private Deque<SplitPoint> findSplitPoints(SegmentFile file, long baseOffset) {
    Deque<SplitPoint> points = new ArrayDeque<>();
    BatchWindow batches = new BatchWindow(file, file.size(), baseOffset);
    long nextBase = Objects.requireNonNullElse(logs.higherKey(baseOffset), Long.MAX_VALUE);
    long nextOffset = baseOffset;
    long partStart = 0;
    long position = 0;
    while (position < batches.size()
        && nextOffset <= nextBase
        && batches.moveTo(position, nextOffset - 1).isEmpty()) {
      long end = position + batches.batch().sizeInBytes();
      if (position > partStart && end - partStart > maxBytes) {
        points.push(new SplitPoint(nextOffset, position));
        partStart = position;
      }
      nextOffset = batches.batch().nextOffset();
      position = end;
    }
    return points;
  }

  private Path copyEnd(SegmentFile file, SplitPoint point) throws IOException {
    Path log = SegmentNames.path(context.directory(), point.baseOffset, SegmentNames.LOG);
    Path copy = log.resolveSibling(log.getFileName() + SegmentNames.CLEANED);
    try {
      LogTruncator.copy(file, point.position, (int) (file.size() - point.position), copy);
      Files.move(copy, log, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(copy);
    }
    logs.put(point.baseOffset, log);
    AtomicFile.forceDirectory(context.directory());
    return log;
  }
}
