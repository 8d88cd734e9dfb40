package io.whence.kafka.protocol.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.Deadline;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.NetworkLoop;
import io.whence.kafka.client.ScriptedBroker;
import io.whence.kafka.client.ScriptedCluster;
import io.whence.kafka.protocol.commit.GroupRead.Kind;
import io.whence.kafka.protocol.commit.OffsetRequests.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shared reads against scripted brokers. Broker 1 is the coordinator of every group. */
class SharedReadSessionTest {
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  private final ScriptedCluster cluster = new ScriptedCluster(2);
  private final ScriptedBroker broker = cluster.broker(1);
  private final ClientFactory clients = cluster.clients(Map.of("transaction.timeout.ms", 10_000));
  private final ProtocolClient client =
      new ProtocolClient(clients, clients.settings(), Duration.ofHours(1));
  private final NetworkLoop<GroupRead> loop = client.newReadLoop(cluster.threads());
  private volatile long committedOffset = 1;
  private volatile boolean transactionOpen;

  @BeforeEach
  void script() {
    cluster.createTopic("t", 1);
    broker.on(
        ApiKeys.OFFSET_FETCH, request -> offsetFetch((OffsetFetchRequestData) request.body()));
  }

  @AfterEach
  void close() {
    loop.close();
    client.close();
  }

  @Test
  void queuedReads_shareOneRequestOfEachKind() {
    startRound();

    var reads = IntStream.range(0, 500).mapToObj(i -> read("g" + i)).toList();

    assertThat(reads).allMatch(read -> offset(read) == 1);
    assertThat(broker.requests(ApiKeys.OFFSET_FETCH)).hasSize(2);
    assertThat(broker.requests(ApiKeys.LIST_OFFSETS))
        .map(
            request ->
                ((ListOffsetsRequestData) request.body()).topics().get(0).partitions().size())
        .containsExactly(1, 1, 1, 1);
  }

  @Test
  void readQueuedDuringAnother_seesAnInterveningCommit() {
    GroupRead first = startRound();
    committedOffset = 2;

    GroupRead second = read(first.group());

    assertThat(offset(first)).isEqualTo(1);
    assertThat(offset(second)).isEqualTo(2);
  }

  @Test
  void openTransaction_hidesTheOffsetOnlyFromStableReads() {
    startRound();
    transactionOpen = true;

    GroupRead stable = read("a");
    GroupRead latest = read("b", Kind.LATEST_OFFSETS, 1, PARTITION);

    assertThat(result(stable).orElseThrow().committed()).isEmpty();
    assertThat(offset(latest)).isEqualTo(1);
  }

  @Test
  void deniedGroupOrUnknownPartition_affectsNoOtherGroup() {
    startRound();

    GroupRead denied = read("denied");
    GroupRead unknown = read("a", Kind.STABLE_OFFSETS, 1, new TopicPartition("t", 9));
    GroupRead healthy = read("b");

    assertThat(result(denied)).isEmpty();
    assertThat(result(unknown)).isEmpty();
    assertThat(offset(healthy)).isEqualTo(1);
  }

  @Test
  void hungLeader_delaysNoOtherGroup() {
    startRound();
    cluster.broker(2).silence();

    GroupRead hung = read("a", Kind.STABLE_OFFSETS, 2, PARTITION);

    assertThat(offset(read("b"))).isEqualTo(1);
    cluster.advance(SharedReadSession.MAX_WAIT);
    assertThat(result(read("c", Kind.STABLE_OFFSETS, 2, PARTITION))).isEmpty();
    assertThat(hung.isDone()).isFalse();
    assertThat(hung.await(Deadline.in(Duration.ZERO))).isEmpty();
  }

  @Test
  void brokerBeforeKafka3_readsFallBack() {
    broker.limitVersion(ApiKeys.OFFSET_FETCH, 7);
    startRound();

    assertThat(List.of(read("a"), read("b"))).allMatch(read -> result(read).isEmpty());

    assertThat(result(read("c"))).isEmpty();
    assertThat(broker.requests(ApiKeys.OFFSET_FETCH)).hasSize(1);
  }

  /** Connects to both brokers, and returns a read whose response is on its way. */
  private GroupRead startRound() {
    for (int id = 1; id <= 2; id++) {
      GroupRead connect = new GroupRead("connect");
      connect.addPart(cluster.broker(id).node(), Kind.LOG_ENDS, List.of(PARTITION));
      loop.submit(connect);
    }
    cluster.advance(Duration.ofSeconds(1));
    broker.delayResponses(Duration.ofMillis(20));
    GroupRead first = read("first");
    cluster.runUntil(() -> !broker.requests(ApiKeys.OFFSET_FETCH).isEmpty());
    assertThat(first.isDone()).isFalse();
    return first;
  }

  private GroupRead read(String group) {
    return read(group, Kind.STABLE_OFFSETS, 1, PARTITION);
  }

  private GroupRead read(String group, Kind kind, int leader, TopicPartition partition) {
    GroupRead read = new GroupRead(group);
    read.addPart(broker.node(), kind, List.of(PARTITION));
    read.addPart(cluster.broker(leader).node(), Kind.LOG_STARTS, List.of(partition));
    read.addPart(cluster.broker(leader).node(), Kind.LOG_ENDS, List.of(partition));
    loop.submit(read);
    return read;
  }

  private Optional<Snapshot> result(GroupRead read) {
    cluster.runUntil(read::isDone);
    return read.await(Deadline.in(Duration.ZERO));
  }

  private long offset(GroupRead read) {
    return result(read).orElseThrow().committed().get(PARTITION).offset();
  }

  private OffsetFetchResponseData offsetFetch(OffsetFetchRequestData request) {
    var partition = new OffsetFetchResponsePartitions().setCommittedOffset(committedOffset);
    if (transactionOpen && request.requireStable()) {
      partition.setErrorCode(Errors.UNSTABLE_OFFSET_COMMIT.code());
    }
    var topic = new OffsetFetchResponseTopics().setName("t").setPartitions(List.of(partition));
    var response = new OffsetFetchResponseData();
    for (var group : request.groups()) {
      Errors error =
          group.groupId().equals("denied") ? Errors.GROUP_AUTHORIZATION_FAILED : Errors.NONE;
      response
          .groups()
          .add(
              new OffsetFetchResponseGroup()
                  .setGroupId(group.groupId())
                  .setErrorCode(error.code())
                  .setTopics(List.of(topic)));
    }
    return response;
  }
}
