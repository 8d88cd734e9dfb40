package io.whence.timeline;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Writes a timeline to a file in consecutive parts, so that it need not fit into memory. Not
 * thread-safe.
 *
 * <pre>
 * the {@linkplain Page pages}, padded so that none crosses a multiple of 4 KiB in the file
 * the {@link PageDirectory}
 * each page's int32 position, then each int32 length, then each CRC-32C; see {@link PageLocations}
 * </pre>
 *
 * All numbers are little-endian, so that reading a page is a plain copy.
 */
public final class TimelineWriter {
  static final ByteOrder BYTE_ORDER = ByteOrder.LITTLE_ENDIAN;

  private static final int BUFFER_BYTES = 16 * Page.BYTES;

  private final Output file;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).order(BYTE_ORDER);
  private final List<WrittenPage> pages = new ArrayList<>();
  private final List<WrittenPage> outlierPages = new ArrayList<>();

  /** The position in the file of the buffer's first byte. */
  private long bufferPosition;

  private RecordAttributes attributes = RecordAttributes.NONE;
  private boolean isOrdered = true;
  private long maxMs = Long.MIN_VALUE;
  private long pageMemoryBytes;

  /** The file. Its method has the contract of a file channel's positional write. */
  @FunctionalInterface
  public interface Output {
    int write(ByteBuffer bytes, long position) throws IOException;
  }

  private record WrittenPage(PageEntry entry, int position, int length, int checksum) {}

  /** Creates a writer that leaves the bytes below {@code startPosition} to the caller. */
  public TimelineWriter(Output file, long startPosition) {
    this.file = file;
    this.bufferPosition = (startPosition + Long.BYTES - 1) / Long.BYTES * Long.BYTES;
  }

  /** Appends a timeline that is in memory. Its offsets must follow those of the earlier ones. */
  public void add(SegmentTimeline part) throws IOException {
    Pages source = part.packed().pages();
    PageDirectory directory = source.directory();
    long[][] loaded = Objects.requireNonNull(source.loaded(), "the pages are in a file");
    List<PageEntry> entries = directory.entries();
    for (int i = 0; i < loaded.length; i++) {
      (i < directory.pageCount() ? pages : outlierPages).add(write(loaded[i], entries.get(i)));
    }
    attributes = attributes.plus(directory.attributes());
    isOrdered &= directory.isOrdered() && directory.times().minMsFrom(0) >= maxMs;
    maxMs = Math.max(maxMs, directory.maxMs());
  }

  private WrittenPage write(long[] page, PageEntry entry) throws IOException {
    if (buffer.remaining() < 2 * Page.BYTES) {
      flush();
    }
    int bytes = ArrayBytes.of(page);
    int freeInBlock = Page.BYTES - (int) (position() % Page.BYTES);
    if (bytes > freeInBlock) {
      buffer.put(new byte[freeInBlock]);
    }
    int position = Math.toIntExact(position() / Long.BYTES);
    ArrayBytes.put(buffer, page);
    pageMemoryBytes += Pages.sizeInBytes(page);
    int checksum = PageLocations.checksumOf(buffer.slice(buffer.position() - bytes, bytes));
    return new WrittenPage(entry, position, page.length, checksum);
  }

  private long position() {
    return bufferPosition + buffer.position();
  }

  private void flush() throws IOException {
    writeFully(buffer.flip());
    buffer.clear();
  }

  private void writeFully(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      bufferPosition += file.write(bytes, bufferPosition);
    }
  }

  /** Writes the directory. The writer must not be used afterwards. */
  public TimelineLayout finish() throws IOException {
    flush();
    PageDirectory directory =
        PageDirectory.of(entriesOf(pages), entriesOf(outlierPages), attributes, isOrdered);
    List<WrittenPage> all = Stream.concat(pages.stream(), outlierPages.stream()).toList();
    PageLocations locations =
        new PageLocations(
            all.stream().mapToInt(WrittenPage::position).toArray(),
            all.stream().mapToInt(WrittenPage::length).toArray(),
            all.stream().mapToInt(WrittenPage::checksum).toArray());
    ByteBuffer out =
        ByteBuffer.allocate(directory.writtenBytes() + locations.writtenBytes()).order(BYTE_ORDER);
    directory.writeTo(out);
    locations.writeTo(out);
    long sharedBytes = SegmentTimeline.OVERHEAD_BYTES + directory.sizeInBytes();
    TimelineLayout layout =
        new TimelineLayout(
            position(),
            out.capacity(),
            PageLocations.checksumOf(out.flip()),
            sharedBytes + pageMemoryBytes,
            sharedBytes + locations.sizeInBytes());
    writeFully(out);
    return layout;
  }

  private static List<PageEntry> entriesOf(List<WrittenPage> written) {
    return written.stream().map(WrittenPage::entry).toList();
  }
}
