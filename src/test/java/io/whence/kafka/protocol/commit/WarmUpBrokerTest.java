package io.whence.kafka.protocol.commit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.whence.commit.ChangeCause;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.Entries;
import io.whence.commit.kafka.KafkaGroupOffsets;
import io.whence.commit.kafka.KafkaGroupOptions;
import io.whence.kafka.client.ClientFactory;
import io.whence.model.Cancellation;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;

class WarmUpBrokerTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /**
   * The warm-up ignores responses, so it would not notice that its commits end early. Version 1
   * would fail, because the broker does not offer AddOffsetsToTxn.
   */
  @Test
  void guardedCommit_succeedsInAVersion2Transaction() throws Exception {
    ExecutorService executor = Executors.newCachedThreadPool();
    try (WarmUpBroker broker = WarmUpBroker.start(Thread::new)) {
      Map<String, Object> client = broker.clientSettings();
      var requestIds = new KafkaGroupOptions.RequestCacheLimits(LIMIT, 1);
      var options =
          new KafkaGroupOptions(
              "s", client, LIMIT, InstantSource.system(), executor, "t-", requestIds);
      try (var offsets =
          KafkaGroupOffsets.open(
              options, new ClientFactory(client), Thread::new, Optional.empty())) {
        var entries = List.of(Entries.entry(0, 50), Entries.entry(3, 50));

        CommitReply reply =
            offsets.commit(
                new CommitRequest("g", entries, "", false, false, "", ChangeCause.COMMIT),
                Cancellation.NONE);

        assertThat(reply.durable()).succeedsWithin(LIMIT);
        assertThat(reply.results())
            .extracting(CommitResult::outcome)
            .containsOnly(CommitOutcome.COMMITTED);
        assertThat(offsets.commitWarnings()).isEmpty();
      }
    } finally {
      executor.shutdownNow();
    }
  }

  @Test
  void clientWithoutTheSecret_isDisconnected() throws Exception {
    try (WarmUpBroker broker = WarmUpBroker.start(Thread::new)) {
      var address =
          HostAndPort.fromString((String) broker.clientSettings().get("bootstrap.servers"));
      ByteBuffer request =
          new ApiVersionsRequest.Builder()
              .build((short) 0)
              .serializeWithHeader(new RequestHeader(ApiKeys.API_VERSIONS, (short) 0, "other", 1));
      try (Socket socket = new Socket(address.getHost(), address.getPort())) {
        socket
            .getOutputStream()
            .write(
                ByteBuffer.allocate(Integer.BYTES + request.remaining())
                    .putInt(request.remaining())
                    .put(request)
                    .array());

        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }
  }
}
