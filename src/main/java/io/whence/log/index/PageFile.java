package io.whence.log.index;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.log.file.SegmentFile;
import io.whence.model.RecoveredFailures;
import io.whence.model.WhenceException;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineLayout;
import io.whence.timeline.TimelineReader;
import io.whence.timeline.UnreadablePageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/**
 * The pages of one version of a {@link StoredTimeline}'s file. A lookup reads one page if the
 * directory is in memory, and otherwise the directory too. Thread-safe.
 */
public final class PageFile implements TimelineReader.Source {
  /** The memory of the file's path and descriptor. */
  private static final int FILE_BYTES = 512;

  private final StoredTimeline owner;
  private final TimelineLayout layout;

  /** Null until the first read, because most files are never searched. */
  private volatile @Nullable SegmentFile file;

  /** The timeline that reads its pages from this file, while its directory is in memory. */
  private volatile @Nullable SegmentTimeline timeline;

  @GuardedBy("this")
  private boolean closed;

  PageFile(StoredTimeline owner, TimelineLayout layout) {
    this.owner = owner;
    this.layout = layout;
  }

  TimelineLayout layout() {
    return layout;
  }

  /**
   * Returns a timeline that reads its pages from this file.
   *
   * @throws UnreadablePageException if the directory must be read and is unreadable
   */
  public SegmentTimeline timeline() {
    SegmentTimeline current = timeline;
    try {
      return current != null
          ? current
          : owner.verified(new TimelineReader(layout, this).onDemand());
    } catch (UnreadablePageException e) {
      onUnreadable(e);
      throw e;
    }
  }

  /** Returns the memory that the directory needs. */
  public long directoryBytes() {
    return layout.directoryMemoryBytes() + FILE_BYTES;
  }

  public boolean isDirectoryLoaded() {
    return timeline != null;
  }

  /** Keeps the directory in memory, and returns whether it could be read. */
  public boolean loadDirectory() {
    try {
      boolean wasInUse = file != null;
      timeline = timeline();
      if (!wasInUse) {
        file().close();
      }
      return true;
    } catch (UnreadablePageException | IOException e) {
      return isDirectoryLoaded();
    }
  }

  public void evictDirectory() {
    timeline = null;
  }

  @Override
  public void read(long position, int length, ByteBuffer target) {
    try {
      file().read(position, length, target);
    } catch (WhenceException e) {
      throw new UnreadablePageException(String.valueOf(e.getMessage()), e.getCause());
    }
  }

  private SegmentFile file() {
    SegmentFile current = file;
    return current != null ? current : open();
  }

  private synchronized SegmentFile open() {
    if (closed) {
      throw new UnreadablePageException("the file was replaced or closed", null);
    }
    SegmentFile current = file;
    if (current == null) {
      current = owner.open();
      file = current;
    }
    return current;
  }

  /** An interrupt, or a failure to open a file that exists, is no evidence of corruption. */
  @Override
  public void onUnreadable(UnreadablePageException failure) {
    Throwable cause = failure.getCause();
    boolean isTransient =
        cause instanceof ClosedChannelException
            || (cause instanceof FileSystemException && !(cause instanceof NoSuchFileException));
    if (!isTransient) {
      owner.onCorrupt(this);
    }
  }

  synchronized void close() {
    closed = true;
    SegmentFile current = file;
    if (current != null) {
      try {
        current.closePermanently();
      } catch (IOException e) {
        RecoveredFailures.logFileError("cannot close an index file", current.path(), e);
      }
    }
  }
}
