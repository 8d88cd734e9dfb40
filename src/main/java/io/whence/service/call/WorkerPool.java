package io.whence.service.call;

/** Reads and writes have separate workers, so that neither can starve the other. */
public enum WorkerPool {
  LOOKUPS,
  WRITES
}
