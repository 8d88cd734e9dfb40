package io.whence.source;

/** Why a Kafka source downloads records. */
public enum DownloadPurpose {
  /** The initial catch-up and the new records of indexed partitions. */
  FOLLOW,
  BACKFILL,
  /** Refetching compacted topics to detect records that the log cleaner removed. */
  COMPACTION,
  /** Lookups and lag calculations on offsets that are not indexed. */
  LOOKUP,
  /** The Read and ExportRecords RPCs. */
  READ
}
