package io.whence.model;

import java.util.HashMap;
import java.util.Map;

/** The errors of calls that read records. Each names its topic and partition. */
public final class ReadErrors {
  /** Identifies the failure by its text, which also survives a stopped scan and an older peer. */
  public static final String DELETED_DURING_REQUEST = "was deleted or truncated during the request";

  private ReadErrors() {}

  public static boolean isDeletedDuringRequest(RuntimeException failure) {
    return failure instanceof WhenceException e && e.getMessage().contains(DELETED_DURING_REQUEST);
  }

  public static WhenceException offsetOutOfRange(TopicPartition partition, long offset) {
    return WhenceException.of(
        ErrorReason.OFFSET_OUT_OF_RANGE,
        "offset %s of %s is outside the log, for example after retention or truncation; look up the offsets of the time range again"
            .formatted(offset, partition),
        "topic",
        partition.topic(),
        "partition",
        partition.partition(),
        "offset",
        offset);
  }

  /** Adds the partition to the message and metadata of an error that names no topic. */
  public static WhenceException in(TopicPartition partition, WhenceException error) {
    if (error.metadata().containsKey("topic")) {
      return error;
    }
    Map<String, String> metadata = new HashMap<>(error.metadata());
    metadata.put("topic", partition.topic());
    metadata.put("partition", Integer.toString(partition.partition()));
    return error.reworded(
        "partition %s of topic '%s': %s"
            .formatted(partition.partition(), partition.topic(), error.getMessage()),
        metadata);
  }
}
