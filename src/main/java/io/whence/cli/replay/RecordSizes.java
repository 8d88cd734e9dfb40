package io.whence.cli.replay;

import com.google.common.base.Utf8;
import com.google.protobuf.CodedOutputStream;
import io.whence.v1.RecordData;
import io.whence.v1.RecordHeader;

/** Computes the sizes of records without encoding them. */
final class RecordSizes {
  static final int BATCH_HEADER_BYTES = 61;

  private static final int RECORD_OVERHEAD_BYTES = 36;
  private static final int HEADER_OVERHEAD_BYTES = 15;

  private RecordSizes() {}

  /** Returns an upper bound of a record's size, both in a request and in a Kafka batch. */
  static int maxRecordBytes(RecordData record) {
    int size = RECORD_OVERHEAD_BYTES + record.getKey().size() + record.getValue().size();
    for (int i = 0; i < record.getHeadersCount(); i++) {
      RecordHeader header = record.getHeaders(i);
      // A UTF-16 code unit takes at most three bytes in UTF-8.
      size += HEADER_OVERHEAD_BYTES + 3 * header.getKey().length() + header.getValue().size();
    }
    return size;
  }

  /** Returns the size of an uncompressed Kafka batch that holds only this record. */
  static int singleRecordBatchBytes(RecordData record) {
    // The attributes, timestamp delta and offset delta take one byte each.
    int size =
        3
            + lengthPrefixedSize(record.getKey().size())
            + lengthPrefixedSize(record.getValue().size());
    size += CodedOutputStream.computeSInt32SizeNoTag(record.getHeadersCount());
    for (RecordHeader header : record.getHeadersList()) {
      size +=
          lengthPrefixedSize(Utf8.encodedLength(header.getKey()))
              + lengthPrefixedSize(header.getValue().size());
    }
    return BATCH_HEADER_BYTES + lengthPrefixedSize(size);
  }

  private static int lengthPrefixedSize(int bytes) {
    return CodedOutputStream.computeSInt32SizeNoTag(bytes) + bytes;
  }
}
