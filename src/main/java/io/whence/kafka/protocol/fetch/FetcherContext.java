package io.whence.kafka.protocol.fetch;

import io.whence.kafka.client.Connector;
import org.apache.kafka.clients.consumer.ConsumerConfig;

/** The dependencies shared by a fetcher's components. */
record FetcherContext(
    String name,
    Connector connector,
    FetchLimits limits,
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
