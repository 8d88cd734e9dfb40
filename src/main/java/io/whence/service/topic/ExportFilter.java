package io.whence.service.topic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.whence.log.StoredRecord;
import io.whence.model.RecordStamp;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.v1.ExportRecordsRequest;
import java.util.Arrays;
import java.util.function.Predicate;

/** Builds the record filter of an export. */
final class ExportFilter {
  private static final int MAX_SUBSTRING_BYTES = 1024;

  private ExportFilter() {}

  static Predicate<StoredRecord> of(ExportRecordsRequest request) {
    if (request.hasFromMs() && request.hasToMs() && request.getToMs() < request.getFromMs()) {
      throw BadRequests.invalid(
          FieldPath.of("to_ms"), request.getToMs(), "must not precede from_ms");
    }
    Predicate<StoredRecord> filter = record -> isInWindow(record.stamp(), request);
    if (request.hasKey()) {
      byte[] key = request.getKey().toByteArray();
      filter = filter.and(record -> Arrays.equals(record.key(), key));
    }
    return request.hasContains() ? filter.and(containing(request.getContains())) : filter;
  }

  private static boolean isInWindow(RecordStamp stamp, ExportRecordsRequest request) {
    if (!stamp.hasTimestamp()) {
      return !request.hasFromMs() && !request.hasToMs();
    }
    return stamp.timestampMs() >= request.getFromMs()
        && (!request.hasToMs() || stamp.timestampMs() < request.getToMs());
  }

  private static Predicate<StoredRecord> containing(ByteString bytes) {
    if (bytes.size() > MAX_SUBSTRING_BYTES) {
      throw BadRequests.invalid(
          FieldPath.of("contains"),
          bytes.size(),
          bytes.size() + " bytes exceed the limit of " + MAX_SUBSTRING_BYTES);
    }
    // Latin-1 maps each byte to one character, so this is a search for bytes.
    String substring = bytes.toString(ISO_8859_1);
    return record -> {
      byte[] value = record.value();
      return value != null && new String(value, ISO_8859_1).contains(substring);
    };
  }
}
