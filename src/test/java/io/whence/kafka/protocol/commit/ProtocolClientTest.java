package io.whence.kafka.protocol.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.kafka.Deadline;
import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.ScriptedBroker;
import io.whence.kafka.client.ScriptedCluster;
import io.whence.kafka.client.ScriptedRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commit requests against scripted brokers. */
class ProtocolClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);
  private static final Duration MAX_IDLE = Duration.ofSeconds(60);
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  private final ScriptedCluster cluster = new ScriptedCluster(2);
  private final ClientFactory clients = cluster.clients();
  private final List<ProtocolClient> opened = new ArrayList<>();
  private final OffsetRequests requests = open();
  private int coordinator = 1;
  private IntFunction<Errors> commitErrors = attempt -> Errors.NONE;
  private int commits;

  @BeforeEach
  void script() {
    for (ScriptedBroker broker : List.of(cluster.broker(1), cluster.broker(2))) {
      broker.on(ApiKeys.FIND_COORDINATOR, request -> findCoordinator());
      broker.on(ApiKeys.OFFSET_FETCH, request -> offsetFetch(broker));
      broker.on(ApiKeys.OFFSET_COMMIT, this::offsetCommit);
    }
  }

  @AfterEach
  void close() {
    opened.forEach(ProtocolClient::close);
  }

  @Test
  void repeatedRequests_resendFindCoordinatorOnlyAfterCoordinatorMoves() {
    assertThat(fetch(requests)).isEqualTo(1);
    assertThat(fetch(requests)).isEqualTo(1);
    assertThat(count(ApiKeys.FIND_COORDINATOR)).isEqualTo(1);

    coordinator = 2;

    assertThat(fetch(requests)).isEqualTo(2);
    assertThat(count(ApiKeys.FIND_COORDINATOR)).isEqualTo(2);
  }

  @Test
  void coordinatorStops_requestGoesToNewCoordinator() {
    fetch(requests);
    cluster.broker(1).stop();
    coordinator = 2;

    assertThat(fetch(requests)).isEqualTo(2);
  }

  @Test
  void bootstrapAddressUnreachable_newClientUsesKnownBrokers() {
    var settings = Map.copyOf(clients.settings());
    clients.rememberBrokers(List.of(cluster.broker(2).node()));
    cluster.retireBootstrapAddress();

    assertThat(fetch(open(settings))).isEqualTo(1);
  }

  @Test
  void connectionIdleLongerThanMaxIdleTime_isNotReused() {
    fetch(requests);
    cluster.advance(MAX_IDLE.plusSeconds(1));
    cluster.dropConnectionsSilently();
    long startMs = cluster.nowMs();

    assertThat(requests.commit("g", offsets(1), deadline())).isEmpty();

    assertThat(cluster.nowMs() - startMs).isLessThan(1_000);
  }

  @Test
  void readRequestOnDroppedConnection_isRetriedOnNewConnection() {
    fetch(requests);
    cluster.dropConnectionsSilently();
    long startMs = cluster.nowMs();

    assertThat(fetch(requests)).isEqualTo(1);

    assertThat(cluster.nowMs() - startMs).isLessThan(TIMEOUT.toMillis() / 2);
  }

  @Test
  void authenticationFails_isNotRetriedUntilBackoffElapses() {
    cluster.broker(1).rejectLogins();
    cluster.broker(2).rejectLogins();
    assertThatThrownBy(() -> fetch(requests)).isInstanceOf(AuthenticationException.class);
    int logins = cluster.broker(1).logins() + cluster.broker(2).logins();
    cluster.broker(1).recover();
    cluster.broker(2).recover();

    assertThatThrownBy(() -> fetch(requests)).isInstanceOf(AuthenticationException.class);
    assertThat(cluster.broker(1).logins() + cluster.broker(2).logins()).isEqualTo(logins);

    cluster.advance(Duration.ofSeconds(2));
    assertThat(fetch(requests)).isEqualTo(1);
  }

  @Test
  void brokersDoNotRespond_commitTimesOut() {
    cluster.broker(1).silence();
    cluster.broker(2).silence();

    assertThatThrownBy(() -> requests.commit("g", offsets(1), Deadline.in(Duration.ofMillis(200))))
        .isInstanceOf(TimeoutException.class);
  }

  @Test
  void offsetFetchAndOffsetCommit_useApiVersion9WhichIdentifiesTopicsByName() {
    fetch(requests);
    requests.commit("g", offsets(1), deadline());

    for (ApiKeys api : List.of(ApiKeys.OFFSET_FETCH, ApiKeys.OFFSET_COMMIT)) {
      assertThat(cluster.broker(1).requests(api))
          .map(ScriptedRequest::version)
          .containsExactly((short) 9);
    }
  }

  @Test
  void commitSplitIntoSeveralRequests_failsPartway_reportsOnlyUncommittedOffsets() {
    commitErrors = attempt -> attempt == 0 ? Errors.NONE : Errors.UNKNOWN_MEMBER_ID;
    var offsets = offsets(20_000);

    var rejected = requests.commit("g", offsets, deadline());

    var first =
        (OffsetCommitRequestData) cluster.broker(1).requests(ApiKeys.OFFSET_COMMIT).get(0).body();
    first
        .topics()
        .get(0)
        .partitions()
        .forEach(sent -> offsets.remove(new TopicPartition("t", sent.partitionIndex())));
    assertThat(rejected.keySet()).isNotEmpty().isEqualTo(offsets.keySet());
    assertThat(rejected.values()).allMatch(UnknownMemberIdException.class::isInstance);
    assertThatThrownBy(() -> requests.commit("g", offsets, deadline()))
        .isInstanceOf(UnknownMemberIdException.class);
  }

  private OffsetRequests open() {
    return open(clients.settings());
  }

  private OffsetRequests open(Map<String, Object> base) {
    Map<String, Object> settings = new HashMap<>(base);
    settings.put("transaction.timeout.ms", "10000");
    settings.put("request.timeout.ms", (int) TIMEOUT.toMillis());
    settings.put("connections.max.idle.ms", MAX_IDLE.toMillis());
    ProtocolClient client = new ProtocolClient(clients, settings, TIMEOUT);
    opened.add(client);
    return new OffsetRequests(client);
  }

  private static Deadline deadline() {
    return Deadline.in(TIMEOUT);
  }

  /** Each broker reports its own ID as the committed offset. */
  private static long fetch(OffsetRequests requests) {
    return requests.fetch("g", List.of(PARTITION), true, deadline()).get(PARTITION).offset();
  }

  private static Map<TopicPartition, OffsetAndMetadata> offsets(int count) {
    Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
    for (int i = 0; i < count; i++) {
      offsets.put(new TopicPartition("t", i), new OffsetAndMetadata(i));
    }
    return offsets;
  }

  private int count(ApiKeys api) {
    return cluster.broker(1).requests(api).size() + cluster.broker(2).requests(api).size();
  }

  private ApiMessage findCoordinator() {
    var node = cluster.broker(coordinator).node();
    return new FindCoordinatorResponseData()
        .setCoordinators(
            List.of(
                new FindCoordinatorResponseData.Coordinator()
                    .setKey("g")
                    .setNodeId(node.id())
                    .setHost(node.host())
                    .setPort(node.port())));
  }

  private ApiMessage offsetFetch(ScriptedBroker broker) {
    var partition =
        new OffsetFetchResponseData.OffsetFetchResponsePartitions()
            .setCommittedOffset(broker.node().id());
    var topic =
        new OffsetFetchResponseData.OffsetFetchResponseTopics()
            .setName("t")
            .setPartitions(List.of(partition));
    Errors error = broker.node().id() == coordinator ? Errors.NONE : Errors.NOT_COORDINATOR;
    return new OffsetFetchResponseData()
        .setGroups(
            List.of(
                new OffsetFetchResponseData.OffsetFetchResponseGroup()
                    .setGroupId("g")
                    .setErrorCode(error.code())
                    .setTopics(List.of(topic))));
  }

  private ApiMessage offsetCommit(ScriptedRequest request) {
    return OffsetCommitRequest.getErrorResponse(
        (OffsetCommitRequestData) request.body(), commitErrors.apply(commits++));
  }
}
