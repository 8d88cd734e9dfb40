package io.whence.commit.kafka.cluster;

import io.whence.commit.format.BytesReader;
import io.whence.commit.format.BytesWriter;
import io.whence.kafka.protocol.commit.KeyValue;
import io.whence.kafka.protocol.commit.PartitionClient;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * Encodes the records of the state topic, through which Whence nodes share commit results and reset
 * plans; see docs/storage-formats.md.
 */
final class StateFormat {
  private static final short VERSION = 0;

  /**
   * The size of a value's header: an int16 format version and an int64 expiry time. Every future
   * format version must start with this header.
   */
  private static final int HEADER_BYTES = 10;

  private static final int CHUNK_BYTES = PartitionClient.MAX_BATCH_BYTES;

  private StateFormat() {}

  static String key(String kind, String id) {
    return kind + "/" + id;
  }

  static String kind(String key) {
    return key.substring(0, Math.max(0, key.indexOf('/')));
  }

  /** Returns a value's expiry time. A value without a header counts as expired. */
  static long expiresAtMs(byte[] value) {
    return value.length < HEADER_BYTES ? 0 : ByteBuffer.wrap(value).getLong(Short.BYTES);
  }

  /**
   * Splits a payload into chunks, one per record. Each record contains the key of the next chunk.
   * The record with the first chunk is written last, so readers never find a partly written
   * payload.
   */
  static List<KeyValue> encode(String key, byte[] payload, long nowMs, long expiresAtMs) {
    List<KeyValue> records = new ArrayList<>();
    String nextKey = "";
    for (int from = (payload.length - 1) / CHUNK_BYTES * CHUNK_BYTES;
        from >= 0;
        from -= CHUNK_BYTES) {
      byte[] chunk =
          Arrays.copyOfRange(payload, from, Math.min(payload.length, from + CHUNK_BYTES));
      byte[] value =
          new BytesWriter(HEADER_BYTES + 1 + nextKey.length() + chunk.length)
              .writeShort(VERSION)
              .writeLong(expiresAtMs)
              .writeCompactString(nextKey)
              .writeBytes(chunk)
              .toBytes();
      nextKey = from == 0 ? key : key("chunk", UUID.randomUUID().toString());
      records.add(new KeyValue(nextKey, value, nowMs));
    }
    return records;
  }

  /** Reassembles a payload. Returns empty if any of its records has expired. */
  static Optional<byte[]> decode(String key, Function<String, Optional<byte[]>> values) {
    ByteArrayOutputStream payload = new ByteArrayOutputStream();
    Set<String> visited = new HashSet<>();
    for (String nextKey = key; !nextKey.isEmpty(); ) {
      Optional<byte[]> value = values.apply(nextKey);
      if (value.isEmpty()) {
        return Optional.empty();
      }
      BytesReader in = new BytesReader(value.get(), "state record");
      if (in.readShort() != VERSION || !visited.add(nextKey)) {
        throw WhenceException.of(
            ErrorReason.UNSUPPORTED_FORMAT,
            "a record in the state topic is corrupt or from a newer version; upgrade this node");
      }
      in.readLong();
      nextKey = in.readCompactString();
      payload.writeBytes(in.readRemaining());
    }
    return Optional.of(payload.toByteArray());
  }
}
