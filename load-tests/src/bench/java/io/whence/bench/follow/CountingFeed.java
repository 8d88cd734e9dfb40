package io.whence.bench.follow;

import io.whence.kafka.KafkaFault;
import io.whence.kafka.protocol.fetch.FetchPosition;
import io.whence.kafka.protocol.fetch.FetchedBounds;
import io.whence.kafka.protocol.fetch.PartitionFeed;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import java.nio.ByteBuffer;

/**
 * A partition feed that discards fetched batches, optionally after decoding them, and runs a
 * callback when it reaches the end offset. Thread safety: single-writer.
 */
final class CountingFeed implements PartitionFeed {
  private final TopicPartition partition;
  private final TopicId topicId;
  private final boolean decode;
  private final long endOffsetToReach;
  private final Runnable onEnd;
  private final RecordBatch batch = new RecordBatch();
  private final RecordCursor cursor = new RecordCursor(64 << 20);
  private FetchPosition position = new FetchPosition(0, -1);
  private long checksum;

  CountingFeed(
      String topic,
      int partition,
      TopicId topicId,
      boolean decode,
      long endOffsetToReach,
      Runnable onEnd) {
    this.partition = new TopicPartition(topic, partition);
    this.topicId = topicId;
    this.decode = decode;
    this.endOffsetToReach = endOffsetToReach;
    this.onEnd = onEnd;
  }

  @Override
  public TopicPartition partition() {
    return partition;
  }

  @Override
  public TopicId topicId() {
    return topicId;
  }

  @Override
  public FetchPosition position() {
    return position;
  }

  @Override
  public void fetched(ByteBuffer batches, FetchedBounds bounds) {
    long previousOffset = position.nextOffset();
    for (int batchPosition = 0;
        batchPosition < batches.limit();
        batchPosition += (int) batch.sizeInBytes()) {
      batch.wrap(batches, batchPosition);
      if (decode) {
        decode();
      }
      position = new FetchPosition(batch.nextOffset(), batch.partitionLeaderEpoch());
    }
    if (previousOffset < endOffsetToReach && position.nextOffset() >= endOffsetToReach) {
      onEnd.run();
    }
  }

  private void decode() {
    if (!batch.isCrcValid()) {
      throw new IllegalStateException("CRC of the batch at " + batch.baseOffset());
    }
    cursor.reset(batch);
    while (cursor.next()) {
      checksum += cursor.offset() ^ cursor.timestampMs();
    }
  }

  @Override
  public void unchanged(FetchedBounds bounds) {}

  @Override
  public void diverged(int leaderEpoch, long endOffset) {
    throw new IllegalStateException("diverged at " + endOffset + " after " + checksum);
  }

  @Override
  public void outOfRange() {
    throw new IllegalStateException("out of range at " + position);
  }

  @Override
  public void failed(KafkaFault fault) {}
}
