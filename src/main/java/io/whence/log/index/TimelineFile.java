package io.whence.log.index;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentNames;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineLayout;
import io.whence.timeline.TimelineReader;
import io.whence.timeline.TimelineWriter;
import io.whence.timeline.UnreadablePageException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Stores a segment's summary and {@linkplain SegmentTimeline timeline}. The summary has its own
 * checksum, so that startup can read it alone. The file is derived from the log, so it is rebuilt
 * if it is missing, outdated or corrupt. Thread-safe.
 *
 * <pre>
 * int32  magic "WHTL"            int32  version 3
 * int32  size of the summary in bytes, from the magic to its checksum
 * int64  fingerprint of the .log file              int32  index.interval.bytes
 * int64  hash of the aborted transactions whose records are omitted, or 0
 * the {@link TimelineLayout}
 * int64  offset from which the timeline has every record
 * the {@link BlocksSummary}
 * segment summary and transaction events, see {@link IndexBytes}
 * int32  CRC-32C of all preceding bytes
 * pages and directory, see {@link TimelineWriter}
 * </pre>
 *
 * <p>Versions 1 and 2 have no pages, so only their summary is read. In place of the hash and the
 * layout they have 8 bytes, and the start offset is followed by 8 or 16 more. Their READ_COMMITTED
 * files have the hash as their fingerprint, and 0 as their interval.
 *
 * @param abortsHash identifies the omitted records of a READ_COMMITTED timeline, and is otherwise
 *     empty
 */
public record TimelineFile(Path path, BlockIndexFile.Key key, OptionalLong abortsHash) {
  public static final String SUFFIX = ".timeline";

  /** The suffix of a file that releases up to 1.2 kept beside a version 1 file. */
  public static final String OBSOLETE_SUFFIX = SUFFIX + ".upgraded";

  private static final int MAGIC = 0x5748544c;
  private static final int VERSION = 3;
  private static final int SUMMARY_SIZE_POSITION = 2 * Integer.BYTES;

  /** The size of a summary without its transaction events. */
  private static final int FIXED_BYTES =
      10 * Integer.BYTES + 3 * Long.BYTES + TimelineLayout.BYTES + IndexBytes.SEGMENT_SUMMARY_BYTES;

  /** Covers nearly every summary, and the whole file of most small segments. */
  private static final int FIRST_READ_BYTES = 16 << 10;

  public TimelineFile(Path path, BlockIndexFile.Key key) {
    this(path, key, OptionalLong.empty());
  }

  /** Returns the timeline file of a replica's segment or of an embedded one. */
  public static TimelineFile forLocalSegment(
      Path directory, long baseOffset, int indexIntervalBytes) {
    Path path = SegmentNames.path(directory, baseOffset, SUFFIX);
    return new TimelineFile(
        path, BlockIndexFile.Key.forLocalSegment(directory, baseOffset, indexIntervalBytes));
  }

  /**
   * Describes a segment and its timeline.
   *
   * @param index the segment's offsets, size, statistics and transaction events, without its blocks
   * @param startOffset the offset from which the timeline has every record. Above the base offset,
   *     the statistics may include records that the timeline lacks.
   * @param layout empty if the file has an earlier format version
   */
  public record Summary(
      SegmentIndex index, BlocksSummary blocks, long startOffset, Optional<TimelineLayout> layout) {

    /** Returns a copy that refers to nothing that grows with the segment. */
    public Summary withoutEvents() {
      return new Summary(index.withTransactions(List.of()), blocks, startOffset, layout);
    }
  }

  /** The contents of a file. The timeline is empty if it was not requested or is unusable. */
  public record Contents(Summary summary, Optional<SegmentTimeline> timeline) {}

  /** Supplies a timeline in consecutive parts. */
  @FunctionalInterface
  interface Parts {
    void writeTo(TimelineWriter writer) throws IOException;
  }

  /** Replaces the file, and returns its summary without the transaction events. */
  public Summary write(
      SegmentIndex index,
      BlocksSummary blocks,
      SegmentTimeline timeline,
      long startOffset,
      AtomicFile.Sync sync)
      throws IOException {
    return new AtomicFile(path)
        .write(
            file -> writeTo(file, index, blocks, writer -> writer.add(timeline), startOffset),
            sync);
  }

  /** Writes the contents to an empty file, and returns the summary without the events. */
  Summary writeTo(
      FileChannel file, SegmentIndex index, BlocksSummary blocks, Parts parts, long startOffset)
      throws IOException {
    ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + IndexBytes.eventsBytes(index));
    TimelineWriter writer = new TimelineWriter(file::write, out.capacity());
    parts.writeTo(writer);
    TimelineLayout layout = writer.finish();
    out.putInt(MAGIC).putInt(VERSION).putInt(out.capacity());
    out.putLong(key.fingerprint()).putInt(key.indexIntervalBytes()).putLong(abortsHash.orElse(0));
    layout.put(out);
    blocks.put(out.putLong(startOffset));
    IndexBytes.putSummary(out, index);
    IndexBytes.putEvents(out, index);
    out.putInt(IndexBytes.crcOf(out.array(), 0, out.position())).flip();
    while (out.hasRemaining()) {
      file.write(out, out.position());
    }
    return new Summary(index.withBlocks(BlockIndex.NONE), blocks, startOffset, Optional.of(layout))
        .withoutEvents();
  }

  /** Reads the summary if it is valid, has a known version and has this file's key. */
  public Optional<Summary> readSummary() {
    return read(summary -> false).map(Contents::summary);
  }

  /**
   * Like {@link #readSummary}, but also loads the timeline if a filter accepts the summary. The
   * filter sees only summaries that have a layout.
   */
  public Optional<Contents> read(Predicate<Summary> shouldLoad) {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      long size = file.size();
      ByteBuffer head =
          readFully(file, 0, ByteBuffer.allocate((int) Math.min(size, FIRST_READ_BYTES)));
      int summaryBytes = head.getInt(SUMMARY_SIZE_POSITION);
      if (summaryBytes > head.limit() && summaryBytes <= size) {
        head = readFully(file, 0, ByteBuffer.allocate(summaryBytes));
      }
      Summary summary = parse(head.slice(0, summaryBytes), size);
      boolean loads = summary.layout().isPresent() && shouldLoad.test(summary);
      return Optional.of(
          new Contents(summary, loads ? tryLoad(summary, source(file, head)) : Optional.empty()));
    } catch (IOException
        | BufferUnderflowException
        | IllegalArgumentException
        | IndexOutOfBoundsException e) {
      return Optional.empty(); // A missing, unreadable or malformed file is rebuilt from the log.
    }
  }

  private Summary parse(ByteBuffer in, long fileBytes) {
    int end = in.limit() - Integer.BYTES;
    require(
        in.getInt(end) == IndexBytes.crcOf(in.slice(0, end)) && in.limit(end).getInt() == MAGIC);
    int version = in.getInt();
    require(version >= 1 && version <= VERSION);
    in.getInt();
    BlockIndexFile.Key storedKey = new BlockIndexFile.Key(in.getLong(), in.getInt());
    long storedHash = in.getLong();
    Optional<TimelineLayout> layout = Optional.empty();
    if (version == VERSION) {
      TimelineLayout stored = TimelineLayout.get(in);
      require(storedKey.equals(key) && storedHash == abortsHash.orElse(0));
      require(stored.directoryPosition() >= end && stored.directoryBytes() > 0);
      require(stored.directoryPosition() + stored.directoryBytes() == fileBytes);
      layout = Optional.of(stored);
    } else {
      require(
          storedKey.equals(
              abortsHash.isPresent() ? new BlockIndexFile.Key(abortsHash.getAsLong(), 0) : key));
    }
    long startOffset = in.getLong();
    in.position(in.position() + (version == VERSION ? 0 : version * Long.BYTES));
    BlocksSummary blocks = BlocksSummary.get(in);
    SegmentIndex index = IndexBytes.getSummary(in);
    return new Summary(
        index.withTransactions(IndexBytes.getEvents(in)), blocks, startOffset, layout);
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("not a timeline file of this segment");
    }
  }

  private static Optional<SegmentTimeline> tryLoad(Summary summary, TimelineReader.Source source) {
    try {
      SegmentTimeline timeline = new TimelineReader(summary.layout().orElseThrow(), source).load();
      return Optional.of(verified(timeline, summary.index(), summary.startOffset()));
    } catch (UnreadablePageException e) {
      return Optional.empty(); // The next attempt to load it has the file rebuilt.
    }
  }

  /**
   * Loads all pages of a file whose layout is known.
   *
   * @throws UnreadablePageException if the file is unreadable or has another layout
   */
  SegmentTimeline load(TimelineLayout layout) {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      return new TimelineReader(layout, source(file, ByteBuffer.allocate(0))).load();
    } catch (IOException e) {
      throw new UnreadablePageException("could not open " + path, e);
    }
  }

  /** Returns a timeline, or throws {@link UnreadablePageException} if it is not the segment's. */
  static SegmentTimeline verified(SegmentTimeline timeline, SegmentIndex index, long startOffset) {
    TimestampHealth expected = index.timestamps();
    long maxMs = expected.maxTimestampMs().orElse(-1);
    boolean matches =
        startOffset > index.baseOffset()
            || (timeline.count(0, Long.MAX_VALUE) == expected.recordCount()
                && timeline.maxMs() == maxMs);
    if (!matches || !timeline.isWithin(index.baseOffset(), index.nextOffset())) {
      throw new UnreadablePageException("the timeline does not match its segment", null);
    }
    return timeline;
  }

  /** Returns a source that does not read the bytes of {@code head} again. */
  private TimelineReader.Source source(FileChannel file, ByteBuffer head) {
    return (position, length, target) -> {
      target.clear().limit(length);
      try {
        if (position + length <= head.limit()) {
          target.put(head.slice((int) position, length)).flip();
        } else {
          readFully(file, position, target);
        }
      } catch (IOException e) {
        throw new UnreadablePageException("could not read " + path, e);
      }
    };
  }

  private static ByteBuffer readFully(FileChannel file, long position, ByteBuffer target)
      throws IOException {
    while (target.hasRemaining()) {
      if (file.read(target, position + target.position()) < 0) {
        throw new EOFException();
      }
    }
    return target.flip();
  }
}
