package io.whence.log.index;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes the sections that the .blockindex and .timeline files have in common. Thread-safe.
 *
 * <pre>
 * Segment summary:
 *   int64  base offset
 *   int64  next offset
 *   int32  size of the .log file in bytes
 *   int64  record count
 *   int64  count of records without a timestamp
 *   int64  minimum timestamp
 *   int64  maximum timestamp
 *   int64  how far timestamps are out of order, see {@link TimestampHealth}
 *   int64  largest maxTimestamp in any batch header
 *   int64  last offset of the first batch with that timestamp
 *   int64  maxTimestamp in the header of the segment's first batch
 * Transaction events (transactional data batches, and commit and abort markers):
 *   int32  event count, then per event: int8 kind, int64 producer ID, int64 offset
 * </pre>
 */
final class IndexBytes {
  static final int SEGMENT_SUMMARY_BYTES = 10 * Long.BYTES + Integer.BYTES;

  private static final int EVENT_BYTES = 1 + 2 * Long.BYTES;

  private IndexBytes() {}

  static void putSummary(ByteBuffer out, SegmentIndex index) {
    out.putLong(index.baseOffset()).putLong(index.nextOffset()).putInt(index.sizeBytes());
    TimestampHealth health = index.timestamps();
    out.putLong(health.recordCount()).putLong(health.withoutTimestampCount());
    out.putLong(health.minMs()).putLong(health.maxMs()).putLong(health.maxDisorderMs());
    out.putLong(index.headerMaxMs()).putLong(index.headerMaxOffset());
    out.putLong(index.firstBatchMaxMs());
  }

  /** Reads the summary section, and returns it as an index without blocks or transaction events. */
  static SegmentIndex getSummary(ByteBuffer in) {
    return new SegmentIndex(
        in.getLong(),
        in.getLong(),
        in.getInt(),
        BlockIndex.NONE,
        new TimestampHealth(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong()),
        List.of(),
        in.getLong(),
        in.getLong(),
        in.getLong());
  }

  /** Returns the number of bytes that {@link #putEvents} writes. */
  static int eventsBytes(SegmentIndex index) {
    return Integer.BYTES + index.transactions().size() * EVENT_BYTES;
  }

  static void putEvents(ByteBuffer out, SegmentIndex index) {
    out.putInt(index.transactions().size());
    for (TransactionEvent event : index.transactions()) {
      out.put((byte) event.kind().ordinal()).putLong(event.producerId()).putLong(event.offset());
    }
  }

  static List<TransactionEvent> getEvents(ByteBuffer in) {
    int count = in.getInt();
    if (count < 0 || (long) count * EVENT_BYTES > in.remaining()) {
      throw new IllegalArgumentException("event count " + count);
    }
    List<TransactionEvent> events = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      TransactionEvent.Kind kind = TransactionEvent.Kind.values()[in.get() & 3];
      events.add(new TransactionEvent(kind, in.getLong(), in.getLong()));
    }
    return List.copyOf(events);
  }

  static int crcOf(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }

  static int crcOf(byte[] bytes, int from, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, length);
    return (int) crc.getValue();
  }
}
