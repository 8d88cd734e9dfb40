package io.whence.kafka.client;

import io.whence.kafka.connection.KafkaClients;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * The sockets and the clock that Kafka's {@code NetworkClient} uses. Tests replace only the sockets
 * and the clock, so they still exercise the real client's version negotiation, timeouts, throttling
 * and reconnects.
 */
interface Network {
  Network TCP =
      new Network() {
        /** The response size limit, which is larger than any record batch. */
        private static final int MAX_RESPONSE_BYTES = 256 << 20;

        @Override
        public Time time() {
          return Time.SYSTEM;
        }

        @Override
        public Selectable open(AbstractConfig config, Metrics metrics, LogContext log) {
          return new Selector(
              MAX_RESPONSE_BYTES,
              config.getLong(CommonClientConfigs.CONNECTIONS_MAX_IDLE_MS_CONFIG),
              metrics,
              Time.SYSTEM,
              "whence",
              Map.of(),
              false,
              KafkaClients.channels(config),
              log);
        }
      };

  Time time();

  Selectable open(AbstractConfig config, Metrics metrics, LogContext log);
}
