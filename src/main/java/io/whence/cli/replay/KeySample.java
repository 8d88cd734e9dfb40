package io.whence.cli.replay;

import com.google.protobuf.ByteString;
import io.whence.cli.export.FramingFields;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordHeader;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Recent keys of a topic, with the partitions in which the topic's own producers put them. Copies
 * from earlier replays are left out, because they show only what those replays chose. So are empty
 * keys, which librdkafka places at random. Not thread-safe.
 */
final class KeySample {

  /** The error reasons that a retry would not change. */
  private static final Set<String> UNREADABLE_REASONS =
      Set.of("PERMISSION_DENIED", "NOT_AUTHORIZED", "UNSUPPORTED");

  private final int partitionCount;
  private final Map<ByteString, Set<Integer>> partitionsByKey = new HashMap<>();
  private final Map<String, Boolean> allFramed = new HashMap<>();
  private final Set<Integer> keySchemaIds = new TreeSet<>();
  private final Set<Integer> keySizes = new HashSet<>();

  private String problem = "";
  private String problemReason = "";

  /** Creates an empty sample. */
  KeySample(int partitionCount) {
    this.partitionCount = partitionCount;
  }

  void setProblem(String message, String reason) {
    problem = message;
    problemReason = reason;
  }

  void add(ReadRecord record, int partition) {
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
    return UNREADABLE_REASONS.contains(problemReason);
  }

  /** Returns whether retention deleted records before they could be sampled. */
  boolean lostRecords() {
    return problemReason.equals("OFFSET_OUT_OF_RANGE");
  }
}
