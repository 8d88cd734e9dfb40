package io.whence.commit.format;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.Expected;
import io.whence.model.TopicId;
import java.util.ArrayList;
import java.util.List;

/**
 * The response to an offset commit request that has a request ID. It is stored as a record value in
 * the offsets topic, so that a retry of the request receives the same response. Immutable.
 *
 * <pre>
 *   int16 version 0, int64 fingerprint, int32 count, per result: int8 outcome,
 *   int64 previous offset, int64 current offset.
 *   A failed result adds: STRING reason, compact string message,
 *   unsigned varint metadata count, per entry: compact string name, compact string value
 * </pre>
 *
 * @param fingerprint a hash of the request, used to detect a different request that reuses the ID
 * @param results one result for each partition entry of the request, in request order
 */
public record StoredResponse(long fingerprint, List<CommitResult> results) {
  private static final int VERSION = 0;
  private static final int RESULT_BYTES = 17;
  private static final int HEADER_BYTES = 14;
  private static final int ESTIMATED_ENTRY_BYTES = 64;

  public StoredResponse {
    results = List.copyOf(results);
  }

  public byte[] toBytes() {
    BytesWriter out =
        new BytesWriter(HEADER_BYTES + RESULT_BYTES * results.size())
            .writeShort(VERSION)
            .writeLong(fingerprint)
            .writeInt(results.size());
    results.forEach(result -> CommitCodec.writeResult(result, out));
    return out.toBytes();
  }

  static StoredResponse parse(byte[] value) {
    BytesReader in = new BytesReader(value, "request value");
    short version = in.readShort();
    if (version != VERSION) {
      throw in.malformed("version " + VERSION, Short.toString(version));
    }
    long fingerprint = in.readLong();
    int count = in.readInt();
    List<CommitResult> results = new ArrayList<>(Math.max(0, Math.min(count, value.length)));
    for (int i = 0; i < count; i++) {
      results.add(CommitCodec.readResult(in));
    }
    return new StoredResponse(fingerprint, results);
  }

  /** Returns a hash of the request's contents that is stable across processes. */
  public static long fingerprintOf(CommitRequest request) {
    BytesWriter out =
        new BytesWriter(ESTIMATED_ENTRY_BYTES * request.entries().size())
            .writeByte(request.atomic() ? 1 : 0);
    request.entries().forEach(entry -> write(entry, out));
    return RequestKey.hash(out.toBytes()).high();
  }

  private static void write(CommitEntry entry, BytesWriter out) {
    TopicId topic = entry.topicId();
    out.writeCompactString(entry.partition().topic())
        .writeInt(entry.partition().partition())
        .writeLong(entry.nextOffset())
        .writeInt(entry.leaderEpoch())
        .writeCompactString(entry.metadata())
        .writeLong(entry.writerEpoch())
        .writeCompactString(topic == null ? "" : topic.toString())
        .writeByte((entry.allowRewind() ? 1 : 0) | (entry.allowOutOfRange() ? 2 : 0));
    write(entry.expected(), out);
  }

  private static void write(Expected expected, BytesWriter out) {
    if (expected instanceof Expected.Offset offset) {
      out.writeByte(1).writeLong(offset.offset());
    } else if (expected instanceof Expected.UnchangedSince change) {
      out.writeByte(2)
          .writeLong(change.committed().nextOffset())
          .writeLong(change.committed().changePosition());
    } else {
      out.writeByte(expected instanceof Expected.Nothing ? 3 : 0);
    }
  }
}
