package io.whence.kafka.protocol.logend;

import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.NetworkLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadFactory;

/**
 * Lists log end offsets without the admin client's per-call overhead, on connections that are not
 * shared with Fetch requests. It handles only partitions whose leader is known and responds
 * promptly without an error. All other partitions are passed to the fallback of their {@link
 * LogEndBatch}. The fallback is a slower lookup that handles retries and reports errors.
 * Thread-safe.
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
            (batches, cause) -> batches.forEach(LogEndBatch::passToFallback));
  }

  /**
   * Submits the lookups for one client RPC without blocking. Every partition in the batches is
   * eventually either completed or passed to the fallback.
   */
  public void submit(List<LogEndBatch> batches) {
    if (loop.isOpen()) {
      loop.submit(batches);
    } else {
      // Creating the network client can be slow. Pass these batches to the fallback, and submit an
      // empty list to start the client for later calls.
      batches.forEach(LogEndBatch::passToFallback);
      loop.submit(List.of());
    }
  }

  @Override
  public void close() {
    loop.close();
  }
}
