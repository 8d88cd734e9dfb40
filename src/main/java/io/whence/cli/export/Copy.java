package io.whence.cli.export;

import io.whence.v1.ExportRange;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordData;

/**
 * A record to replay. Thread safety: immutable.
 *
 * @param partition the original partition, or {@link #NO_PARTITION}
 * @param origin the value of the origin header
 * @param location names the record in errors
 */
record Copy(int partition, RecordData data, String origin, String location) {
  static final int NO_PARTITION = -1;

  static String origin(String topic, int partition, long offset) {
    return topic + ":" + partition + ":" + offset;
  }

  static Copy of(ExportRange range, ReadRecord record) {
    RecordData.Builder data = RecordData.newBuilder().addAllHeaders(record.getHeadersList());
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
    return new Copy(range.getPartition(), data.build(), origin, origin);
  }
}
