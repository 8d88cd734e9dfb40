package io.whence.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.whence.multinode.Node;
import io.whence.multinode.Nodes;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResult;
import io.whence.v1.ResolveTimestampRequest;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** A topic with about one 100-byte record per second in each partition. */
record WideTopic(int partitions, int records) {
  static final String NAME = "wide";
  private static final long START_MS = 1_700_000_000_000L;
  private static final int RECORDS_PER_BATCH = 500;
  private static final int BATCHES_PER_REQUEST = 20;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[100]);

  /**
   * Creates and fills the topic, and waits until the Whence cluster and the single node have
   * indexed it.
   */
  void load(Nodes nodes, Node single, Random random) {
    nodes.get(0).calls().ok("CreateTopic", "topic: '" + NAME + "' partition_count: " + partitions);
    for (int first = 0; first < records; first += RECORDS_PER_BATCH) {
      AppendRequest.Builder request = AppendRequest.newBuilder();
      for (int partition = 0; partition < partitions; partition++) {
        AppendEntry.Builder entry =
            request.addEntriesBuilder().setTopic(NAME).setPartition(partition);
        for (int i = first; i < Math.min(records, first + RECORDS_PER_BATCH); i++) {
          entry
              .addRecordsBuilder()
              .setValue(VALUE)
              .setTimestampMs(START_MS + 1000L * i + random.nextInt(1000));
        }
        if (request.getEntriesCount() == BATCHES_PER_REQUEST || partition == partitions - 1) {
          assertThat(nodes.get(0).logs().append(request.build()).getResultsList())
              .allMatch(AppendResult::hasRange);
          request.clear();
        }
      }
    }
    awaitFetched(nodes.all(), 2);
    awaitFetched(List.of(single), 1);
    nodes.awaitServing();
    single.awaitServing(1);
  }

  private void awaitFetched(List<Node> nodes, int replicationFactor) {
    Nodes.await("the topic is indexed")
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () ->
                assertThat(
                        nodes.stream()
                            .mapToDouble(
                                node -> node.process().metric("whence_kafka_records_total"))
                            .sum())
                    .isGreaterThanOrEqualTo((double) replicationFactor * partitions * records));
  }

  /** Returns a lookup that finds this offset in every partition. */
  ResolveTimestampRequest lookup(int offset) {
    var request = ResolveTimestampRequest.newBuilder();
    request
        .addQueriesBuilder()
        .setTopic(NAME)
        .getPositionBuilder()
        .getAtOrAfterBuilder()
        .setEpochMs(START_MS + 1000L * offset);
    return request.build();
  }
}
