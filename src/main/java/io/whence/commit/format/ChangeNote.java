package io.whence.commit.format;

import io.whence.commit.ChangeCause;
import io.whence.record.SourceRecord;
import java.util.List;
import java.util.Optional;

/**
 * A change note is the audit data that Whence stores in a header of an offset commit record. Kafka
 * preserves the header but ignores it. The data identifies the client that committed (the writer)
 * and points to the record of the previous change, so that the history of a committed offset can be
 * read backwards. Immutable.
 *
 * <pre>
 *   int8 version 1, int8 cause, int8 renewal flag, int64 previous offset, int64 previous position,
 *   int64 writer epoch (each -1 if absent), compact string writer, compact string request id
 * </pre>
 *
 * @param cause how the offset was changed
 * @param renewal whether the commit repeated the same offset and only refreshed the commit time. If
 *     so, {@code previousPosition} points to the record that originally set the offset.
 * @param previousOffset the previously committed offset; negative if there is none
 * @param previousPosition the log offset, within the offsets topic, of the previous change's
 *     record; negative if there is none
 * @param highestWriterEpoch the highest writer epoch (a fencing token supplied by the client) so
 *     far; negative if there is none
 * @param writer the identity of the client that committed
 * @param requestId the ID of the commit request; empty if it had none
 */
public record ChangeNote(
    ChangeCause cause,
    boolean renewal,
    long previousOffset,
    long previousPosition,
    long highestWriterEpoch,
    String writer,
    String requestId) {
  static final String HEADER = "whence";

  private static final int VERSION = 1;
  private static final int FIXED_BYTES = 29;
  private static final ChangeCause[] CAUSES = ChangeCause.values();

  public SourceRecord.Header toHeader() {
    byte[] value =
        new BytesWriter(FIXED_BYTES + writer.length() + requestId.length())
            .writeByte(VERSION)
            .writeByte(cause.ordinal())
            .writeByte(renewal ? 1 : 0)
            .writeLong(previousOffset)
            .writeLong(previousPosition)
            .writeLong(highestWriterEpoch)
            .writeCompactString(writer)
            .writeCompactString(requestId)
            .toBytes();
    return new SourceRecord.Header(HEADER, value);
  }

  /**
   * Parses the change note from a record's headers. Returns empty if the header is missing, as in
   * records written by Kafka.
   */
  public static Optional<ChangeNote> find(List<SourceRecord.Header> headers) {
    for (SourceRecord.Header header : headers) {
      byte[] value = header.value();
      if (header.key().equals(HEADER) && value != null) {
        return Optional.of(parse(value));
      }
    }
    return Optional.empty();
  }

  private static ChangeNote parse(byte[] value) {
    BytesReader in = new BytesReader(value, "header " + HEADER);
    byte version = in.readByte();
    byte cause = in.readByte();
    if (version != VERSION || cause < 0 || cause >= CAUSES.length) {
      throw in.malformed(
          "version 1 and a known change cause", "version " + version + " and cause " + cause);
    }
    return new ChangeNote(
        CAUSES[cause],
        in.readByte() == 1,
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readCompactString(),
        in.readCompactString());
  }
}
