package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TimeWindow;
import io.whence.testkit.DeletionWarnings;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.TrimmedLog;
import io.whence.testkit.TrimmedLog.Shape;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.TimePoint;
import io.whence.v1.WindowAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Deletes records of every {@link Shape} in Kafka, and checks the warnings of a source that saw the
 * deletion, one that starts indexing afterwards and one without an index, also after a restart.
 */
final class DeletionRun {
  private static final String TOPIC = "trimmed";
  private static final Map<String, String> STARTS =
      Map.of("kafka", "earliest", "demand", "on-demand", "direct", "never");
  private static final int PARTITIONS_PER_SHAPE = 2;
  private static final int WINDOWS_PER_PARTITION = 15;

  private final KafkaBroker broker;
  private final Admin admin;
  private final Random random;
  private final List<TrimmedLog> logs = new ArrayList<>();
  private final DeletionWarnings warnings = new DeletionWarnings();

  DeletionRun(KafkaBroker broker, Admin admin, Random random) {
    this.broker = broker;
    this.admin = admin;
    this.random = random;
  }

  void run() throws Exception {
    long firstMs = System.currentTimeMillis() - Duration.ofHours(2).toMillis();
    for (Shape shape : Shape.values()) {
      for (int i = 0; i < PARTITIONS_PER_SHAPE; i++) {
        logs.add(TrimmedLog.random(shape, firstMs, random));
      }
    }
    write();
    try (Node node = new Node("server", broker.bootstrapServers(), List.of(), settings())) {
      awaitServed(node, /* isTrimmed= */ false);
      Map<TopicPartition, RecordsToDelete> starts = new HashMap<>();
      for (int i = 0; i < logs.size(); i++) {
        starts.put(
            new TopicPartition(TOPIC, i), RecordsToDelete.beforeOffset(logs.get(i).logStart()));
      }
      admin.deleteRecords(starts).all().get();
      check(node);
      node.restart();
      check(node);
    }
    warnings.verify();
  }

  private List<String> settings() {
    List<String> settings = new ArrayList<>();
    STARTS.forEach(
        (source, start) ->
            List.of("bootstrap=" + broker.bootstrapServers(), "start=" + start, "topics=" + TOPIC)
                .forEach(setting -> settings.add("whence.kafka." + source + "." + setting)));
    return settings;
  }

  private void write() {
    KafkaTopics.create(admin, new NewTopic(TOPIC, logs.size(), (short) 1));
    Map<String, Object> config = Map.of("bootstrap.servers", broker.bootstrapServers());
    try (KafkaProducer<byte[], byte[]> producer =
        KafkaProducers.create(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int partition = 0; partition < logs.size(); partition++) {
        for (long timestampMs : logs.get(partition).timestampsMs()) {
          producer.send(
              // The constructor rejects -1, which other clients can write.
              new ProducerRecord<byte[], byte[]>(TOPIC, partition, null, new byte[1]) {
                @Override
                public Long timestamp() {
                  return timestampMs;
                }
              });
        }
      }
    }
  }

  private void awaitServed(Node node, boolean isTrimmed) {
    Nodes.await("the replicas have the leaders' bounds")
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              for (int i = 0; i < logs.size(); i++) {
                WindowAnswer result = window(node, "kafka", i, new TimeWindow(0, Long.MAX_VALUE));
                TrimmedLog log = logs.get(i);
                assertThat(result.getOrigin().name()).isNotEqualTo("ORIGIN_BROKER");
                assertThat(result.getBounds().getEndOffset()).isEqualTo(log.timestampsMs().length);
                assertThat(result.getBounds().getLogStartOffset())
                    .isEqualTo(isTrimmed ? log.logStart() : 0);
              }
            });
  }

  private void check(Node node) {
    awaitServed(node, /* isTrimmed= */ true);
    node.awaitSourcesReady();
    for (String source : STARTS.keySet().stream().sorted().toList()) {
      for (int i = 0; i < logs.size() * WINDOWS_PER_PARTITION; i++) {
        TrimmedLog log = logs.get(i % logs.size());
        TimeWindow window = log.randomWindow(random);
        WindowAnswer result = window(node, source, i % logs.size(), window);
        assertThat(result.hasError()).as("%s: %s", source, result).isFalse();
        warnings.check(source, log, window, result.getStartCut());
        if (source.equals("kafka")) {
          assertThat(result.getUntimedCount()).isEqualTo(log.retainedUntimedCount());
        }
      }
    }
  }

  private static WindowAnswer window(Node node, String source, int partition, TimeWindow window) {
    var request = ResolveWindowRequest.newBuilder().setSource(source).setAllowUnusualTime(true);
    request
        .addQueriesBuilder()
        .setTopic(TOPIC)
        .addPartitions(partition)
        .setFrom(TimePoint.newBuilder().setEpochMs(window.fromMs()))
        .setTo(TimePoint.newBuilder().setEpochMs(window.toMs()));
    return node.resolver().resolveWindow(request.build()).getResults(0).getAnswers(0);
  }
}
