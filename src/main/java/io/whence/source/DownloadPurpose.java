package io.whence.source;

/** Why a Kafka source downloads records. */
public enum DownloadPurpose {
  /** Replicating indexed partitions: the initial catch-up, and then their new records. */
  FOLLOW,
  /** Extending a replica to older offsets. */
  BACKFILL,
  /** Refetching compacted topics to detect records that the log cleaner removed. */
  COMPACTION,
  /** Lookups and lag calculations on offsets that are not indexed. */
  LOOKUP,
  /** The Read and ExportRecords RPCs. */
  READ
}
