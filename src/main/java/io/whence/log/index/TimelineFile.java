package io.whence.log.index;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.SegmentNames;
import io.whence.timeline.RecordTally;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.TimelineFormat;
import io.whence.timeline.TimelineHit;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * Stores a segment's summary and {@linkplain SegmentTimeline timeline} in {@code <base
 * offset>.timeline}. The summary and the timeline have separate checksums, so that startup can read
 * the summary alone. The file is derived from the log, so it is rebuilt if it is missing, stale or
 * corrupt, or has an unknown format version. Thread-safe.
 *
 * <p>The <i>summary</i> holds the segment's offsets, size and statistics.
 *
 * <p>In format version 1, the timeline omits some records if the segment has out-of-order
 * timestamps. {@link #upgrade} writes the complete timeline to a second file, so that an older
 * release can still use the version 1 file.
 *
 * <pre>
 * int32  magic "WHTL"            int32  version 2
 * int32  size of the summary in bytes, from the magic to its checksum
 * int64  fingerprint of the .log file              int32  index.interval.bytes
 * int32  size of the timeline in bytes             int32  CRC-32C of the timeline
 * int64  first offset that the timeline covers
 * int64  memory size of the timeline
 * int64  memory size of the smaller timeline that serves only lookups; absent in version 1
 * int32  CRC-32C of the .blockindex file           int32  block count
 * int32  position of the last block; relative base and last offsets of its first batch
 * segment summary and transaction events, see {@link IndexBytes}
 * int32  CRC-32C of all preceding bytes
 * timeline, see {@link TimelineFormat}
 * </pre>
 */
public final class TimelineFile {
  public static final String SUFFIX = ".timeline";

  /** The suffix that is appended to the name of a version 1 file to name its upgraded copy. */
  public static final String UPGRADED_SUFFIX = ".upgraded";

  private static final int MAGIC = 0x5748544c;
  private static final int FIRST_VERSION = 1;
  private static final int VERSION = 2;

  /** The size of the fixed-length fields in version 1. */
  private static final int FIXED_BYTES =
      11 * Integer.BYTES + 3 * Long.BYTES + IndexBytes.SEGMENT_SUMMARY_BYTES;

  /**
   * The size of the first read. It covers nearly every summary, and the whole file of most small
   * segments.
   */
  private static final int FIRST_READ_BYTES = 16 << 10;

  private final Path path;
  private final BlockIndexFile.Key key;

  public TimelineFile(Path path, BlockIndexFile.Key key) {
    this.path = path;
    this.key = key;
  }

  /**
   * Returns the timeline file of a segment that Whence writes itself, either as a replica of a
   * Kafka partition or as part of a log that clients append to directly.
   */
  public static TimelineFile forLocalSegment(
      Path directory, long baseOffset, int indexIntervalBytes) {
    Path path = SegmentNames.path(directory, baseOffset, SUFFIX);
    return new TimelineFile(
        path, BlockIndexFile.Key.forLocalSegment(directory, baseOffset, indexIntervalBytes));
  }

  Path path() {
    return path;
  }

  /**
   * Describes a segment and its timeline.
   *
   * @param index the segment's offsets, size and statistics, without the per-block index entries
   * @param timelineBytes the size of the timeline in the file
   * @param timelineStart the first offset that the timeline covers. It is the base offset unless
   *     the timeline was trimmed to the log start offset.
   * @param memoryBytes the size of the timeline in memory
   * @param lookupBytes the size of {@link SegmentTimeline#forLookups} in memory
   */
  public record Summary(
      int version,
      SegmentIndex index,
      BlocksSummary blocks,
      int timelineBytes,
      int timelineCrc,
      long timelineStart,
      long memoryBytes,
      long lookupBytes) {
    private boolean describes(SegmentIndex otherIndex, BlocksSummary otherBlocks) {
      return blocks.equals(otherBlocks) && index.hasSameSummary(otherIndex);
    }
  }

  /** The contents of a file. The timeline is empty if it was not requested or is corrupt. */
  public record Contents(Summary summary, Optional<SegmentTimeline> timeline) {}

  /** Decides from the summary whether to read the timeline too. */
  @FunctionalInterface
  public interface TimelineFilter {
    boolean shouldRead(Summary summary);
  }

  /** Writes the file durably. The timeline must cover all records from {@code timelineStart} on. */
  public void write(
      SegmentIndex index, BlocksSummary blocks, SegmentTimeline timeline, long timelineStart)
      throws IOException {
    write(index, blocks, timeline, timelineStart, AtomicFile.Sync.DURABLE);
  }

  public void write(
      SegmentIndex index,
      BlocksSummary blocks,
      SegmentTimeline timeline,
      long timelineStart,
      AtomicFile.Sync sync)
      throws IOException {
    new AtomicFile(path).write(encode(index, blocks, timeline, timelineStart), sync);
    Files.deleteIfExists(upgradedFile().path);
  }

  /**
   * Stores a timeline that describes every record of the segment. If the segment has a version 1
   * file, that file is kept and the timeline is written to a second file.
   */
  public void upgrade(SegmentIndex index, BlocksSummary blocks, SegmentTimeline timeline)
      throws IOException {
    boolean hasFirstVersion =
        read(summary -> false, false)
            .map(Contents::summary)
            .filter(stored -> stored.version() == FIRST_VERSION && stored.describes(index, blocks))
            .isPresent();
    (hasFirstVersion ? upgradedFile() : this).write(index, blocks, timeline, index.baseOffset());
  }

  private TimelineFile upgradedFile() {
    return new TimelineFile(path.resolveSibling(path.getFileName() + UPGRADED_SUFFIX), key);
  }

  private byte[] encode(
      SegmentIndex index, BlocksSummary blocks, SegmentTimeline timeline, long timelineStart) {
    int summaryBytes = FIXED_BYTES + Long.BYTES + IndexBytes.eventsBytes(index) + Integer.BYTES;
    int timelineBytes = Math.toIntExact(TimelineFormat.writtenBytes(timeline));
    ByteBuffer out = ByteBuffer.allocate(Math.addExact(summaryBytes, timelineBytes));
    TimelineFormat.write(timeline, out.position(summaryBytes).slice());
    out.position(0);
    out.putInt(MAGIC).putInt(VERSION).putInt(summaryBytes);
    out.putLong(key.fingerprint()).putInt(key.indexIntervalBytes());
    out.putInt(timelineBytes);
    out.putInt(IndexBytes.crcOf(out.array(), summaryBytes, timelineBytes));
    out.putLong(timelineStart).putLong(timeline.sizeInBytes());
    out.putLong(timeline.lookupSizeInBytes());
    blocks.put(out);
    IndexBytes.putSummary(out, index);
    IndexBytes.putEvents(out, index);
    out.putInt(IndexBytes.crcOf(out.array(), 0, out.position()));
    return out.array();
  }

  /** Reads the file if it has a valid summary of a known version that matches the log. */
  public Optional<Contents> read(TimelineFilter filter) {
    return read(filter, true);
  }

  private Optional<Contents> read(TimelineFilter filter, boolean prefersUpgraded) {
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.READ)) {
      ByteBuffer in = read(file, FIRST_READ_BYTES);
      if (in.remaining() < FIXED_BYTES) {
        return Optional.empty();
      }
      int summaryBytes = in.getInt(2 * Integer.BYTES);
      if (summaryBytes > FIRST_READ_BYTES && summaryBytes <= file.size()) {
        in = read(file, summaryBytes);
      }
      Optional<Summary> summary = summary(in, summaryBytes);
      Optional<Contents> upgraded =
          summary
              .filter(stored -> prefersUpgraded && stored.version() == FIRST_VERSION)
              .flatMap(stored -> readUpgraded(stored, filter));
      return summary.isEmpty() || upgraded.isPresent()
          ? upgraded
          : Optional.of(new Contents(summary.get(), timeline(file, in, summary.get(), filter)));
    } catch (IOException e) {
      return Optional.empty(); // A missing or unreadable file is rebuilt from the log.
    }
  }

  private Optional<Contents> readUpgraded(Summary original, TimelineFilter filter) {
    TimelineFilter matches = stored -> stored.describes(original.index(), original.blocks());
    return upgradedFile()
        .read(stored -> matches.shouldRead(stored) && filter.shouldRead(stored), false)
        .filter(contents -> matches.shouldRead(contents.summary()));
  }

  /** Reads up to {@code limit} bytes from the beginning of the file. */
  private static ByteBuffer read(FileChannel file, int limit) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(limit);
    int count = 0;
    while (count >= 0 && bytes.hasRemaining()) {
      count = file.read(bytes, bytes.position());
    }
    return bytes.flip();
  }

  private Optional<Summary> summary(ByteBuffer in, int summaryBytes) {
    int end = summaryBytes - Integer.BYTES;
    if (summaryBytes < FIXED_BYTES + Integer.BYTES
        || summaryBytes > in.limit()
        || in.getInt(end) != IndexBytes.crcOf(in.slice(0, end))) {
      return Optional.empty();
    }
    ByteBuffer fields = in.duplicate().limit(end);
    int magic = fields.getInt();
    int version = fields.getInt();
    if (magic != MAGIC || version < FIRST_VERSION || version > VERSION) {
      return Optional.empty();
    }
    fields.getInt();
    if (fields.getLong() != key.fingerprint() || fields.getInt() != key.indexIntervalBytes()) {
      return Optional.empty();
    }
    try {
      in.position(summaryBytes);
      return Optional.of(readSummaryFields(version, fields));
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      // Treat a file with a valid checksum but an invalid layout as missing.
      return Optional.empty();
    }
  }

  private static Summary readSummaryFields(int version, ByteBuffer fields) {
    int timelineBytes = fields.getInt();
    int timelineCrc = fields.getInt();
    long timelineStart = fields.getLong();
    long memoryBytes = fields.getLong();
    long lookupBytes = version == FIRST_VERSION ? memoryBytes : fields.getLong();
    BlocksSummary blocks = BlocksSummary.get(fields);
    SegmentIndex segmentSummary = IndexBytes.getSummary(fields);
    SegmentIndex index = segmentSummary.withTransactions(IndexBytes.getEvents(fields));
    return new Summary(
        version,
        index,
        blocks,
        timelineBytes,
        timelineCrc,
        timelineStart,
        memoryBytes,
        lookupBytes);
  }

  /**
   * Reads the timeline if requested. {@code in} holds the bytes read so far, positioned after the
   * summary.
   */
  private static Optional<SegmentTimeline> timeline(
      FileChannel file, ByteBuffer in, Summary summary, TimelineFilter filter) throws IOException {
    int bytes = summary.timelineBytes();
    int start = in.position();
    if (bytes < 0 || !filter.shouldRead(summary)) {
      return Optional.empty();
    }
    if (in.remaining() >= bytes) {
      return decode(in.slice(start, bytes), summary);
    }
    if (file.size() < (long) start + bytes) {
      return Optional.empty();
    }
    ByteBuffer timelineBuffer = ByteBuffer.allocate(bytes);
    timelineBuffer.put(in);
    int count = 0;
    while (count >= 0 && timelineBuffer.hasRemaining()) {
      count = file.read(timelineBuffer, (long) start + timelineBuffer.position());
    }
    return timelineBuffer.hasRemaining()
        ? Optional.empty()
        : decode(timelineBuffer.flip(), summary);
  }

  /** Returns whether a timeline is consistent with the segment's summary. */
  private static boolean matchesSummary(SegmentTimeline timeline, Summary summary) {
    SegmentIndex index = summary.index();
    TimestampHealth timestamps = index.timestamps();
    TimelineHit first = new TimelineHit();
    if (timeline.first(first)
        && (first.offset() < index.baseOffset() || first.offset() >= index.nextOffset())) {
      return false;
    }
    if (summary.timelineStart() > index.baseOffset()) {
      return timeline.maxMs() <= timestamps.maxTimestampMs().orElse(-1);
    }
    return timeline.isEmpty() == (timestamps.recordCount() == 0)
        && timeline.maxMs() == timestamps.maxTimestampMs().orElse(-1);
  }

  /**
   * Marks a timeline from an older file as complete (describing every record) if possible. Older
   * files do not list the offset gaps between records with equal timestamps. If the segment's
   * record count shows that there are no such gaps, as it usually does, the timeline is complete.
   * Otherwise, it is returned unchanged.
   */
  private static SegmentTimeline completeIfProvable(SegmentTimeline timeline, Summary summary) {
    if (timeline.isComplete()) {
      return timeline;
    }
    SegmentIndex index = summary.index();
    long recordCount = index.timestamps().recordCount();
    SegmentTimeline withoutGaps = timeline.assumingNoHoles();
    boolean usesEveryOffset = recordCount == index.nextOffset() - index.baseOffset();
    boolean countMatches =
        summary.timelineStart() <= index.baseOffset()
            && withoutGaps.isComplete()
            && recordCountOf(withoutGaps) == recordCount;
    return usesEveryOffset || countMatches ? withoutGaps : timeline;
  }

  private static long recordCountOf(SegmentTimeline timeline) {
    RecordTally tally = new RecordTally();
    timeline.tally(0, Long.MAX_VALUE, tally);
    return tally.recordCount();
  }

  private static Optional<SegmentTimeline> decode(ByteBuffer bytes, Summary summary) {
    if (IndexBytes.crcOf(bytes) != summary.timelineCrc()) {
      return Optional.empty();
    }
    try {
      return Optional.of(TimelineFormat.read(bytes))
          .filter(timeline -> matchesSummary(timeline, summary))
          .map(timeline -> completeIfProvable(timeline, summary));
    } catch (BufferUnderflowException | IllegalArgumentException | IndexOutOfBoundsException e) {
      return Optional.empty(); // Treat a timeline with an invalid layout as missing.
    }
  }
}
