package io.whence.kafka.client;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * The leader and the log of a partition in a {@link ScriptedCluster}. All replicas share the log.
 */
public final class ScriptedPartition {
  private final List<MutableRecordBatch> batches = new CopyOnWriteArrayList<>();
  private volatile int leader = 1;
  private volatile int epoch;

  /** Appends one batch per record. Each record's timestamp is ten times its offset. */
  public void append(int records) {
    for (int i = 0; i < records; i++) {
      byte[] value = ("epoch " + epoch).getBytes(StandardCharsets.UTF_8);
      append(
          MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(10 * endOffset(), value)));
    }
  }

  /**
   * Appends a batch and returns its base offset. A retry by an idempotent producer is not appended
   * again.
   */
  public long append(MemoryRecords records) {
    MutableRecordBatch batch = records.batches().iterator().next();
    for (MutableRecordBatch earlier : batches) {
      if (batch.hasProducerId()
          && earlier.producerId() == batch.producerId()
          && earlier.baseSequence() == batch.baseSequence()) {
        return earlier.baseOffset();
      }
    }
    batch.setLastOffset(endOffset() + batch.countOrNull() - 1);
    batch.setPartitionLeaderEpoch(epoch);
    batches.add(batch);
    return batch.baseOffset();
  }

  /** Starts a new leader epoch. Broker -1 leaves the partition without a leader. */
  public void elect(int broker) {
    leader = broker;
    epoch++;
  }

  /**
   * Simulates an unclean leader election, which loses the records at and after {@code endOffset}.
   */
  public void electUnclean(int broker, long endOffset) {
    batches.removeIf(batch -> batch.baseOffset() >= endOffset);
    elect(broker);
  }

  public long endOffset() {
    return batches.isEmpty() ? 0 : batches.get(batches.size() - 1).nextOffset();
  }

  /** Returns all batches, starting with the batch that contains {@code offset}. */
  public ByteBuffer read(long offset) {
    List<MutableRecordBatch> selected =
        batches.stream().filter(batch -> batch.lastOffset() >= offset).toList();
    ByteBuffer bytes =
        ByteBuffer.allocate(selected.stream().mapToInt(MutableRecordBatch::sizeInBytes).sum());
    selected.forEach(batch -> batch.writeTo(bytes));
    return bytes.flip();
  }

  int leader() {
    return leader;
  }

  int epoch() {
    return epoch;
  }

  /** Returns the error for a request to a broker. The request's epoch is -1 if it has none. */
  Errors check(int broker, int requestEpoch) {
    if (requestEpoch >= 0 && requestEpoch < epoch) {
      return Errors.FENCED_LEADER_EPOCH;
    }
    return broker == leader ? Errors.NONE : Errors.NOT_LEADER_OR_FOLLOWER;
  }

  long offsetFor(long timestampMs) {
    return timestampMs == ListOffsetsRequest.LATEST_TIMESTAMP
        ? endOffset()
        : batches.stream()
            .filter(batch -> batch.maxTimestamp() >= timestampMs)
            .mapToLong(MutableRecordBatch::baseOffset)
            .findFirst()
            .orElse(-1);
  }

  /**
   * Returns the diverging epoch and its end offset if a fetcher at this position has records that
   * are not in this log.
   */
  Optional<EpochEndOffset> divergence(long fetchOffset, int lastFetchedEpoch) {
    EpochEndOffset lastCommonEpoch =
        new EpochEndOffset().setEpoch(lastFetchedEpoch).setEndOffset(0);
    for (MutableRecordBatch batch : batches) {
      if (batch.partitionLeaderEpoch() <= lastFetchedEpoch) {
        lastCommonEpoch.setEpoch(batch.partitionLeaderEpoch()).setEndOffset(batch.nextOffset());
      }
    }
    boolean diverges =
        lastCommonEpoch.epoch() < lastFetchedEpoch || lastCommonEpoch.endOffset() < fetchOffset;
    return lastFetchedEpoch >= 0 && diverges ? Optional.of(lastCommonEpoch) : Optional.empty();
  }
}
