package io.whence.commit.format;

import io.whence.commit.CommittedOffset;
import io.whence.commit.SequentialGroups;
import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.TopicPartition;
import io.whence.record.SourceRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The batch that one call wrote to the offsets topic. Immutable.
 *
 * @param position the batch's base offset
 * @param op the ID of the call
 * @param group the group of the first record
 * @param offsets one write per record; an empty value is a deletion
 * @param requestId the request whose response it stores; empty if there is none
 */
public record LoggedChange(
    long position, long op, String group, List<SequentialGroups.Write> offsets, String requestId) {

  /**
   * Reads a partition of the offsets topic. Each record's timestamp must be {@code startMs} plus
   * the ID of the call that wrote it.
   */
  public static List<LoggedChange> read(LogSnapshot log, long startMs) {
    List<LoggedChange> changes = new ArrayList<>();
    log.readAll(
        log.logStartOffset(),
        (batch, record) -> {
          if (changes.isEmpty() || last(changes).position() != batch.baseOffset()) {
            long op = record.timestampMs() - startMs;
            changes.add(new LoggedChange(batch.baseOffset(), op, "", List.of(), ""));
          }
          OffsetsKey key = OffsetsKey.parse(record.key());
          byte[] value = record.value();
          LoggedChange updated =
              key instanceof OffsetsKey.Offset offset
                  ? last(changes).plus(offset, committed(record.offset(), value, record.headers()))
                  : last(changes).withRequest((OffsetsKey.Request) key);
          changes.set(changes.size() - 1, updated);
          return true;
        },
        Cancellation.NONE);
    return changes;
  }

  private static LoggedChange last(List<LoggedChange> changes) {
    return changes.get(changes.size() - 1);
  }

  private static Optional<CommittedOffset> committed(
      long position, byte[] bytes, List<SourceRecord.Header> headers) {
    if (bytes == null) {
      return Optional.empty();
    }
    OffsetValue value = OffsetValue.parse(bytes);
    ChangeNote note = ChangeNote.find(headers).orElseThrow();
    return Optional.of(
        new CommittedOffset(
            value.nextOffset(),
            value.leaderEpoch(),
            value.metadata(),
            value.commitTimeMs(),
            value.expiryMs(),
            value.storedTopicId(),
            note.highestWriterEpoch(),
            note.renewal() ? note.previousPosition() : position));
  }

  private LoggedChange plus(OffsetsKey.Offset key, Optional<CommittedOffset> value) {
    List<SequentialGroups.Write> writes = new ArrayList<>(offsets);
    writes.add(new SequentialGroups.Write(new TopicPartition(key.topic(), key.partition()), value));
    return new LoggedChange(position, op, key.group(), List.copyOf(writes), requestId);
  }

  private LoggedChange withRequest(OffsetsKey.Request key) {
    return new LoggedChange(position, op, key.group(), offsets, key.requestId());
  }
}
