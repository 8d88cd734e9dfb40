package io.whence.log.follower;

import io.whence.log.SegmentView;
import io.whence.log.file.AtomicFile;
import io.whence.log.file.CorruptFileException;
import io.whence.log.file.SegmentFile;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.BlockIndex;
import io.whence.log.index.SegmentIndex;
import io.whence.log.segment.LogContext;
import io.whence.log.segment.LogSegment;
import io.whence.record.BatchFormat;
import io.whence.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Truncates a {@link FollowedLog}, the local replica of a Kafka partition. The retained part of the
 * truncated segment is copied to a new file, so readers of existing log snapshots are unaffected.
 *
 * <p>Invariant: after a crash, the files hold a prefix of the old log. Not thread-safe; callers
 * hold the log's lock.
 */
final class LogTruncator {
  private static final int COPY_BUFFER_BYTES = 1 << 20;

  private final LogContext context;

  LogTruncator(LogContext context) {
    this.context = context;
  }

  /**
   * Removes every batch with an offset at or above {@code endOffset}.
   *
   * @param segments the segments in base offset order; these objects are out of date after this
   *     call, and the caller may only call {@link LogSegment#file} on them
   */
  void truncate(List<LogSegment> segments, long endOffset) throws IOException {
    for (int i = segments.size() - 1; i >= 0; i--) {
      LogSegment segment = segments.get(i);
      if (segment.nextOffset() <= endOffset && segment.baseOffset() < endOffset) {
        return;
      }

      int position = segment.baseOffset() < endOffset ? positionOf(segment, endOffset) : 0;
      if (position > 0) {
        truncateSegment(segment, position);
        return;
      }
      context.deleteLater(segment);
    }
  }

  /** Returns the file position of the first batch whose last offset is at least {@code offset}. */
  private static int positionOf(LogSegment segment, long offset) {
    SegmentIndex index = segment.view().index();
    BlockIndex blocks = index.blocks().load();
    int block = blocks.floorBlock(offset - index.baseOffset());
    if (block == BlockIndex.NO_BLOCK) {
      return 0;
    }
    int position = blocks.position(block);
    int end = index.endPosition(blocks, block);
    BatchHeaderReader headers = new BatchHeaderReader(segment.file());
    while (position < end) {
      RecordBatch batch = headers.readAt(position);
      if (batch.lastOffset() >= offset) {
        return position;
      }
      position += (int) batch.sizeInBytes();
    }
    return position;
  }

  /** Returns the leader epoch of the last batch; negative if there is none. */
  static int lastEpoch(SegmentView segment) {
    SegmentIndex index = segment.index();
    BlockIndex blocks = index.blocks().load();
    int epoch = FollowPosition.NO_EPOCH;
    if (blocks.blockCount() > 0) {
      BatchHeaderReader headers = new BatchHeaderReader(segment.file());
      int position = blocks.position(blocks.blockCount() - 1);
      while (position < index.sizeBytes()) {
        RecordBatch batch = headers.readAt(position);
        epoch = batch.partitionLeaderEpoch();
        position += (int) batch.sizeInBytes();
      }
    }
    return epoch;
  }

  /**
   * Reads batch headers from a segment file into a reused buffer. {@link BatchFormat#RECORDS}, the
   * position of the first record in a batch, is also the size of the header.
   */
  private record BatchHeaderReader(SegmentFile file, ByteBuffer header, RecordBatch batch) {
    BatchHeaderReader(SegmentFile file) {
      this(file, ByteBuffer.allocate(BatchFormat.RECORDS), new RecordBatch());
    }

    RecordBatch readAt(int position) {
      file.read(position, BatchFormat.RECORDS, header);
      batch.wrap(header, 0);
      if (batch.magic() != BatchFormat.MAGIC_V2 || batch.sizeInBytes() < BatchFormat.RECORDS) {
        throw new CorruptFileException(
            file.path(), "byte " + position, "the header of a batch", "magic " + batch.magic());
      }
      return batch;
    }
  }

  private void truncateSegment(LogSegment segment, int sizeBytes) throws IOException {
    Path log = segment.file().path();
    Path copy = log.resolveSibling(log.getFileName() + SegmentNames.CLEANED);
    copy(segment.file(), 0, sizeBytes, copy);
    context.deleteLater(segment);
    Files.move(copy, log, StandardCopyOption.ATOMIC_MOVE);
    AtomicFile.forceDirectory(context.directory());
  }

  /** Durably copies a byte range to a new file. */
  static void copy(SegmentFile from, long position, int sizeBytes, Path to) throws IOException {
    ByteBuffer chunk = ByteBuffer.allocate(Math.min(sizeBytes, COPY_BUFFER_BYTES));
    try (FileChannel out =
        FileChannel.open(
            to,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      for (int copiedBytes = 0; copiedBytes < sizeBytes; copiedBytes += chunk.limit()) {
        from.read(
            position + copiedBytes, Math.min(chunk.capacity(), sizeBytes - copiedBytes), chunk);
        while (chunk.hasRemaining()) {
          out.write(chunk);
        }
      }
      out.force(true);
    }
  }
}
