package io.whence.cli.export;

import io.whence.v1.ExportRange;
import io.whence.v1.ReadRecord;
import java.io.IOException;

/** Receives exported records. */
interface RecordSink {
  void accept(ExportRange range, ReadRecord record) throws IOException;

  /**
   * Reports that all matching records of the range below {@code nextOffset} have been delivered.
   */
  default void advance(ExportRange range, long nextOffset) {}
}
