package io.whence.bench;

/**
 * A client that sends one request at a time. Only {@link #call} is timed. Thread safety:
 * single-writer.
 */
public interface Caller {
  /** Builds the next request. */
  void prepare() throws Exception;

  /** Sends the request and waits for the response. */
  void call() throws Exception;

  /** Verifies the response. */
  void check();
}
