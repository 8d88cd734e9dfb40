package io.whence.bench.lookup;

/** Sends prepared lookup requests, one at a time. Thread safety: single-writer. */
interface LookupClient {
  /** Sends the request with this index and waits for the response. */
  void send(int index) throws Exception;

  /** Returns the offsets of the last response, in partition order. */
  long[] offsets() throws Exception;
}
