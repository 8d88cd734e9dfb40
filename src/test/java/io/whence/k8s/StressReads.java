package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.v1.ClusterServiceGrpc;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.HistogramServiceGrpc;
import io.whence.v1.LogServiceGrpc;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionHistogram;
import io.whence.v1.ReadRecord;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TopicSummary;
import io.whence.v1.WindowAnswer;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** One caller's requests about topics, each compared with a scan of the {@link StressTopic}. */
record StressReads(StressCalls calls, Random random) {
  private static final List<String> POSITIONS =
      List.of("at_or_after", "at_or_before", "all_after", "earliest", "latest", "max_timestamp");

  private record Lookup(
      StressTopic topic, List<Integer> partitions, String position, long time, long endBefore) {
    String request() {
      String target = POSITIONS.indexOf(position) < 3 ? "epoch_ms: " + time : "";
      return "no_index: true queries {topic: '%s' partitions: %s position {%s {%s}}}"
          .formatted(topic, partitions, position, target);
    }

    void check(ResolveTimestampResponse response) {
      var result = response.getResults(0);
      if (!result.hasError()) {
        assertThat(result.getAnswersList())
            .map(TimestampAnswer::getPartition)
            .isEqualTo(partitions);
        result.getAnswersList().forEach(this::check);
      }
    }

    void check(TimestampAnswer answer) {
      if (answer.hasError()) {
        return;
      }
      int p = answer.getPartition();
      long end = topic.requiredEnd(answer.getBounds(), endBefore);
      OptionalLong expected =
          switch (position) {
            case "at_or_after" -> topic.scan(p, end, ms -> ms >= time).findFirst();
            case "at_or_before" -> topic.scan(p, end, ms -> ms <= time).max();
            case "all_after" ->
                LongStream.of(topic.scan(p, end, ms -> ms < time).max().orElse(-1) + 1)
                    .filter(offset -> offset < end)
                    .findFirst();
            case "earliest" -> OptionalLong.of(0);
            case "latest" -> OptionalLong.of(end);
            default ->
                LongStream.range(0, end)
                    .reduce((a, b) -> topic.timestamp(p, b) > topic.timestamp(p, a) ? b : a);
          };
      boolean found = answer.getOutcome() == Outcome.OUTCOME_FOUND;
      assertThat(found ? OptionalLong.of(answer.getOffset()) : OptionalLong.empty())
          .as("%s: %s", this, answer)
          .isEqualTo(expected);
      if (answer.hasRecord()) {
        assertThat(answer.getRecord().getTimestampMs())
            .isEqualTo(topic.timestamp(p, answer.getRecord().getOffset()));
      }
    }
  }

  private Lookup randomLookup(StressTopic topic) {
    String position = POSITIONS.get(random.nextInt(POSITIONS.size()));
    long time = random.nextInt(4) == 0 ? System.currentTimeMillis() : topic.pastTime(random);
    return new Lookup(topic, topic.somePartitions(random), position, time, topic.acknowledgedEnd());
  }

  void resolve(StressTopic topic) {
    Lookup lookup = randomLookup(topic);
    calls
        .of(ResolverServiceGrpc.getResolveTimestampMethod(), topic, lookup.request())
        .checkEach(lookup::check);
  }

  void stream(StressTopic topic) {
    List<Lookup> lookups = Stream.generate(() -> randomLookup(topic)).limit(3).toList();
    String[] requests = new String[lookups.size()];
    Arrays.setAll(
        requests, tag -> "tag: %d request {%s}".formatted(tag, lookups.get(tag).request()));
    var responses =
        calls
            .of(ResolverServiceGrpc.getStreamResolveTimestampMethod(), topic, requests)
            .checkEach(
                response -> {
                  if (!response.hasError()) {
                    lookups.get((int) response.getTag()).check(response.getResponse());
                  }
                });
    assertThat(responses).map(response -> response.getTag()).containsExactlyInAnyOrder(0L, 1L, 2L);
  }

  /** Waits for records that have not been written yet. */
  void watch(StressTopic topic) {
    var lookup =
        new Lookup(
            topic, topic.somePartitions(random), "at_or_after", System.currentTimeMillis(), 0);
    String request =
        "queries {topic: '%s' partitions: %s time {epoch_ms: %d}}"
            .formatted(topic, lookup.partitions, lookup.time);
    List<TimestampAnswer> answers =
        calls.of(ResolverServiceGrpc.getWatchTimestampMethod(), topic, request).responses().stream()
            .filter(event -> event.hasPartition())
            .map(event -> event.getPartition().getAnswer())
            .toList();
    answers.forEach(lookup::check);
    assertThat(answers)
        .allMatch(TimestampAnswer::hasRecord)
        .map(TimestampAnswer::getPartition)
        .containsExactlyInAnyOrderElementsOf(lookup.partitions);
  }

  void window(StressTopic topic) {
    window(topic, topic.somePartitions(random));
  }

  void window(StressTopic topic, List<Integer> partitions) {
    long from = topic.pastTime(random);
    long to = from + (1L << random.nextInt(8, 20));
    long endBefore = topic.acknowledgedEnd();
    String request =
        "no_index: true queries {topic: '%s' partitions: %s from {epoch_ms: %d} to {epoch_ms: %d}}"
            .formatted(topic, partitions, from, to);
    var responses =
        calls
            .of(ResolverServiceGrpc.getResolveWindowMethod(), topic, request)
            .checkEach(
                response ->
                    response.getResults(0).getAnswersList().stream()
                        .filter(answer -> !answer.hasError())
                        .forEach(answer -> checkWindow(topic, from, to, endBefore, answer)));
    assertThat(responses.get(0).getResults(0).getAnswersList())
        .map(WindowAnswer::getPartition)
        .isEqualTo(partitions);
  }

  private static void checkWindow(
      StressTopic topic, long from, long to, long endBefore, WindowAnswer answer) {
    long end = topic.requiredEnd(answer.getBounds(), endBefore);
    var inside =
        topic.scan(answer.getPartition(), end, ms -> ms >= from && ms < to).summaryStatistics();
    assertThat(answer.getOutcome() == Outcome.OUTCOME_FOUND)
        .as("%s: %s", inside, answer)
        .isEqualTo(inside.getCount() > 0);
    if (inside.getCount() > 0) {
      long length = inside.getMax() + 1 - inside.getMin();
      assertThat(
              List.of(
                  answer.getRange().getStartOffset(),
                  answer.getRange().getEndOffset(),
                  answer.getRecordCount(),
                  answer.getOutsideCount()))
          .as("%s", answer)
          .isEqualTo(
              List.of(inside.getMin(), inside.getMax() + 1, length, length - inside.getCount()));
    }
  }

  void offsets(StressTopic topic) {
    int partition = random.nextInt(topic.partitions);
    List<Long> offsets = random.longs(5, 0, topic.history).boxed().toList();
    String request =
        "queries {topic: '%s' partition: %d offsets: %s}".formatted(topic, partition, offsets);
    var response =
        calls.of(ResolverServiceGrpc.getResolveOffsetMethod(), topic, request).response();
    assertThat(response.getResults(0).getAnswersList())
        .map(answer -> answer.getRecord().getTimestampMs())
        .isEqualTo(offsets.stream().map(offset -> topic.timestamp(partition, offset)).toList());
  }

  /** This call is within the limits on counts, but its scans would fill the heap. */
  void tooManyOffsets(StressTopic topic) {
    String request =
        "queries {topic: '%s' offsets: %s}"
            .formatted(topic, LongStream.range(0, 100_000).boxed().toList());
    calls
        .of(ResolverServiceGrpc.getResolveOffsetMethod(), topic, request)
        .assertRejected("LIMIT_EXCEEDED");
  }

  /** Requests an estimate, which starts no index and is exact wherever there is one. */
  void histogram(StressTopic topic) {
    long from = topic.pastTime(random);
    long width = 10_000;
    int buckets = 6;
    long endBefore = topic.acknowledgedEnd();
    String request =
        "estimate: true topic: '%s' from {epoch_ms: %d} to {epoch_ms: %d} bucket_ms: %d"
            .formatted(topic, from, from + buckets * width, width);
    var response =
        calls.of(HistogramServiceGrpc.getGetHistogramMethod(), topic, request).response();
    assertThat(response.getPartitionsCount()).isEqualTo(topic.partitions);
    for (PartitionHistogram counts : response.getPartitionsList()) {
      long end = topic.requiredEnd(counts.getBounds(), endBefore);
      assertThat(counts.getCountsCount()).isEqualTo(buckets);
      for (int bucket = counts.getUnindexedBuckets(); bucket < buckets; bucket++) {
        long start = from + bucket * width;
        assertThat(counts.getCounts(bucket))
            .as("bucket %d of %s", bucket, counts)
            .isEqualTo(
                topic
                    .scan(counts.getPartition(), end, ms -> ms >= start && ms < start + width)
                    .count());
      }
    }
  }

  void read(StressTopic topic) {
    int partition = random.nextInt(topic.partitions);
    int offset = random.nextInt(topic.history);
    String request =
        "topic: '%s' partition: %d offset: %d max_records: 500".formatted(topic, partition, offset);
    var response = calls.of(LogServiceGrpc.getReadMethod(), topic, request).response();
    checkRecords(topic, partition, offset, response.getNextOffset(), response.getRecordsList());
  }

  void export(StressTopic topic) {
    int partition = random.nextInt(topic.partitions);
    int start = random.nextInt(topic.history);
    long end = topic.acknowledgedEnd();
    String request =
        "ranges {topic: '%s' partition: %d start_offset: %d end_offset: %d}"
            .formatted(topic, partition, start, end);
    List<ReadRecord> records =
        calls.of(ExportServiceGrpc.getExportRecordsMethod(), topic, request).responses().stream()
            .flatMap(response -> response.getChunksList().stream())
            .flatMap(chunk -> chunk.getRecordsList().stream())
            .toList();
    checkRecords(topic, partition, start, end, records);
  }

  private static void checkRecords(
      StressTopic topic, int partition, long start, long end, List<ReadRecord> records) {
    assertThat(records.size()).isPositive().isEqualTo(end - start);
    long offset = start;
    for (ReadRecord record : records) {
      assertThat(record.getInfo().getOffset()).isEqualTo(offset);
      assertThat(record.getInfo().getTimestampMs()).isEqualTo(topic.timestamp(partition, offset));
      assertThat(record.getValue().toByteArray()).isEqualTo(topic.value(partition, offset++));
    }
  }

  void describe(StressTopic topic) {
    String request = "topic: '%s' include_segments: true include_time_range: true".formatted(topic);
    var response = calls.of(LogServiceGrpc.getDescribeTopicMethod(), topic, request).response();
    assertThat(response.getPartitionsList())
        .map(partition -> partition.getPartition())
        .isEqualTo(topic.allPartitions());
  }

  List<TopicSummary> listTopics(List<StressTopic> expected) {
    var response =
        calls.of(LogServiceGrpc.getListTopicsMethod(), "", "include_activity: true").response();
    assertThat(response.getTopicsList())
        .map(topic -> topic.getTopic() + topic.getPartitionCount())
        .containsExactlyInAnyOrderElementsOf(
            expected.stream().map(topic -> topic.name + topic.partitions).toList());
    return response.getTopicsList();
  }

  void listNodes() {
    var response = calls.of(ClusterServiceGrpc.getListNodesMethod(), "", "").response();
    assertThat(response.getNodesList()).singleElement().matches(node -> node.getLocal());
  }

  void startIndex(StressTopic topic) {
    var response =
        calls.of(LogServiceGrpc.getStartIndexMethod(), topic, "topic: '" + topic + "'").response();
    assertThat(response.getTopic().getTopic()).isEqualTo(topic.name);
  }

  void dropIndex(StressTopic topic) {
    var response =
        calls.of(LogServiceGrpc.getDropIndexMethod(), topic, "topic: '" + topic + "'").response();
    assertThat(response.getTopic().getTopic()).isEqualTo(topic.name);
  }

  /** The overlay's source is not writable and has no Schema Registry. */
  void disabledRpcs(StressTopic topic) {
    String name = "topic: '" + topic + "'";
    String append = "entries {%s records {value: '%s'}}".formatted(name, "x".repeat(100_000));
    List.of(
            calls.of(LogServiceGrpc.getCreateTopicMethod(), "", name),
            calls.of(LogServiceGrpc.getDeleteTopicMethod(), "", name),
            calls.of(LogServiceGrpc.getAppendMethod(), "", append),
            calls.of(
                LogServiceGrpc.getTrimLogMethod(), "", "entries {" + name + " before_offset: 1}"))
        .forEach(call -> call.assertRejected("READ_ONLY_SOURCE"));
    calls
        .of(ExportServiceGrpc.getGetSchemaMethod(), "", name + " origin_" + name)
        .assertRejected("UNSUPPORTED");
  }
}
