package io.whence.timeline;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Reads the output of a {@link TimelineWriter}. Every method throws {@link UnreadablePageException}
 * if the file is unreadable or corrupt. Immutable.
 */
public final class TimelineReader {
  private static final int READ_BYTES = 32 * Page.BYTES;

  private final Source source;
  private final PageDirectory directory;
  private final PageLocations locations;
  private final long pagesEndPosition;

  /** A timeline file. Implementations are thread-safe. */
  @FunctionalInterface
  public interface Source {
    /**
     * Reads exactly {@code length} bytes, or throws {@link UnreadablePageException}.
     *
     * @param target filled from index 0, then flipped
     */
    void read(long position, int length, ByteBuffer target);

    /** Called before a search fails because the file is unreadable or corrupt. */
    default void onUnreadable(UnreadablePageException failure) {}
  }

  /** Reads the directory. The layout must lie within the file. */
  public TimelineReader(TimelineLayout layout, Source source) {
    this.source = source;
    this.pagesEndPosition = layout.directoryPosition();
    ByteBuffer in = ByteBuffer.allocate(layout.directoryBytes()).order(TimelineWriter.BYTE_ORDER);
    source.read(layout.directoryPosition(), layout.directoryBytes(), in);
    if (PageLocations.checksumOf(in) != layout.directoryCrc()) {
      throw new UnreadablePageException("the directory fails its checksum", null);
    }
    try {
      directory = PageDirectory.readFrom(in);
      int count = directory.pageCount() + directory.outlierPageCount();
      locations = PageLocations.readFrom(in, count, pagesEndPosition);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new UnreadablePageException("the directory is malformed", e);
    }
  }

  /** Returns a timeline that reads each page when a search needs it. */
  public SegmentTimeline onDemand() {
    return new SegmentTimeline(
        new Pages(directory, new PageReader(locations, source)), RecordTail.EMPTY);
  }

  /** Reads all pages into memory. */
  public SegmentTimeline load() {
    long[][] pages = new long[locations.count()][];
    ByteBuffer window = ByteBuffer.allocate((int) Math.min(READ_BYTES, pagesEndPosition)).limit(0);
    long windowPosition = 0;
    for (int page = 0; page < pages.length; page++) {
      long position = locations.position(page);
      int bytes = locations.bytes(page);
      if (position < windowPosition || position + bytes > windowPosition + window.limit()) {
        windowPosition = position;
        source.read(position, (int) Math.min(READ_BYTES, pagesEndPosition - position), window);
      }
      pages[page] = new long[bytes / Long.BYTES];
      locations.decode(page, window.slice((int) (position - windowPosition), bytes), pages[page]);
    }
    return new SegmentTimeline(new Pages(directory, pages), RecordTail.EMPTY);
  }
}
