package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResult;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitResult;
import io.whence.v1.OffsetRange;
import io.whence.v1.RecordData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Appends out-of-order records and commits offsets through random nodes, and records which writes
 * were acknowledged. Thread-safe.
 */
final class WriteLoad {
  static final String TOPIC = "events";
  static final String GROUP = "lagging";
  static final long START_MS = 1_700_000_000_000L;

  /**
   * Record timestamps advance by this much per append request. A record can be up to five ticks out
   * of order.
   */
  static final long TICK_MS = 100;

  private final Nodes nodes;
  private final AtomicLong clockMs = new AtomicLong(START_MS);
  private final AtomicLong keys = new AtomicLong();
  private final AtomicInteger partitions = new AtomicInteger();
  private final Map<Integer, Long> ends = new ConcurrentHashMap<>();
  private final Map<Integer, Long> committed = new ConcurrentHashMap<>();
  private final Map<AppendEntry, AppendResult> results = new ConcurrentHashMap<>();

  WriteLoad(Nodes nodes, int partitionCount) {
    this.nodes = nodes;
    nodes
        .get(0)
        .calls()
        .ok("CreateTopic", "topic: '" + TOPIC + "' partition_count: " + partitionCount);
    partitions.set(partitionCount);
  }

  int partitions() {
    return partitions.get();
  }

  void usePartitions(int count) {
    partitions.set(count);
  }

  long clockMs() {
    return clockMs.get();
  }

  /** Returns the acknowledged log ends, by partition. */
  Map<Integer, Long> ends() {
    return Map.copyOf(ends);
  }

  Map<Integer, Long> committed() {
    return Map.copyOf(committed);
  }

  void append(Random random) {
    append(nodes.pick(random), random);
  }

  void append(Node node, Random random) {
    long nowMs = clockMs.addAndGet(TICK_MS);
    AppendRequest.Builder request = AppendRequest.newBuilder();
    for (int partition = 0; partition < partitions(); partition++) {
      AppendEntry.Builder entry =
          request.addEntriesBuilder().setTopic(TOPIC).setPartition(partition);
      for (int i = random.nextInt(3); i >= 0; i--) {
        entry
            .addRecordsBuilder()
            .setKey(ByteString.copyFromUtf8("k" + keys.incrementAndGet()))
            .setTimestampMs(nowMs - random.nextLong(5 * TICK_MS));
      }
    }
    try {
      for (AppendResult result : node.logs().append(request.build()).getResultsList()) {
        assertThat(result.hasRange() || result.getError().getRetriable()).as("%s", result).isTrue();
        results.put(request.getEntries(result.getPartition()), result);
        ends.merge(result.getPartition(), result.getRange().getEndOffset(), Math::max);
      }
    } catch (StatusRuntimeException e) {
      requireRetriable(e);
    }
  }

  void commit(Random random) {
    CommitOffsetRequest.Builder request = CommitOffsetRequest.newBuilder().setGroup(GROUP);
    for (int partition = 0; partition < partitions(); partition++) {
      request
          .addEntriesBuilder()
          .setTopic(TOPIC)
          .setPartition(partition)
          .setNextOffset(ends.getOrDefault(partition, 0L));
    }
    try {
      for (CommitResult result :
          nodes.pick(random).groups().commitOffset(request.build()).getResultsList()) {
        if (result.hasError()) {
          assertThat(result.getError().getRetriable()).as("%s", result).isTrue();
        } else {
          committed.merge(result.getPartition(), result.getOffsetNow(), Math::max);
        }
      }
    } catch (StatusRuntimeException e) {
      requireRetriable(e);
    }
  }

  /**
   * Rethrows a failure unless an outage can explain it: UNAVAILABLE, DEADLINE_EXCEEDED or a
   * transport error, which has a cause on the client.
   */
  static void requireRetriable(StatusRuntimeException failure) {
    Status.Code code = failure.getStatus().getCode();
    if (code != Status.Code.UNAVAILABLE
        && code != Status.Code.DEADLINE_EXCEEDED
        && failure.getCause() == null) {
      throw failure;
    }
  }

  /** Checks all writes against Kafka, and returns each partition's timestamps by offset. */
  List<long[]> verify(String bootstrap, Admin admin) throws Exception {
    List<List<RecordData>> logs = consume(bootstrap);
    Set<RecordData> stored = new HashSet<>();
    logs.forEach(
        log ->
            log.forEach(
                record -> assertThat(stored.add(record)).as("first copy of %s", record).isTrue()));
    results.forEach(
        (entry, result) -> {
          if (result.hasRange()) {
            OffsetRange range = result.getRange();
            assertThat(
                    logs.get(entry.getPartition())
                        .subList((int) range.getStartOffset(), (int) range.getEndOffset()))
                .as("%s", result)
                .isEqualTo(entry.getRecordsList());
          } else if (!result.getError().containsMetadata("outcome")) {
            assertThat(entry.getRecordsList()).as("%s", result).noneMatch(stored::contains);
          }
        });
    Map<Integer, Long> offsets = CommitHistory.stored(admin, GROUP);
    assertThat(committed)
        .isNotEmpty()
        .allSatisfy(
            (partition, offset) ->
                assertThat(offsets.get(partition)).isGreaterThanOrEqualTo(offset));
    System.out.printf(
        "%d acknowledged batches checked, %d records in Kafka%n",
        results.values().stream().filter(AppendResult::hasRange).count(), stored.size());
    return logs.stream()
        .map(log -> log.stream().mapToLong(RecordData::getTimestampMs).toArray())
        .toList();
  }

  private List<List<RecordData>> consume(String bootstrap) {
    List<TopicPartition> all =
        IntStream.range(0, partitions())
            .mapToObj(number -> new TopicPartition(TOPIC, number))
            .toList();
    List<List<RecordData>> logs =
        all.stream().<List<RecordData>>map(partition -> new ArrayList<>()).toList();
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "auto.offset.reset",
            "earliest",
            "max.poll.records",
            100_000);
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(all);
      Map<TopicPartition, Long> logEnds = consumer.endOffsets(all);
      Nodes.await("the topic is consumed")
          .until(
              () -> {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                  logs.get(record.partition())
                      .add(
                          RecordData.newBuilder()
                              .setKey(ByteString.copyFrom(record.key()))
                              .setTimestampMs(record.timestamp())
                              .build());
                }
                return all.stream()
                    .allMatch(partition -> consumer.position(partition) >= logEnds.get(partition));
              });
    }
    return logs;
  }
}
