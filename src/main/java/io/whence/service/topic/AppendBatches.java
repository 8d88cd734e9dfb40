package io.whence.service.topic;

import com.google.protobuf.ByteString;
import io.whence.log.leader.AppendBatch;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.service.call.CallLimits;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.QueryChecks;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendRequest;
import io.whence.v1.RecordData;
import io.whence.v1.RecordHeader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates the entries of an Append call and converts them to batches. */
final class AppendBatches {
  /** Marks a record whose timestamp the log assigns. */
  private static final long NO_TIMESTAMP = -1;

  private AppendBatches() {}

  /** Returns one batch for each entry, in order. */
  static List<AppendBatch> of(AppendRequest request, CallLimits limits) {
    QueryChecks.requireNonEmpty(request.getEntriesList(), "entries");
    PartitionBudget entries = new PartitionBudget(limits.partitions(), "entries");
    PartitionBudget records = new PartitionBudget(limits.appendRecords(), "records");
    List<AppendBatch> batches = new ArrayList<>(request.getEntriesCount());
    for (int i = 0; i < request.getEntriesCount(); i++) {
      FieldPath field = FieldPath.of("entries", i);
      entries.add(1, field);
      records.add(request.getEntries(i).getRecordsCount(), field.child("records"));
      batches.add(batch(request.getEntries(i), field));
    }
    return batches;
  }

  private static AppendBatch batch(AppendEntry entry, FieldPath field) {
    QueryChecks.requireTopic(entry.getTopic(), field);
    QueryChecks.requirePartition(entry.getPartition(), field.child("partition"));
    if (entry.getRecordsCount() == 0) {
      throw BadRequests.missing(field.child("records"), "specify at least one");
    }
    List<SourceRecord> records = new ArrayList<>(entry.getRecordsCount());
    for (int i = 0; i < entry.getRecordsCount(); i++) {
      records.add(record(entry.getRecords(i), field, i));
    }
    return new AppendBatch(records, codec(entry, field));
  }

  private static SourceRecord record(RecordData data, FieldPath entry, int index) {
    if (data.hasTimestampMs() && data.getTimestampMs() < 0) {
      throw BadRequests.invalid(
          entry.child("records", index).child("timestamp_ms"),
          data.getTimestampMs(),
          data.getTimestampMs() + " is negative; omit it to use the server's clock");
    }
    SourceRecord.Header[] headers = new SourceRecord.Header[data.getHeadersCount()];
    for (int i = 0; i < headers.length; i++) {
      RecordHeader header = data.getHeaders(i);
      headers[i] =
          new SourceRecord.Header(header.getKey(), bytes(header.hasValue(), header.getValue()));
    }
    return new SourceRecord(
        data.hasTimestampMs() ? data.getTimestampMs() : NO_TIMESTAMP,
        bytes(data.hasKey(), data.getKey()),
        bytes(data.hasValue(), data.getValue()),
        List.of(headers));
  }

  private static byte @Nullable [] bytes(boolean present, ByteString bytes) {
    return present ? SharedBytes.of(bytes) : null;
  }

  private static CompressionCodec codec(AppendEntry entry, FieldPath field) {
    return switch (entry.getCompression()) {
      case COMPRESSION_UNSPECIFIED, COMPRESSION_NONE -> CompressionCodec.NONE;
      case COMPRESSION_GZIP -> CompressionCodec.GZIP;
      case COMPRESSION_SNAPPY -> CompressionCodec.SNAPPY;
      case COMPRESSION_LZ4 -> CompressionCodec.LZ4;
      case COMPRESSION_ZSTD -> CompressionCodec.ZSTD;
      case UNRECOGNIZED ->
          throw BadRequests.invalid(
              field.child("compression"),
              entry.getCompressionValue(),
              entry.getCompressionValue() + " is not a valid compression codec");
    };
  }
}
