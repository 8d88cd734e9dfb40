package io.whence.source.kafka;

import com.google.common.math.LongMath;
import io.whence.log.LogSnapshot;
import io.whence.log.SegmentInfo;
import io.whence.record.BatchFormat;
import io.whence.source.ExpectedDownload;
import io.whence.text.ByteSizes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The expected size of a source's index once its startup download has finished.
 *
 * @param memoryBytes the memory that all timelines would need with ordinary jitter
 * @param maxMemoryBytes the same if records are often hours late
 * @param budgetBytes the memory that the timelines of all sources may use
 * @param minDiskBytes the disk space if producers send large batches
 * @param maxDiskBytes the disk space if each batch has one record
 * @param volumeBytes the disk space that the index has already, plus the free space
 */
public record IndexForecast(
    long memoryBytes,
    long maxMemoryBytes,
    long budgetBytes,
    long minDiskBytes,
    long maxDiskBytes,
    long volumeBytes) {

  private static final double MEMORY_BYTES_PER_RECORD = 1.2;
  private static final int MAX_MEMORY_BYTES_PER_RECORD = 6;

  /** A record without its key and value, and its share of the index files. */
  private static final int MIN_DISK_BYTES_PER_RECORD = 9;

  private static final int MAX_DISK_BYTES_PER_RECORD = 18;

  /** Estimates the index that results from adding a download to the stored replicas. */
  static IndexForecast of(
      List<LogSnapshot> replicas, ExpectedDownload download, long budgetBytes, long freeBytes) {
    long timelineBytes =
        replicas.stream()
            .flatMap(log -> log.segments().stream())
            .mapToLong(SegmentInfo::timelineBytes)
            .sum();
    long storedBytes = timelineBytes + replicas.stream().mapToLong(LogSnapshot::sizeBytes).sum();
    long headerBytes = download.offsets() * BatchFormat.RECORDS;
    if (download.partitionsOfUnknownSize() == 0) {
      headerBytes = Math.min(headerBytes, download.bytes()); // Batch headers are not compressed.
    }
    return new IndexForecast(
        timelineBytes + Math.round(download.offsets() * MEMORY_BYTES_PER_RECORD),
        timelineBytes + download.offsets() * MAX_MEMORY_BYTES_PER_RECORD,
        budgetBytes,
        storedBytes + download.offsets() * MIN_DISK_BYTES_PER_RECORD,
        storedBytes + download.offsets() * MAX_DISK_BYTES_PER_RECORD + headerBytes,
        LongMath.saturatedAdd(storedBytes, freeBytes));
  }

  /** Returns a warning with a remedy if the volume may be too small. */
  Optional<String> volumeWarning(String source, Path directory) {
    if (maxDiskBytes <= volumeBytes) {
      return Optional.empty();
    }
    return Optional.of(
        ("the volume of %s may be too small: the index needs %s to %s, depending on the batch"
                + " size (less for compacted topics), and %s is available. Enlarge the volume, or limit"
                + " whence.kafka.%s.topics or .index-retention")
            .formatted(
                directory,
                ByteSizes.format(minDiskBytes),
                ByteSizes.format(maxDiskBytes),
                ByteSizes.format(volumeBytes),
                source));
  }
}
