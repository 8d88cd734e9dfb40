package io.whence.kafka.protocol.commit;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidCommitOffsetSizeException;
import org.apache.kafka.common.errors.UnknownServerException;
import org.apache.kafka.common.utils.Utils;

/**
 * Splits a group's offsets over several requests. The coordinator writes each request as one record
 * batch, which must fit the max.message.bytes of the offsets topic.
 */
public final class OffsetBatches {
  /** Half of the brokers' default message size limit. */
  public static final int MAX_BYTES = 512 << 10;

  /** The size in bytes of the record header and of the fixed-size fields of the key and value. */
  private static final int RECORD_OVERHEAD = 80;

  private OffsetBatches() {}

  /**
   * Returns an upper bound on the size of one offset commit record in {@code __consumer_offsets}.
   */
  public static int recordBytes(String group, String topic, String metadata) {
    return RECORD_OVERHEAD + Utils.utf8Length(group) + topic.length() + Utils.utf8Length(metadata);
  }

  /**
   * Splits the offsets into batches and passes them to {@code sender} in order. A batch that the
   * broker rejects as too large is split further; any other failure is thrown immediately.
   */
  static void send(
      String group,
      List<Map.Entry<TopicPartition, OffsetAndMetadata>> offsets,
      Consumer<List<Map.Entry<TopicPartition, OffsetAndMetadata>>> sender) {
    int limit = MAX_BYTES;
    for (int from = 0; from < offsets.size(); ) {
      int to = from;
      int bytes = 0;
      do {
        bytes += recordBytes(group, offsets.get(to++));
      } while (to < offsets.size() && bytes + recordBytes(group, offsets.get(to)) <= limit);
      try {
        sender.accept(offsets.subList(from, to));
        from = to;
      } catch (UnknownServerException | InvalidCommitOffsetSizeException e) {
        // The broker's limit may be below the default. Nothing was written, so halve the batch.
        if (to - from == 1) {
          throw e;
        }
        limit = bytes / 2;
      }
    }
  }

  private static int recordBytes(
      String group, Map.Entry<TopicPartition, OffsetAndMetadata> offset) {
    return recordBytes(group, offset.getKey().topic(), offset.getValue().metadata());
  }
}
