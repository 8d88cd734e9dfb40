package io.whence.cli.replay;

import com.google.protobuf.ByteString;
import io.whence.v1.ExportRange;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordData;
import io.whence.v1.RecordHeader;

/**
 * A copy of a record that the replay command writes to the destination topic. Immutable.
 *
 * @param partition the partition of the original record, or {@link #NO_PARTITION} if it is unknown
 * @param data the contents to write, including a final {@code whence.origin} header that identifies
 *     the original record
 * @param location where the original record was read (an offset or a line of a file), for use in
 *     error messages
 */
record ReplayRecord(int partition, RecordData data, String location) {
  static final int NO_PARTITION = -1;

  static final String ORIGIN_HEADER = "whence.origin";

  /** Returns the value of the origin header for a record that was read from a topic. */
  static String origin(String topic, int partition, long offset) {
    return topic + ":" + partition + ":" + offset;
  }

  static ReplayRecord of(int partition, RecordData.Builder data, String origin, String location) {
    data.addHeaders(
        RecordHeader.newBuilder().setKey(ORIGIN_HEADER).setValue(ByteString.copyFromUtf8(origin)));
    return new ReplayRecord(partition, data.build(), location);
  }

  static ReplayRecord of(ExportRange range, ReadRecord record) {
    RecordData.Builder data = RecordData.newBuilder();
    for (int i = 0; i < record.getHeadersCount(); i++) {
      data.addHeaders(record.getHeaders(i));
    }
    if (record.hasKey()) {
      data.setKey(record.getKey());
    }
    if (record.hasValue()) {
      data.setValue(record.getValue());
    }
    if (record.getInfo().hasTimestampMs()) {
      data.setTimestampMs(record.getInfo().getTimestampMs());
    }
    String origin = origin(range.getTopic(), range.getPartition(), record.getInfo().getOffset());
    return of(range.getPartition(), data, origin, origin);
  }
}
