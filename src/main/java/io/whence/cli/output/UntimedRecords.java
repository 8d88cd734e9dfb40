package io.whence.cli.output;

/**
 * Counts the records that match no time because they have no timestamp or no usable event time, and
 * warns about them. Not thread-safe.
 */
public final class UntimedRecords {
  private final PartitionSet partitions = new PartitionSet();
  private long count;

  public void add(String topic, int partition, long untimedCount) {
    if (untimedCount > 0) {
      partitions.add(topic, partition);
      count += untimedCount;
    }
  }

  public boolean isEmpty() {
    return count == 0;
  }

  public void warn(boolean isEventTime, OutputOptions output) {
    if (count > 0) {
      output.warn(
          "left out %s without %s in %s"
              .formatted(
                  Plurals.count(count, "record"),
                  isEventTime ? "a usable event time" : "a timestamp",
                  partitions));
    }
  }
}
