package io.whence.service.group;

import io.whence.commit.CommitEntry;
import io.whence.commit.Expected;
import io.whence.model.TopicId;
import io.whence.model.TopicName;
import io.whence.model.TopicPartition;
import io.whence.service.call.CallLimits;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.v1.CommitOffsetRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates CommitOffset entries and batches them by group in one pass. Batches preserve request
 * order, so that the results of all groups can be returned in the order of the request's entries.
 * Not thread-safe.
 */
final class CommitBatches {
  /**
   * The maximum length of a group ID. Even at three UTF-8 bytes per character, it is within Kafka's
   * limit of 32,767 bytes.
   */
  static final int MAX_GROUP_CHARS = 1024;

  private static final int MAX_REQUEST_ID_CHARS = 128;

  private final CommitOffsetRequest request;
  private final List<Batch> batches = new ArrayList<>();
  private final Map<String, Batch> byGroup = new HashMap<>();

  /** The batch index of each entry. */
  private final int[] batchOfEntry;

  /** The previous entry's batch, cached because consecutive entries usually share a group. */
  private @Nullable Batch lastBatch;

  private String lastTopic = "";
  private String lastTopicIdText = "";
  private @Nullable TopicId lastTopicId;

  private CommitBatches(CommitOffsetRequest request) {
    this.request = request;
    batchOfEntry = new int[request.getEntriesCount()];
  }

  /** Validates and batches a request. Throws for the first invalid entry. */
  static CommitBatches of(CommitOffsetRequest request, CallLimits limits) {
    int count = request.getEntriesCount();
    FieldPath entries = FieldPath.of("entries");
    if (count == 0) {
      throw BadRequests.missing(entries, "specify at least one");
    }
    if (count > limits.partitions()) {
      throw BadRequests.tooMany(entries, count, limits.partitions(), "entries");
    }
    GroupChecks.requireMaxLength(
        request.getRequestId(), MAX_REQUEST_ID_CHARS, FieldPath.of("request_id"));
    GroupChecks.requireWriter(request.getWriter());
    CommitBatches batches = new CommitBatches(request);
    for (int i = 0; i < count; i++) {
      batches.add(i, request.getEntries(i));
    }
    batches.requireOneGroupIfAtomic();
    return batches;
  }

  /** Returns the batches, one for each group, in the order of their first entries. */
  List<Batch> all() {
    return batches;
  }

  int batchIndexOf(int entry) {
    return batchOfEntry[entry];
  }

  private void add(int index, io.whence.v1.CommitEntry entry) {
    Batch batch = findOrCreateBatch(index, entry);
    batchOfEntry[index] = batch.batchIndex;
    validateEntry(index, entry);
    TopicPartition partition = new TopicPartition(topic(entry), entry.getPartition());
    if (!batch.registerPartition(partition)) {
      throw duplicatePartitionError(index, batch, partition);
    }
    batch.entries.add(
        new CommitEntry(
            partition,
            entry.getNextOffset(),
            entry.hasLeaderEpoch() ? entry.getLeaderEpoch() : -1,
            entry.getMetadata(),
            expectedOffset(entry),
            entry.hasWriterEpoch() ? entry.getWriterEpoch() : -1,
            topicId(index, entry.getTopicId()),
            entry.getAllowRewind(),
            entry.getAllowOutOfRange()));
  }

  private Batch findOrCreateBatch(int index, io.whence.v1.CommitEntry entry) {
    String group = entry.getGroup().isEmpty() ? request.getGroup() : entry.getGroup();
    Batch last = lastBatch;
    if (last != null && last.group.equals(group)) {
      return last;
    }
    Batch batch = byGroup.get(group);
    if (batch == null) {
      requireGroup(index, group);
      batch = new Batch(batches.size(), group, batches.isEmpty() ? batchOfEntry.length : 1);
      batches.add(batch);
      byGroup.put(group, batch);
    }
    lastBatch = batch;
    return batch;
  }

  private void requireGroup(int index, String group) {
    boolean usesRequestGroup = request.getEntries(index).getGroup().isEmpty();
    FieldPath field = usesRequestGroup ? FieldPath.of("group") : path(index, "group");
    if (group.isEmpty()) {
      throw BadRequests.missing(
          path(index, "group"), "specify a group on the entry or on the request");
    }
    GroupChecks.requireMaxLength(group, MAX_GROUP_CHARS, field);
  }

  private static void validateEntry(int index, io.whence.v1.CommitEntry entry) {
    if (entry.getTopic().isEmpty()) {
      throw BadRequests.missing(path(index, "topic"), "specify a topic name");
    }
    if (entry.getTopic().length() > TopicName.MAX_LENGTH) {
      GroupChecks.requireKafkaString(entry.getTopic(), path(index, "topic"));
    }
    if (entry.getPartition() < 0) {
      throw negativeValueError(
          index, "partition", entry.getPartition(), "partition numbers start at 0");
    }
    if (!entry.hasNextOffset()) {
      throw BadRequests.missing(
          path(index, "next_offset"), "specify the offset of the next record to read");
    }
    if (entry.getNextOffset() < 0) {
      throw negativeValueError(
          index,
          "next_offset",
          entry.getNextOffset(),
          "specify the offset of the next record to read, or omit the entry");
    }
    validateEpochsAndExpectedOffset(index, entry);
  }

  private static void validateEpochsAndExpectedOffset(int index, io.whence.v1.CommitEntry entry) {
    if (entry.getLeaderEpoch() < 0) {
      throw negativeValueError(
          index, "leader_epoch", entry.getLeaderEpoch(), "leave it unset for none");
    }
    if (entry.getWriterEpoch() < 0) {
      throw negativeValueError(
          index, "writer_epoch", entry.getWriterEpoch(), "leave it unset for none");
    }
    if (entry.hasExpectedOffset() && entry.getExpectNoOffset()) {
      throw BadRequests.invalid(
          path(index, "expect_no_offset"), true, "expected_offset is also set; set only one");
    }
    if (entry.getExpectedOffset() < 0) {
      throw negativeValueError(
          index,
          "expected_offset",
          entry.getExpectedOffset(),
          "set expect_no_offset to require that no offset is committed yet");
    }
  }

  private static Expected expectedOffset(io.whence.v1.CommitEntry entry) {
    if (entry.getExpectNoOffset()) {
      return Expected.NOTHING;
    }
    return entry.hasExpectedOffset()
        ? new Expected.Offset(entry.getExpectedOffset())
        : Expected.ANYTHING;
  }

  /**
   * Returns the entry's topic name. Consecutive entries of the same topic share one string
   * instance, so that its hash code is computed only once.
   */
  private String topic(io.whence.v1.CommitEntry entry) {
    if (!entry.getTopic().equals(lastTopic)) {
      lastTopic = entry.getTopic();
    }
    return lastTopic;
  }

  private @Nullable TopicId topicId(int index, String text) {
    if (text.isEmpty()) {
      return null;
    }
    if (!text.equals(lastTopicIdText)) {
      try {
        lastTopicId = TopicId.parse(text);
      } catch (IllegalArgumentException e) {
        throw BadRequests.invalid(
            path(index, "topic_id"),
            text,
            "not a topic id (22 characters of URL-safe base64); get it from DescribeTopic");
      }
      lastTopicIdText = text;
    }
    return lastTopicId;
  }

  private RuntimeException duplicatePartitionError(
      int index, Batch batch, TopicPartition partition) {
    int first = 0;
    while (batchOfEntry[first] != batch.batchIndex || !entryHasPartition(first, partition)) {
      first++;
    }
    return BadRequests.invalid(
        FieldPath.of("entries", index),
        partition,
        "partition "
            + partition.partition()
            + " of topic '"
            + BadRequests.truncateForDisplay(partition.topic())
            + "' duplicates entries["
            + first
            + "]; specify each partition once per group");
  }

  private boolean entryHasPartition(int index, TopicPartition partition) {
    io.whence.v1.CommitEntry entry = request.getEntries(index);
    return entry.getPartition() == partition.partition()
        && entry.getTopic().equals(partition.topic());
  }

  private void requireOneGroupIfAtomic() {
    if (request.getAtomic() && batches.size() > 1) {
      throw BadRequests.invalid(
          FieldPath.of("atomic"),
          true,
          "the entries span "
              + batches.size()
              + " groups; send one request per group, or omit atomic");
    }
  }

  private static RuntimeException negativeValueError(
      int index, String name, long value, String remedy) {
    return BadRequests.invalid(path(index, name), value, value + " is negative; " + remedy);
  }

  private static FieldPath path(int index, String name) {
    return FieldPath.of("entries", index).child(name);
  }

  /** The entries of one group. Not thread-safe. */
  static final class Batch {
    private final int batchIndex;
    private final String group;
    private final List<CommitEntry> entries;

    /**
     * The partitions added so far, used to detect duplicates. The set stays null as long as all
     * entries belong to one topic and are in ascending partition order, because such entries cannot
     * contain a duplicate.
     */
    private @Nullable Set<TopicPartition> partitions;

    private Batch(int batchIndex, String group, int expectedCount) {
      this.batchIndex = batchIndex;
      this.group = group;
      entries = new ArrayList<>(expectedCount);
    }

    /** Returns false if the partition is a duplicate. */
    private boolean registerPartition(TopicPartition partition) {
      if (partitions == null) {
        TopicPartition last =
            entries.isEmpty() ? null : entries.get(entries.size() - 1).partition();
        if (last == null
            || (last.topic().equals(partition.topic())
                && last.partition() < partition.partition())) {
          return true;
        }
        partitions = new HashSet<>(entries.stream().map(CommitEntry::partition).toList());
      }
      return partitions.add(partition);
    }

    String group() {
      return group;
    }

    List<CommitEntry> entries() {
      return entries;
    }
  }
}
