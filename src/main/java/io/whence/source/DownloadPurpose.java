package io.whence.source;

/** Why a Kafka source downloads records. */
public enum DownloadPurpose {
  /** Catch-up and new records of indexed partitions. */
  FOLLOW,
  BACKFILL,
  /** Rereads of compacted topics. */
  COMPACTION,
  /** Lookups and lag outside the index. */
  LOOKUP,
  /** Read and ExportRecords. */
  READ
}
