package io.whence.cli.replay;

import com.google.protobuf.ByteString;
import io.whence.cli.export.FramingFields;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Failure;
import io.whence.v1.PartitionDescription;
import io.whence.v1.ReadRecord;
import io.whence.v1.ReadRequest;
import io.whence.v1.ReadResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Recent keys of a topic, with the partitions in which the topic's own producers put them. Copies
 * from earlier replays are left out, because they show only what those replays chose. So are empty
 * keys, which librdkafka places at random. Not thread-safe.
 */
final class KeySample {
  private static final int RECORDS_PER_READ = 64;
  private static final int ENOUGH_RECORDS = 512;
  private static final int MAX_READS = 64;
  private static final long MAX_BYTES = 16 << 20;

  /** The factor by which the distance from the log end grows while the reads find mostly copies. */
  private static final int DISTANCE_FACTOR = 8;

  /** The error reasons that a retry would not change. */
  private static final Set<String> UNREADABLE_REASONS =
      Set.of("PERMISSION_DENIED", "NOT_AUTHORIZED", "UNSUPPORTED");

  private final int partitionCount;
  private final Map<ByteString, Set<Integer>> partitionsByKey = new HashMap<>();
  private final Map<String, Boolean> allFramed = new HashMap<>();
  private int reads;
  private int ownRecords;
  private long bytes;
  private String problem = "";
  private boolean unreadable;

  /** Creates an empty sample. */
  KeySample(int partitionCount) {
    this.partitionCount = partitionCount;
  }

  /**
   * Samples a topic. A failed read ends the sample and sets its {@link #problem}.
   *
   * @param partitions all partitions of the topic
   * @param reader sends a Read request, after adding the source and the topic
   */
  static KeySample take(
      List<PartitionDescription> partitions, Function<ReadRequest.Builder, ReadResponse> reader) {
    KeySample sample = new KeySample(partitions.size());
    try {
      for (PartitionDescription partition : partitions) {
        if (partition.hasError()) {
          sample.problem = partition.getError().getMessage();
        } else {
          sample.readBackwards(partition, reader);
        }
      }
    } catch (CallFailedException e) {
      Failure failure = Failure.of(e);
      sample.problem = failure.message();
      sample.unreadable = UNREADABLE_REASONS.contains(failure.reason());
    }
    return sample;
  }

  private void readBackwards(
      PartitionDescription partition, Function<ReadRequest.Builder, ReadResponse> reader) {
    long logStart = partition.getLogStartOffset();
    long unreadEnd = partition.getHighWatermark();
    for (long distance = RECORDS_PER_READ;
        unreadEnd > logStart && !isFull();
        distance *= DISTANCE_FACTOR) {
      long start = Math.max(logStart, partition.getHighWatermark() - distance);
      ReadRequest.Builder request =
          ReadRequest.newBuilder()
              .setPartition(partition.getPartition())
              .setMaxRecords((int) Math.min(RECORDS_PER_READ, unreadEnd - start));
      // Without an offset, the read succeeds even if retention has just advanced the log start.
      ReadResponse response = reader.apply(start == logStart ? request : request.setOffset(start));
      reads++;
      bytes += response.getSerializedSize();
      List<ReadRecord> own =
          response.getRecordsList().stream().filter(record -> !isCopy(record)).toList();
      own.forEach(record -> add(record, partition.getPartition()));
      if (2 * own.size() > response.getRecordsCount()) {
        return;
      }
      unreadEnd = start;
    }
  }

  private boolean isFull() {
    return ownRecords >= ENOUGH_RECORDS || reads >= MAX_READS || bytes >= MAX_BYTES;
  }

  private static boolean isCopy(ReadRecord record) {
    return record.getHeadersList().stream()
        .anyMatch(header -> header.getKey().equals(ReplayRecord.ORIGIN_HEADER));
  }

  private void add(ReadRecord record, int partition) {
    ownRecords++;
    addFraming("key", record.getKey(), record);
    addFraming("value", record.getValue(), record);
    ByteString key = record.getKey();
    if (!key.isEmpty()) {
      partitionsByKey.computeIfAbsent(key, unused -> new HashSet<>()).add(partition);
    }
  }

  private void addFraming(String name, ByteString data, ReadRecord record) {
    if (!data.isEmpty()) {
      allFramed.merge(
          name, FramingFields.isFramed(name, data, record.getHeadersList()), Boolean::logicalAnd);
    }
  }

  /** Returns whether every sampled "key" or "value" seems to have a schema ID, and there is one. */
  boolean hasSchemas(String name) {
    return allFramed.getOrDefault(name, false);
  }

  /** Returns the number of distinct keys. */
  int size() {
    return partitionsByKey.size();
  }

  /** Returns the partitions in which a key was found, if any. */
  Set<Integer> partitionsOf(ByteString key) {
    return partitionsByKey.getOrDefault(key, Set.of());
  }

  /** Returns the number of keys that were found only in the partition that the rule gives them. */
  long countFitting(KeyPartitioner rule) {
    return partitionsByKey.entrySet().stream()
        .filter(key -> key.getValue().equals(Set.of(rule.partition(key.getKey(), partitionCount))))
        .count();
  }

  /** Returns why some records could not be read, or an empty string. */
  String problem() {
    return problem;
  }

  /** Returns whether the {@link #problem} is permanent, such as a missing permission. */
  boolean isUnreadable() {
    return unreadable;
  }
}
