package io.whence.cli.replay;

import io.whence.v1.ExportRange;
import java.io.Closeable;
import java.io.Flushable;
import java.io.IOException;

/** Supplies the records that the replay command copies, either from a topic or from a file. */
interface ReplayInput extends Closeable {
  /** Receives the records of each offset range in order. */
  interface Sink extends Flushable {
    void add(ReplayRecord copy, ExportRange range, long offset) throws IOException;

    /** Reports that all records of the range below {@code nextOffset} have been added. */
    default void advance(ExportRange range, long nextOffset) {}

    /**
     * Called between records, so that the sink can send buffered records while the input is slow.
     */
    @Override
    default void flush() throws IOException {}
  }

  /**
   * Returns text that identifies the input's contents, such as a file hash. A replay resumes only
   * if this text is unchanged.
   */
  String fingerprint() throws IOException;

  /** Validates the input, and determines the offset ranges that a new replay will copy. */
  ReplayState plan(ReplayState.Identity identity, Destination destination)
      throws IOException, InterruptedException;

  /** Passes the records that have not been copied yet, according to {@code state}, to the sink. */
  void read(ReplayState state, Sink sink) throws IOException, InterruptedException;

  @Override
  default void close() throws IOException {}
}
