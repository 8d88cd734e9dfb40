package io.whence.kafka.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.whence.kafka.connection.ClientCredentials;
import io.whence.testkit.MountedSecret;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ScriptedCluster cluster = new ScriptedCluster(1);
  private final ScriptedBroker broker = cluster.broker(1);
  private final ClientFactory clients = cluster.clients();
  private final Connector connector = clients.connector("test", TIMEOUT);

  /** Returns a request builder that allows the library's newest version, even an unstable one. */
  private static AbstractRequest.Builder<?> request() {
    return new AbstractRequest.Builder<>(ApiKeys.INIT_PRODUCER_ID, true) {
      @Override
      public AbstractRequest build(short version) {
        return new InitProducerIdRequest.Builder(
                new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(1))
            .build(version);
      }
    };
  }

  /**
   * Waits until broker 1 is in the metadata and connected, sends it a request and returns the
   * response.
   */
  private ClientResponse call(BrokerClient client) {
    long endMs = cluster.nowMs() + 60_000;
    while (client.metadata().fetch().nodeById(1) == null || !client.ready(broker.node())) {
      assertThat(cluster.nowMs()).as("connected in time").isLessThan(endMs);
      client.poll(20);
      client.throwIfLoginRejected();
    }
    List<ClientResponse> responses = new ArrayList<>();
    client.send(broker.node(), request(), (int) TIMEOUT.toMillis(), responses::add);
    while (responses.isEmpty()) {
      client.poll(20);
    }
    return responses.get(0);
  }

  private ClientResponse callOnNewClient() {
    try (BrokerClient client = connector.open()) {
      return call(client);
    }
  }

  @Test
  void brokerSupportsNewerApiVersion_requestUsesClientsMaximumVersion() {
    assertThat(request().latestAllowedVersion()).isGreaterThan((short) 5);

    assertThat(callOnNewClient().requestHeader().apiVersion()).isEqualTo((short) 5);
  }

  @Test
  void versionLookupForApiUnsupportedByClient_throwsErrorNamingTheApi() {
    assertThatThrownBy(() -> ProtocolVersions.newest(ApiKeys.DELETE_TOPICS))
        .hasMessageContaining("DELETE_TOPICS");
  }

  @Test
  void clientId_isConfiguredIdFollowedByConnectionPurpose() {
    assertThat(callOnNewClient().requestHeader().clientId()).isEqualTo("whence-test");
    Connector withClientId =
        cluster.clients(Map.of("client.id", "audit")).connector("lookups", TIMEOUT);
    assertThat(withClientId.config().getString("client.id")).isEqualTo("audit-lookups");
  }

  @Test
  void bootstrapAddressUnreachable_newClientConnectsToCachedBrokerAddresses() {
    callOnNewClient();
    cluster.retireBootstrapAddress();

    assertThat(callOnNewClient().hasResponse()).isTrue();
    assertThat(clients.settings())
        .containsEntry("bootstrap.servers", "127.0.0.1:9000,127.0.0.1:9001");
  }

  @Test
  void bootstrapAddressUnreachable_clientReconnectsAfterAllBrokersRestart() {
    try (BrokerClient client = connector.open()) {
      call(client);
      cluster.retireBootstrapAddress();
      broker.stop();
      for (int i = 0; i < 100; i++) {
        client.poll(100);
      }
      assertThat(client.metadata().fetch().isBootstrapConfigured()).isTrue();
      broker.recover();

      assertThat(call(client).hasResponse()).isTrue();
    }
  }

  @Test
  void knownBrokersUnreachable_clientUsesBootstrapAddress() {
    ScriptedCluster twoBrokerCluster = new ScriptedCluster(2);
    ClientFactory factory = twoBrokerCluster.clients();
    factory.rememberBrokers(List.of(twoBrokerCluster.broker(2).node()));
    twoBrokerCluster.broker(2).stop();

    try (BrokerClient client = factory.connector("test", TIMEOUT).open()) {
      for (int i = 0; i < 100; i++) {
        client.poll(100);
      }
      assertThat(client.metadata().fetch().nodeById(1))
          .isEqualTo(twoBrokerCluster.broker(1).node());
    }
  }

  @Test
  void connectionIdleLongerThanMaxIdleTime_isNotReused() {
    try (BrokerClient client =
        cluster
            .clients(Map.of("connections.max.idle.ms", "10000"))
            .connector("test", TIMEOUT)
            .open()) {
      call(client);
      int logins = broker.logins();
      cluster.advance(Duration.ofSeconds(9));
      call(client);
      assertThat(broker.logins()).as("logins within the limit").isEqualTo(logins);

      cluster.advance(Duration.ofSeconds(11));
      cluster.dropConnectionsSilently();

      assertThat(call(client).hasResponse()).isTrue();
    }
  }

  @Test
  void rejectedLogins_backOffExponentiallyUntilOneSucceeds() {
    broker.rejectLogins();
    for (int seconds : new int[] {1, 2, 4, 8, 16, 32, 60, 60}) {
      int logins = broker.logins();
      assertThatThrownBy(this::callOnNewClient).isInstanceOf(AuthenticationException.class);
      cluster.advance(Duration.ofSeconds(seconds).minusMillis(1));
      assertThatThrownBy(this::callOnNewClient).isInstanceOf(AuthenticationException.class);
      assertThat(broker.logins()).isEqualTo(logins + 1);
      cluster.advance(Duration.ofMillis(1));
    }
    broker.recover();
    callOnNewClient();

    broker.rejectLogins();
    assertThatThrownBy(this::callOnNewClient).isInstanceOf(AuthenticationException.class);
    broker.recover();
    cluster.advance(Duration.ofSeconds(1));
    assertThat(callOnNewClient().hasResponse()).isTrue();
  }

  @Test
  void newCredentials_endTheBackoffAndClearRejections(@TempDir Path directory) throws IOException {
    MountedSecret secret = new MountedSecret(directory);
    secret.put("client.properties", "plugin.secret=old").publish();
    try (ClientCredentials credentials = secret.credentials("127.0.0.1:9000")) {
      Connector rotating = cluster.clients(credentials.settings()).connector("test", TIMEOUT);
      broker.rejectLogins();
      try (BrokerClient client = rotating.open()) {
        assertThatThrownBy(() -> call(client)).isInstanceOf(AuthenticationException.class);
        assertThatThrownBy(rotating::open).isInstanceOf(AuthenticationException.class);
        Node rejecting = client.metadata().fetch().nodes().get(0);
        assertThat(client.loginFailure(rejecting)).isPresent();

        broker.recover();
        secret.put("client.properties", "plugin.secret=new").publish();
        await().until(() -> client.credentialsVersion() == 1);

        assertThat(client.loginFailure(rejecting)).isEmpty();
      }
      try (BrokerClient client = rotating.open()) {
        assertThat(call(client).hasResponse()).isTrue();
      }
    }
  }
}
