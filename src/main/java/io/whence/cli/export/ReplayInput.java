package io.whence.cli.export;

import io.whence.v1.ExportRange;
import java.io.Closeable;
import java.io.Flushable;
import java.io.IOException;

/** The records that a replay copies. */
interface ReplayInput extends Closeable {
  /** Receives the records of each range in order. */
  interface Sink extends Flushable {
    void add(Copy copy, ExportRange range, long offset) throws IOException;

    /** Reports that the range has nothing more to copy below an offset. */
    default void advance(ExportRange range, long nextOffset) {}

    /** Called between records, so that a slow input does not delay those already added. */
    @Override
    default void flush() throws IOException {}
  }

  /** Returns what identifies the input beyond the command's options. */
  String fingerprint() throws IOException;

  /** Checks the input, and fixes what a new replay will copy. */
  ReplayState plan(ReplayState.Identity identity, Destination destination)
      throws IOException, InterruptedException;

  /** Reads the records that remain. */
  void read(ReplayState state, Sink sink) throws IOException, InterruptedException;

  @Override
  default void close() throws IOException {}
}
