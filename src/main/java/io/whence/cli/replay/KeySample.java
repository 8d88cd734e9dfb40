package io.whence.cli.replay;

import com.google.protobuf.ByteString;
import io.whence.cli.export.FramingFields;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Failure;
import io.whence.v1.PartitionDescription;
import io.whence.v1.ReadRecord;
import io.whence.v1.ReadRequest;
import io.whence.v1.ReadResponse;
import io.whence.v1.RecordHeader;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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
  private final Set<Integer> keySchemaIds = new TreeSet<>();
  private final Set<Integer> keySizes = new HashSet<>();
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
      keySchemaIds.add(prefixId(key, record.getHeadersList()));
      keySizes.add(key.size());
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

  boolean hasKeyPrefixes() {
    return !keySchemaIds.isEmpty() && !keySchemaIds.contains(0);
  }

  /** Returns the four-byte or eight-byte schema ID that a key seems to start with, or 0. */
  private static int prefixId(ByteString key, List<RecordHeader> headers) {
    if (key.size() < 5 || key.byteAt(0) != 0 || FramingFields.hasSchemaHeader("key", headers)) {
      return 0;
    }
    ByteBuffer id = key.substring(1).asReadOnlyByteBuffer();
    int first = id.getInt();
    return Math.max(0, first == 0 && id.remaining() >= Integer.BYTES ? id.getInt() : first);
  }

  /**
   * Returns a warning if no sampled key has the schema ID prefix of a copy's key. Kafka hashes and
   * compacts that prefix as part of the key.
   */
  Optional<String> schemaMismatch(ReplayRecord copy) {
    ByteString key = copy.data().getKey();
    int id = prefixId(key, copy.data().getHeadersList());
    // Binary longs and UUIDs can start like a schema ID, but rarely all like the same one.
    boolean binary =
        (key.size() == 8 || key.size() == 16)
            && keySizes.equals(Set.of(key.size()))
            && (id == 0 || keySchemaIds.size() > 1 || keySchemaIds.contains(0));
    if (binary || key.isEmpty() || keySchemaIds.isEmpty() || keySchemaIds.contains(id)) {
      return Optional.empty();
    }
    List<String> sampled = keySchemaIds.stream().limit(3).map(KeySample::describeId).toList();
    return Optional.of(
        ("has keys that start with %s, but the key of %s starts with %s; Kafka partitions and"
                + " compacts them as different keys, so export with --decode, give the keys the"
                + " destination's format and keySchemaId, and replay that file")
            .formatted(String.join(" or ", sampled), copy.location(), describeId(id)));
  }

  private static String describeId(int id) {
    return id == 0 ? "no schema ID" : "schema ID " + id;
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
