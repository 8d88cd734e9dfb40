package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.whence.k8s.StressRun.Action;
import io.whence.k8s.StressRun.Caller;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import io.whence.testkit.TextCalls;
import io.whence.v1.TopicSummary;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Overloads the sidecar with every RPC under live traffic. CONTRIBUTING.md lists the options. */
@Tag(Tags.EXTERNAL_TOOLS)
@EnabledOnOs(OS.LINUX)
class SidecarStressIT {
  private static final Duration DURATION =
      Duration.ofSeconds(Long.getLong("whence.stress.seconds", 20));
  private static final int CALLERS = Integer.getInteger("whence.stress.callers", 128);
  private static final String JVM_OPTIONS = System.getProperty("whence.stress.jvm", "");
  private static final int BURST_CALLERS = 64;

  /** A longer run writes more slowly, which bounds the disk space and the size of a scan. */
  private static final long INTERVAL_MS = Math.max(200, DURATION.toMillis() / 9_000);

  private final Random random = Seeds.random();
  private final StressTopic indexed =
      new StressTopic("indexed", 63, 1_000, 10, INTERVAL_MS, random.nextLong());
  private final StressTopic unindexed =
      new StressTopic("unindexed", 48, 1_000, 1_000, 10 * INTERVAL_MS, random.nextLong());
  private final StressTopic reindexed =
      new StressTopic("reindexed", 4, 1_000, 100, INTERVAL_MS, random.nextLong());
  private final StressTopic wide =
      new StressTopic("wide", 250, 10, 10, 300 * INTERVAL_MS, random.nextLong());
  private final List<StressTopic> topics = List.of(indexed, unindexed, reindexed, wide);

  @TempDir private Path directory;

  @Test
  void callersMixingEveryRpc_getRightResultsOrRetriableErrors() throws Exception {
    // Small segments let compaction keep up with the commits.
    try (KafkaBroker broker = KafkaBroker.start(Map.of("offsets.topic.segment.bytes", "16777216"));
        Admin admin = broker.admin();
        var producer =
            KafkaProducers.create(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer());
        SidecarProcess pod = new SidecarProcess(SidecarProcess.overlay(), directory)) {
      topics.forEach(topic -> KafkaTopics.create(admin, topic.name, topic.partitions));
      pod.environment.replace("WHENCE_KAFKA_PROD_TOPICS", ".*indexed|wide");
      // ResolveOffset has no no_index field, so it would start an index of every topic.
      pod.environment.put("WHENCE_KAFKA_PROD_INDEX_AFTER", "1000000");
      pod.environment.merge("JDK_JAVA_OPTIONS", " " + JVM_OPTIONS, String::concat);
      Process server = pod.start(broker.bootstrapServers());
      write(producer);
      pod.awaitSuccess(pod.container.getStartupProbe());
      ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
      ManagedChannel channel =
          ManagedChannelBuilder.forAddress("127.0.0.1", pod.grpcPort).usePlaintext().build();
      try {
        Future<?> traffic =
            writer.scheduleWithFixedDelay(() -> write(producer), 0, 100, TimeUnit.MILLISECONDS);
        stress(channel, server);

        assertThat(traffic).isNotDone();
        pod.run(pod.container.getLivenessProbe());
        assertThat(pod.log())
            .doesNotContain("java.lang.OutOfMemoryError", "OutOfDirectMemoryError");
        System.out.printf("peak resident memory: %d MiB%n", pod.peakResidentBytes() >> 20);
        assertThat(pod.peakResidentBytes()).isLessThan(pod.memoryLimitBytes());
      } finally {
        writer.shutdownNow();
        channel.shutdownNow();
        List<String> log = pod.log().lines().toList();
        log.subList(Math.max(0, log.size() - 30), log.size()).forEach(System.out::println);
      }
    }
  }

  private void stress(Channel channel, Process server) throws InterruptedException {
    Action oversized = new Action("oversized", caller -> caller.reads().tooManyOffsets(unindexed));
    new StressRun(channel, server::isAlive, List.of(oversized), Duration.ZERO).run(1, random);
    // After a rollout, the application's threads all start on a server that has no index.
    Action window =
        new Action("window", caller -> caller.reads().window(unindexed, unindexed.allPartitions()));
    new StressRun(channel, server::isAlive, List.of(window), Duration.ZERO)
        .run(BURST_CALLERS, random);
    Action index = new Action("start index", caller -> caller.reads().startIndex(indexed));
    new StressRun(channel, server::isAlive, List.of(index), Duration.ZERO).run(1, random);

    List<String> called =
        new StressRun(channel, server::isAlive, mix(), DURATION).run(CALLERS, random);

    assertThat(called)
        .containsExactlyInAnyOrderElementsOf(
            TextCalls.RPCS.stream().map(rpc -> rpc.getName()).toList());
  }

  private List<Action> mix() {
    List<Action> mix = new ArrayList<>();
    for (StressTopic topic : List.of(indexed, unindexed, reindexed)) {
      mix.add(new Action("resolve " + topic, caller -> caller.reads().resolve(topic)));
      mix.add(new Action("stream " + topic, caller -> caller.reads().stream(topic)));
      mix.add(new Action("window " + topic, caller -> caller.reads().window(topic)));
      mix.add(new Action("offsets " + topic, caller -> caller.reads().offsets(topic)));
      mix.add(new Action("histogram " + topic, caller -> caller.reads().histogram(topic)));
      mix.add(new Action("read " + topic, caller -> caller.reads().read(topic)));
      mix.add(new Action("export " + topic, caller -> caller.reads().export(topic)));
      mix.add(new Action("describe " + topic, caller -> caller.reads().describe(topic)));
      mix.add(new Action("lag " + topic, caller -> caller.group().lag(topic)));
      mix.add(new Action("reset " + topic, caller -> caller.group().reset(topic)));
    }
    mix.add(new Action("watch", caller -> caller.reads().watch(indexed)));
    mix.add(new Action("start index", caller -> caller.reads().startIndex(reindexed)));
    mix.add(new Action("drop index", caller -> caller.reads().dropIndex(reindexed)));
    mix.add(new Action("list topics", this::listTopics));
    mix.add(new Action("list nodes", caller -> caller.reads().listNodes()));
    mix.add(new Action("disabled RPCs", caller -> caller.reads().disabledRpcs(indexed)));
    mix.add(new Action("fetch offsets", caller -> caller.group().fetch(wide)));
    mix.add(new Action("list groups", caller -> caller.group().list(indexed)));
    mix.add(new Action("delete offsets", caller -> caller.group().deleteOffsets(indexed)));
    mix.add(new Action("delete group", caller -> caller.group().deleteGroup(wide)));
    mix.addAll(
        Collections.nCopies(10, new Action("commit", caller -> caller.group().commit(wide))));
    return mix;
  }

  private void listTopics(Caller caller) {
    assertThat(caller.reads().listTopics(topics))
        .filteredOn(TopicSummary::getIndexed)
        .map(TopicSummary::getTopic)
        .contains(indexed.name)
        .doesNotContain(unindexed.name);
  }

  private void write(Producer<byte[], byte[]> producer) {
    try {
      for (StressTopic topic : topics) {
        topic.writeDueRecords(producer);
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
