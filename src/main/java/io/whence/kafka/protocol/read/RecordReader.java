package io.whence.kafka.protocol.read;

import io.whence.log.StoredRecord;
import io.whence.model.Cancellation;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads the records of one batch in offset order. */
interface RecordReader extends Closeable {
  /**
   * Returns the next record in {@code [startOffset, endOffset)}, or null if there is none.
   *
   * @throws io.whence.model.WhenceException {@code UNSUPPORTED} if it does not fit in the heap
   */
  @Nullable StoredRecord next(long startOffset, long endOffset, Cancellation cancellation)
      throws IOException;
}
