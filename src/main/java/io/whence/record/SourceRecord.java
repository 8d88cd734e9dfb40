package io.whence.record;

import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A record to write. Its arrays are not copied and must not change.
 *
 * @param timestampMs epoch milliseconds; negative to let the log assign it
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared; copying payloads would be expensive.
public record SourceRecord(
    long timestampMs, byte @Nullable [] key, byte @Nullable [] value, List<Header> headers) {
  /** A record header, whose value may be null. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Header(String key, byte @Nullable [] value) {}

  public SourceRecord {
    headers = List.copyOf(headers);
  }

  public OptionalLong timestamp() {
    return timestampMs < 0 ? OptionalLong.empty() : OptionalLong.of(timestampMs);
  }
}
