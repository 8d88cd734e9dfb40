package io.whence.commit.local;

import io.whence.commit.CommitRequest;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.commit.format.OffsetValue;
import io.whence.commit.format.OffsetsKey;
import io.whence.commit.format.OffsetsTopic;
import io.whence.commit.format.StoredResponse;
import io.whence.commit.rules.CommitValidation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.record.SourceRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Builds the {@code __consumer_offsets} records for offset commits and deletions. */
final class CommitRecords {
  /** An upper bound on a record's size, excluding its strings. */
  private static final long FIXED_BYTES = 150;

  private static final long MAX_UTF8_BYTES_PER_CHAR = 3;

  private CommitRecords() {}

  /**
   * Rejects a request whose record batch could exceed the size limit, before the batch is
   * allocated. The estimate counts the group ID, the writer (the committing client's name) and the
   * request ID once per record, because every record contains them.
   *
   * @throws WhenceException with {@code RECORD_TOO_LARGE} if the batch could be too large
   */
  static void requireWithinBatchLimit(CommitRequest request, CommitValidation validation) {
    long bytesPerRecord =
        FIXED_BYTES
            + MAX_UTF8_BYTES_PER_CHAR * (request.group().length() + request.writer().length())
            + MAX_UTF8_BYTES_PER_CHAR * request.requestId().length();
    long bytes = 0;
    for (CommitValidation.Write write : validation.writes()) {
      bytes +=
          bytesPerRecord
              + write.partition().topic().length()
              + MAX_UTF8_BYTES_PER_CHAR * write.committed().metadata().length();
    }
    if (bytes > OffsetsTopic.LARGEST_BATCH_BYTES) {
      throw WhenceException.of(
          ErrorReason.RECORD_TOO_LARGE,
          "entries: the commit needs up to "
              + bytes
              + " bytes and the batch limit is "
              + OffsetsTopic.LARGEST_BATCH_BYTES
              + "; send fewer entries, or use shorter names and metadata",
          "size_bytes",
          bytes,
          "limit_bytes",
          OffsetsTopic.LARGEST_BATCH_BYTES);
    }
  }

  /** Returns one offset record for each write, in order. */
  static List<SourceRecord> offsetRecords(
      CommitRequest request, CommitValidation validation, long nowMs) {
    List<SourceRecord> records = new ArrayList<>(validation.writes().size() + 1);
    Keys keys = new Keys(request.group());
    for (CommitValidation.Write write : validation.writes()) {
      CommittedOffset committed = write.committed();
      byte[] value =
          new OffsetValue(
                  committed.nextOffset(),
                  committed.storedLeaderEpoch(),
                  committed.metadata(),
                  committed.commitTimeMs(),
                  -1,
                  committed.storedTopicId())
              .toBytes();
      records.add(
          new SourceRecord(
              nowMs, keys.of(write.partition()), value, List.of(write.note().toHeader())));
    }
    return records;
  }

  /**
   * Returns the record that stores the response to a commit, so that a retry with the same request
   * ID receives the same response.
   *
   * @param fingerprint a hash of the request, used to detect a different request that reuses the ID
   */
  static SourceRecord responseRecord(
      CommitRequest request, CommitValidation validation, long fingerprint, long nowMs) {
    byte[] group = request.group().getBytes(StandardCharsets.UTF_8);
    return new SourceRecord(
        nowMs,
        OffsetsKey.request(group, request.requestId()),
        new StoredResponse(fingerprint, validation.results()).toBytes(),
        List.of());
  }

  static List<SourceRecord> tombstones(Group group, List<TopicPartition> partitions, long nowMs) {
    Keys keys = new Keys(group.name());
    List<SourceRecord> records = new ArrayList<>(partitions.size());
    for (TopicPartition partition : partitions) {
      records.add(new SourceRecord(nowMs, keys.of(partition), null, List.of()));
    }
    return records;
  }

  /**
   * Builds the record keys of one group. Consecutive partitions of the same topic reuse the encoded
   * topic name.
   */
  private static final class Keys {
    private final byte[] group;
    private String topic = "";
    private byte[] topicBytes = {};

    Keys(String group) {
      this.group = group.getBytes(StandardCharsets.UTF_8);
    }

    byte[] of(TopicPartition partition) {
      if (!partition.topic().equals(topic)) {
        topic = partition.topic();
        topicBytes = topic.getBytes(StandardCharsets.UTF_8);
      }
      return OffsetsKey.offset(group, topicBytes, partition.partition());
    }
  }
}
