package io.whence.kafka.protocol.logend;

import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.NetworkLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadFactory;

/**
 * Lists log ends without the admin client's per-call overhead, on connections that no fetch can
 * block. It serves only known leaders that respond promptly and without an error. It declines
 * everything else, so retries and error reporting stay with each batch's fallback. Thread-safe.
 */
public final class LogEndClient implements AutoCloseable {
  private final NetworkLoop<List<LogEndBatch>> loop;

  public LogEndClient(ClientFactory clients, Duration requestTimeout, ThreadFactory threads) {
    loop =
        new NetworkLoop<>(
            clients.connector("log-ends", requestTimeout),
            requestTimeout,
            threads,
            LogEndSession::new,
            (batches, cause) -> batches.forEach(LogEndBatch::decline));
  }

  /** Completes or declines every entry of a call's batches. Does not block. */
  public void submit(List<LogEndBatch> batches) {
    if (loop.isOpen()) {
      loop.submit(batches);
    } else {
      // Creating the client can take long, so start it only for later calls.
      batches.forEach(LogEndBatch::decline);
      loop.submit(List.of());
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
