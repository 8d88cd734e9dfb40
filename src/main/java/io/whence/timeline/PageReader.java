package io.whence.timeline;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads the pages of one timeline file. Each thread keeps the last few pages that it read, because
 * the searches of one window need the same pages repeatedly. Thread-safe.
 */
final class PageReader {
  private static final int BUFFER_COUNT = 8;
  private static final AtomicLong NEXT_ID = new AtomicLong(1);
  private static final ThreadLocal<Buffers> BUFFERS = ThreadLocal.withInitial(Buffers::new);

  /** Identifies this reader's pages in the buffers, which must not keep the reader reachable. */
  private final long id = NEXT_ID.getAndIncrement();

  private final PageLocations locations;
  private final TimelineReader.Source source;

  private static final class Buffers {
    final ByteBuffer bytes = ByteBuffer.allocateDirect(Page.BYTES);
    final long[][] words = new long[BUFFER_COUNT][Page.WORDS];
    final long[] readerIds = new long[BUFFER_COUNT];
    final int[] pages = new int[BUFFER_COUNT];
    int next;
  }

  PageReader(PageLocations locations, TimelineReader.Source source) {
    this.locations = locations;
    this.source = source;
  }

  /** Returns a page, which is valid until this thread reads another. */
  long[] read(int page) {
    Buffers buffers = BUFFERS.get();
    for (int i = 0; i < BUFFER_COUNT; i++) {
      if (buffers.readerIds[i] == id && buffers.pages[i] == page) {
        return buffers.words[i];
      }
    }
    int slot = buffers.next;
    try {
      source.read(locations.position(page), locations.bytes(page), buffers.bytes);
      locations.decode(page, buffers.bytes, buffers.words[slot]);
    } catch (UnreadablePageException e) {
      source.onUnreadable(e);
      throw e;
    }
    buffers.readerIds[slot] = id;
    buffers.pages[slot] = page;
    buffers.next = (slot + 1) % BUFFER_COUNT;
    return buffers.words[slot];
  }

  long sizeInBytes() {
    return locations.sizeInBytes();
  }
}
