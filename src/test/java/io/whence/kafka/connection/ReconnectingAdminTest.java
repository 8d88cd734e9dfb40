package io.whence.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.junit.jupiter.api.Test;

class ReconnectingAdminTest {
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(6);

  private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 5_000_000_000L);
  private final List<FakeAdmin> clients = new ArrayList<>();
  private final AtomicLong credentialsVersion = new AtomicLong();
  private boolean canConnect = true;
  private Runnable onCreate = () -> {};
  private final ReconnectingAdmin admin =
      new ReconnectingAdmin(
          this::client, credentialsVersion::get, RESPONSE_TIMEOUT, REQUEST_TIMEOUT, nanos::get);

  @Test
  void regularResponses_clientIsNotReplaced() {
    call();
    for (int i = 0; i < 10; i++) {
      clients.get(0).responseCount++;
      advance(RESPONSE_TIMEOUT);
      call();
    }
    assertThat(clients).hasSize(1);
    assertThat(clients.get(0).calls).isEqualTo(11);
  }

  @Test
  void noResponseWithinTimeout_clientIsReplaced() {
    call();
    advance(RESPONSE_TIMEOUT.minusNanos(1));
    call();
    assertThat(clients).hasSize(1);
    advance(Duration.ofNanos(1));
    call();
    assertThat(clients).extracting(client -> client.calls).containsExactly(2, 1);
  }

  @Test
  void newCredentials_replaceTheClientOnce() {
    call();
    credentialsVersion.incrementAndGet();
    call();
    call();
    assertThat(clients).extracting(client -> client.calls).containsExactly(1, 2);
  }

  @Test
  void idlePeriodWithoutRequests_clientIsNotReplaced() {
    call();
    clients.get(0).responseCount++;
    advance(Duration.ofDays(1));
    call();
    advance(RESPONSE_TIMEOUT.minusNanos(1));
    call();
    assertThat(clients).hasSize(1);
  }

  @Test
  void clientReplaced_responseTimeoutRestartsForNewClient() {
    call();
    advance(RESPONSE_TIMEOUT);
    call();
    advance(RESPONSE_TIMEOUT.minusNanos(1));
    call();
    assertThat(clients).hasSize(2);
    advance(Duration.ofNanos(1));
    call();
    assertThat(clients).hasSize(3);
  }

  @Test
  void replacedClient_isClosedOnlyAfterRequestTimeoutElapses() {
    call();
    advance(RESPONSE_TIMEOUT);
    call();
    clients.get(1).responseCount++;
    advance(REQUEST_TIMEOUT);
    call();
    assertThat(clients.get(0).closeCount).isZero();
    advance(Duration.ofNanos(1));
    call();
    assertThat(clients).extracting(client -> client.closeCount).containsExactly(1, 0);
  }

  @Test
  void failedReplacement_keepsTheOldClientAndIsRetried() {
    call();
    advance(RESPONSE_TIMEOUT);
    canConnect = false;
    call();
    canConnect = true;
    call();
    assertThat(clients).extracting(client -> client.calls).containsExactly(2, 1);
  }

  @Test
  void close_closesAllClientsAndCreatesNoMore() {
    call();
    advance(RESPONSE_TIMEOUT);
    call();
    admin.close();
    assertThat(clients).extracting(client -> client.closeCount).containsExactly(1, 1);
    advance(RESPONSE_TIMEOUT);
    call();
    assertThat(clients).hasSize(2);
  }

  @Test
  void closingReplacedClients_doesNotBlockOtherCallers() throws Exception {
    call();
    advance(RESPONSE_TIMEOUT);
    call();
    clients.get(0).onClose = () -> CompletableFuture.runAsync(this::call).join();
    advance(REQUEST_TIMEOUT.plusNanos(1));
    clients.get(1).responseCount++;

    CompletableFuture.runAsync(this::call).get(10, TimeUnit.SECONDS);

    assertThat(clients).extracting(client -> client.calls).containsExactly(1, 3);
  }

  @Test
  void callDuringReplacement_doesNotBlockOrCreateSecondReplacement() throws Exception {
    call();
    advance(RESPONSE_TIMEOUT);
    onCreate = () -> CompletableFuture.runAsync(this::call).join();

    CompletableFuture.runAsync(this::call).get(10, TimeUnit.SECONDS);

    assertThat(clients).extracting(client -> client.calls).containsExactly(2, 1);
  }

  @Test
  void replacementCreatedDuringClose_isClosed() {
    call();
    advance(RESPONSE_TIMEOUT);
    onCreate = admin::close;
    call();
    assertThat(clients).extracting(client -> client.closeCount).containsExactly(1, 1);
  }

  private void call() {
    admin.client().listTopics();
  }

  private void advance(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  private Admin client() {
    if (!canConnect) {
      throw new KafkaException("No resolvable bootstrap urls");
    }
    Runnable callback = onCreate;
    onCreate = () -> {};
    callback.run();
    FakeAdmin client = new FakeAdmin();
    clients.add(client);
    return (Admin)
        Proxy.newProxyInstance(
            Admin.class.getClassLoader(),
            new Class<?>[] {Admin.class},
            (proxy, method, arguments) -> client.invoke(method.getName()));
  }

  /** A fake admin client's calls and response count. */
  private static final class FakeAdmin {
    private int calls;
    private int closeCount;
    private double responseCount;
    private Runnable onClose = () -> {};

    private Object invoke(String method) {
      switch (method) {
        case "metrics" -> {
          MetricName name =
              new MetricName(
                  "response-total", "admin-client-metrics", "", Map.of("client-id", "1"));
          return Map.of(name, metric(name));
        }
        case "close" -> {
          closeCount++;
          onClose.run();
        }
        default -> calls++;
      }
      return null;
    }

    private Metric metric(MetricName name) {
      return new Metric() {
        @Override
        public MetricName metricName() {
          return name;
        }

        @Override
        public Object metricValue() {
          return responseCount;
        }
      };
    }
  }
}
