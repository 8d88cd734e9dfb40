package io.whence.log.archive;

import io.whence.log.file.LogEvents;
import io.whence.log.file.SegmentNames;
import io.whence.log.index.BlockIndexFile;
import io.whence.log.index.LogMemory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoints and options for loading one partition of an archive (a broker's log directories,
 * opened read-only). Immutable.
 *
 * @param cleanShutdown whether the broker shut down cleanly, so that no recovery is needed
 * @param checkpointedLogStartOffset the entry in log-start-offset-checkpoint; null if absent
 * @param checkpointedRecoveryPoint the entry in recovery-point-offset-checkpoint; null if absent
 * @param checkpointedHighWatermark the entry in replication-offset-checkpoint; null if absent
 * @param cleanedOffset the offset below which compaction may have removed records
 * @param salvage whether to keep the data that follows a corrupt batch, instead of ending the log
 *     at that batch as broker recovery would
 * @param cacheDirectory where indexes are cached across restarts; null to disable the cache
 * @param memory the caches and budgets shared by all logs
 * @param events the listener that is notified when a reader finds corruption
 */
public record ArchiveLoadOptions(
    boolean cleanShutdown,
    @Nullable Long checkpointedLogStartOffset,
    @Nullable Long checkpointedRecoveryPoint,
    @Nullable Long checkpointedHighWatermark,
    long cleanedOffset,
    boolean salvage,
    @Nullable Path cacheDirectory,
    LogMemory memory,
    LogEvents events) {

  OptionalLong logStartOffset() {
    return checkpointedLogStartOffset == null
        ? OptionalLong.empty()
        : OptionalLong.of(checkpointedLogStartOffset);
  }

  long highWatermarkOrZero() {
    return checkpointedHighWatermark == null ? 0 : checkpointedHighWatermark;
  }

  OptionalLong recoveryPoint() {
    return checkpointedRecoveryPoint == null
        ? OptionalLong.empty()
        : OptionalLong.of(checkpointedRecoveryPoint);
  }

  Optional<Path> cacheFile(Path log) {
    return Optional.ofNullable(cacheDirectory)
        .map(
            directory ->
                directory.resolve(
                    String.valueOf(log.getFileName()).replace(SegmentNames.LOG, "")
                        + BlockIndexFile.SUFFIX));
  }
}
