package io.whence.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.Deadline;
import io.whence.multinode.Node;
import io.whence.multinode.Nodes;
import io.whence.testkit.KafkaBroker;
import io.whence.v1.Origin;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimestampAnswer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Times an all-partition lookup on a single node and on a three-node Whence cluster, alternating
 * between them.
 */
final class FanOutMeasurement {
  private static final List<String> JVM =
      List.of("-Xms512m", "-Xmx512m", "-XX:TieredStopAtLevel=4");

  private final WideTopic topic;
  private final Node node;
  private final List<Long> nanos = new ArrayList<>();
  private final Map<Origin, Integer> origins = new EnumMap<>(Origin.class);

  private FanOutMeasurement(WideTopic topic, Node node) {
    this.topic = topic;
    this.node = node;
  }

  static void run(WideTopic topic, Duration duration, Random random) throws IOException {
    try (KafkaBroker broker = KafkaBroker.start(Map.of());
        Nodes nodes = new Nodes(JVM);
        Node single =
            new Node(
                "single",
                broker.bootstrapServers(),
                JVM,
                List.of("whence.kafka.kafka.refresh=5s"))) {
      nodes.start(3, broker.bootstrapServers());
      topic.load(nodes, single, random);
      FanOutMeasurement singleNode = new FanOutMeasurement(topic, single);
      FanOutMeasurement threeNodes = new FanOutMeasurement(topic, nodes.get(1));
      Deadline warmUp = Deadline.in(duration.multipliedBy(3).dividedBy(4));
      Deadline end = Deadline.in(duration);
      while (!end.isExpired() || singleNode.nanos.isEmpty()) {
        boolean measured = warmUp.isExpired();
        int offset = random.nextInt(topic.records());
        singleNode.call(offset, measured);
        threeNodes.call(offset, measured);
      }
      singleNode.print("one node");
      threeNodes.print("three nodes");
      System.out.printf(
          "ratio of medians for %d partitions: %.2fx (goal: 3x)%n",
          topic.partitions(), threeNodes.millis(0.5) / singleNode.millis(0.5));
      assertThat(threeNodes.origins).containsKey(Origin.ORIGIN_PEER);
    }
  }

  private void call(int offset, boolean measured) {
    ResolveTimestampRequest request = topic.lookup(offset);
    long start = System.nanoTime();
    List<TimestampAnswer> results =
        node.resolver().resolveTimestamp(request).getResults(0).getAnswersList();
    long elapsed = System.nanoTime() - start;
    assertThat(results)
        .hasSize(topic.partitions())
        .allMatch(result -> result.hasRecord() && result.getOffset() == offset);
    if (measured) {
      nanos.add(elapsed);
      results.forEach(result -> origins.merge(result.getOrigin(), 1, Integer::sum));
    }
  }

  private double millis(double quantile) {
    Collections.sort(nanos);
    return nanos.get((int) (quantile * nanos.size())) / 1e6;
  }

  private void print(String label) {
    System.out.printf(
        "%s: p50 %.3f ms, p99 %.3f ms, %d calls, %s%n",
        label, millis(0.5), millis(0.99), nanos.size(), origins);
  }
}
