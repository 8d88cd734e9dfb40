package io.whence.cli.export;

import io.whence.v1.ExportRange;
import io.whence.v1.ReadRecord;
import java.io.IOException;

/**
 * Receives exported records. Each range has the leader epoch, if known, with which a later call
 * resumes after that record or at that offset.
 */
public interface RecordSink {
  void accept(ExportRange range, ReadRecord record) throws IOException;

  /**
   * Reports that all matching records of the range below {@code nextOffset} have been delivered.
   */
  default void advance(ExportRange range, long nextOffset) {}
}
