package io.whence.log.leader;

import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import java.util.List;

/** One or more records to append, in order, as one batch. */
public record AppendBatch(List<SourceRecord> records, CompressionCodec codec) {
  public AppendBatch {
    if (records.isEmpty()) {
      throw new IllegalArgumentException("records: a batch needs at least one record");
    }
    records = List.copyOf(records);
  }
}
