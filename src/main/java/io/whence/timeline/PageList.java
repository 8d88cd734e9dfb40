package io.whence.timeline;

import io.whence.timeline.FrameEncoder.Encoded;
import java.util.ArrayList;
import java.util.List;

/**
 * A growing list of {@linkplain Page pages} and their directory entries. The last page is open for
 * more frames until it is full or closed. Not thread-safe, but a page's words never change.
 */
final class PageList {
  /** Limits the rows of a page that compresses well, and thereby the cost of scanning it. */
  private static final int MAX_FRAMES = 32;

  private static final int SUMMARY_WORDS = 3;

  private final List<long[]> pages = new ArrayList<>();
  private final List<PageEntry> entries = new ArrayList<>();

  /** The frames of the open page. */
  private final List<Encoded> frames = new ArrayList<>();

  private int frameWords;

  /** Whether the open page is in the lists, with all of its frames. */
  private boolean isOpenPageListed;

  /** Adds a closed page. No page may be open. */
  void add(long[] page, PageEntry entry) {
    pages.add(page);
    entries.add(entry);
  }

  /** Adds the rows {@code [from, to)}. */
  void add(Rows rows, int from, int to) {
    for (int start = from; start < to; start += FrameEncoder.MAX_RUNS) {
      addFrame(rows, start, Math.min(to, start + FrameEncoder.MAX_RUNS));
    }
  }

  private void addFrame(Rows rows, int from, int to) {
    Encoded frame = new FrameEncoder(rows, from, to).encode();
    if (sizeInWords(1, frame.words().length) > Page.WORDS) {
      int middle = (from + to) >>> 1;
      addFrame(rows, from, middle);
      addFrame(rows, middle, to);
      return;
    }
    if (frames.size() == MAX_FRAMES
        || sizeInWords(frames.size() + 1, frameWords + frame.words().length) > Page.WORDS) {
      closePage();
    } else if (isOpenPageListed) {
      truncate(pages.size() - 1);
      isOpenPageListed = false;
    }
    frames.add(frame);
    frameWords += frame.words().length;
  }

  private static int sizeInWords(int frameCount, int frameWords) {
    return Page.summariesStart(frameCount) + SUMMARY_WORDS * frameCount + frameWords;
  }

  /** Makes the next frame start a new page. */
  void closePage() {
    listOpenPage();
    frames.clear();
    frameWords = 0;
    isOpenPageListed = false;
  }

  private void listOpenPage() {
    if (!isOpenPageListed && !frames.isEmpty()) {
      add(openPage(), openEntry());
      isOpenPageListed = true;
    }
  }

  private long[] openPage() {
    int count = frames.size();
    long[] page = new long[sizeInWords(count, frameWords)];
    Page.setField(page, 0, count);
    int summaries = Page.summariesStart(count);
    int position = summaries + SUMMARY_WORDS * count;
    for (int number = 0; number < count; number++) {
      Encoded frame = frames.get(number);
      Page.setField(page, number + 1, position + frame.headerIndex());
      page[summaries + number] = frame.times().maxMs();
      page[summaries + count + number] = frame.times().minMs();
      page[summaries + 2 * count + number] =
          (long) frame.recordCount() << Integer.SIZE | frame.times().count();
      System.arraycopy(frame.words(), 0, page, position, frame.words().length);
      position += frame.words().length;
    }
    return page;
  }

  private PageEntry openEntry() {
    long firstOffset = Long.MAX_VALUE;
    long endOffset = 0;
    int recordCount = 0;
    TimeRange times = TimeRange.EMPTY;
    for (Encoded frame : frames) {
      firstOffset = Math.min(firstOffset, frame.firstOffset());
      endOffset = Math.max(endOffset, frame.endOffset());
      recordCount += frame.recordCount();
      times = times.plus(frame.times());
    }
    return new PageEntry(firstOffset, endOffset, recordCount, times, times);
  }

  /** Counts the closed pages, which are the first ones. */
  int closedCount() {
    return pages.size() - (isOpenPageListed ? 1 : 0);
  }

  /** Returns a closed page. */
  long[] page(int index) {
    return pages.get(index);
  }

  /** Returns the entry of a closed page. */
  PageEntry entry(int index) {
    return entries.get(index);
  }

  void setCore(int index, TimeRange core) {
    entries.set(index, entries.get(index).withCore(core));
  }

  /** Removes the pages from an index on. */
  void truncate(int count) {
    pages.subList(count, pages.size()).clear();
    entries.subList(count, entries.size()).clear();
  }

  /** Returns a live view of all pages, including the open one. */
  List<long[]> pages() {
    listOpenPage();
    return pages;
  }

  /** Returns a live view of the entries of {@link #pages}. */
  List<PageEntry> entries() {
    listOpenPage();
    return entries;
  }
}
