package io.whence.bench.follow;

/** Reads topics from their start to their end. */
interface Reader {
  /** Reads all records of a topic, and returns the elapsed nanoseconds, excluding shutdown. */
  long read(BenchTopic topic) throws Exception;
}
