package io.whence.cli.export;

import io.whence.v1.ExportRange;
import io.whence.v1.ReadRecord;
import java.io.IOException;

/** Receives exported records. */
interface RecordSink {
  void accept(ExportRange range, ReadRecord record) throws IOException;

  /** Reports that the range has no more matches below an offset. */
  default void advance(ExportRange range, long nextOffset) {}
}
