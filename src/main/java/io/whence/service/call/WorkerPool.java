package io.whence.service.call;

/**
 * Identifies a pool of worker threads. Lookups and writes use separate pools, so that neither can
 * starve the other.
 */
public enum WorkerPool {
  LOOKUPS,
  WRITES
}
