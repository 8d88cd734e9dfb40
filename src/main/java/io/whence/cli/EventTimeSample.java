package io.whence.cli;

import io.whence.cli.options.Client;
import io.whence.cli.output.BadInputException;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.PartitionDescription;
import io.whence.v1.ReadRecord;
import io.whence.v1.ReadRequest;
import io.whence.v1.ReadResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The differences between the record timestamps and the event times in a sample of one partition.
 * An event time is a time stored in a record's key, value or header. The sample consists of short
 * runs of consecutive records, evenly spaced between the log start offset and the high watermark.
 * Not thread-safe.
 */
final class EventTimeSample {
  /**
   * The maximum number of reads per topic. It limits the cost of sampling, because each read
   * downloads at least one batch.
   */
  private static final int MAX_READS = 64;

  private static final int MAX_READS_PER_PARTITION = 16;
  private static final int MIN_READS_PER_PARTITION = 2;
  private static final int RECORDS_PER_READ = 100;
  private static final int BYTES_PER_READ = 256 << 10;

  private final int partition;
  private final List<Difference> differences = new ArrayList<>();
  private final Map<String, Integer> unusableCountsByCause = new TreeMap<>();

  /**
   * The record timestamp minus the event time, in milliseconds, of the record at {@code offset}.
   */
  record Difference(long offset, long ms) {}

  private EventTimeSample(int partition) {
    this.partition = partition;
  }

  /**
   * Samples the non-empty partitions, or an evenly spaced subset of them if there are too many.
   * {@code spec} specifies where a record stores its event time.
   */
  static List<EventTimeSample> collect(Client client, DescribeTopicResponse topic, String spec) {
    List<PartitionDescription> nonEmpty =
        topic.getPartitionsList().stream()
            .filter(description -> description.getHighWatermark() > description.getLogStartOffset())
            .toList();
    int count = Math.min(nonEmpty.size(), MAX_READS / MIN_READS_PER_PARTITION);
    int readsPerPartition = Math.min(MAX_READS_PER_PARTITION, MAX_READS / Math.max(1, count));
    ReadRequest request =
        ReadRequest.newBuilder()
            .setSource(topic.getTopic().getSource())
            .setTopic(topic.getTopic().getTopic())
            .setEventTime(spec)
            .setMaxRecords(RECORDS_PER_READ)
            .setMaxBytes(BYTES_PER_READ)
            .build();
    return IntStream.range(0, count)
        .mapToObj(
            i ->
                collect(
                    client, request, nonEmpty.get(i * nonEmpty.size() / count), readsPerPartition))
        .toList();
  }

  private static EventTimeSample collect(
      Client client, ReadRequest template, PartitionDescription log, int readsPerPartition) {
    EventTimeSample sample = new EventTimeSample(log.getPartition());
    long nextOffset = log.getLogStartOffset();
    long span = Math.max(0, log.getHighWatermark() - RECORDS_PER_READ - nextOffset);
    for (int i = 0; i < readsPerPartition && nextOffset < log.getHighWatermark(); i++) {
      long offset =
          log.getLogStartOffset() + Math.round((double) span * i / (readsPerPartition - 1));
      ReadRequest request =
          template.toBuilder()
              .setPartition(log.getPartition())
              .setOffset(Math.max(nextOffset, offset))
              .build();
      ReadResponse response = client.log(service -> service.read(request));
      if (response.getEventTime().isEmpty()) {
        throw new BadInputException(
            "--event-time", "the server does not support --event-time; upgrade it");
      }
      response.getRecordsList().forEach(sample::add);
      nextOffset = response.getNextOffset();
    }
    return sample;
  }

  private void add(ReadRecord record) {
    if (!record.hasEventTimeMs()) {
      unusableCountsByCause.merge(record.getEventTimeProblem(), 1, Integer::sum);
    } else if (!record.getInfo().hasTimestampMs()) {
      unusableCountsByCause.merge("the record has no Kafka timestamp", 1, Integer::sum);
    } else {
      long ms = record.getInfo().getTimestampMs() - record.getEventTimeMs();
      differences.add(new Difference(record.getInfo().getOffset(), ms));
    }
  }

  int partition() {
    return partition;
  }

  /** Returns the differences in ascending order. */
  List<Difference> differences() {
    return differences.stream().sorted(Comparator.comparingLong(Difference::ms)).toList();
  }

  /** Returns the number of records that lack a timestamp or an event time, grouped by cause. */
  Map<String, Integer> unusableCountsByCause() {
    return unusableCountsByCause;
  }

  int recordCount() {
    return differences.size()
        + unusableCountsByCause.values().stream().mapToInt(Integer::intValue).sum();
  }
}
