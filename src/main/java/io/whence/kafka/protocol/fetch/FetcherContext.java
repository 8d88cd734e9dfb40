package io.whence.kafka.protocol.fetch;

import io.whence.kafka.client.Connector;
import java.util.function.IntToLongFunction;
import org.apache.kafka.clients.consumer.ConsumerConfig;

/**
 * The dependencies shared by a fetcher's components.
 *
 * @param idleIntervalMs see {@link ReplicaFetcher#start}
 * @param worker the thread that passes fetched records to each partition's callbacks
 * @param inbox the queue of tasks for the fetcher's I/O thread
 */
record FetcherContext(
    String name,
    Connector connector,
    FetchLimits limits,
    IntToLongFunction idleIntervalMs,
    FetchEvents events,
    FeedWorker worker,
    FetcherInbox inbox) {
  long nowMs() {
    return connector.time().milliseconds();
  }

  long nanos() {
    return connector.time().nanoseconds();
  }

  /** Returns {@code client.rack}, which is empty if unset. */
  String rack() {
    return connector.config().getString(ConsumerConfig.CLIENT_RACK_CONFIG);
  }
}
