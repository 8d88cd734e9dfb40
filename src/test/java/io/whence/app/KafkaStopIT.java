package io.whence.app;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import io.quarkus.runtime.configuration.DurationConverter;
import io.quarkus.runtime.configuration.MemorySize;
import io.quarkus.runtime.configuration.MemorySizeConverter;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import io.whence.app.config.WhenceConfig;
import io.whence.lag.LagMonitors;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.ops.KafkaMetrics;
import io.whence.service.peer.Peers;
import io.whence.source.LogSource;
import io.whence.source.SourceHealth.State;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shutdown while the Kafka brokers hang. */
@Tag(Tags.SLOW)
class KafkaStopIT {
  private static final List<String> NAMES = List.of("east", "west");

  /** Above the sum of the shutdown timeouts, and far below the request timeout. */
  private static final Duration HANG_LIMIT = Duration.ofSeconds(40);

  @TempDir private Path directory;
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  private SourceLifecycle lifecycle(String name, WhenceConfig config, KafkaMetrics metrics) {
    return new KafkaLifecycle(
        name,
        config.kafka().get(name),
        directory.resolve(name),
        config.groups(),
        new SharedKafkaResources(
            InstantSource.system(),
            LogEvents.NOOP,
            LogMemory.defaults(),
            metrics,
            Peers.NONE,
            new LagMonitors(InstantSource.system()),
            false),
        Optional.empty());
  }

  private static WhenceConfig config(KafkaBroker broker) {
    Map<String, String> settings = new HashMap<>();
    for (String name : NAMES) {
      String prefix = "whence.kafka." + name;
      settings.put(prefix + ".bootstrap", broker.bootstrapServers());
      settings.put(prefix + ".lanes", "8");
      settings.put(prefix + ".request-timeout", "1h");
      settings.put(prefix + ".refresh", "200ms");
      settings.put(prefix + ".lag-interval", "200ms");
      settings.put(prefix + ".compaction-check", "1s");
    }
    return new SmallRyeConfigBuilder()
        .withConverter(Duration.class, 200, new DurationConverter())
        .withConverter(MemorySize.class, 200, new MemorySizeConverter())
        .withMapping(WhenceConfig.class)
        .withSources(new PropertiesConfigSource(settings, "test", 100))
        .build()
        .getConfigMapping(WhenceConfig.class);
  }

  @Test
  void closingTwoKafkaSourcesWhileBrokerHangs_finishesBeforeRequestTimeout() throws Exception {
    try (KafkaBroker broker = KafkaBroker.start(Map.of());
        Admin admin = broker.admin()) {
      KafkaTopics.create(admin, "orders", 24);
      WhenceConfig config = config(broker);
      KafkaMetrics metrics = new KafkaMetrics(registry);
      List<SourceLifecycle> lifecycles =
          NAMES.stream().map(name -> lifecycle(name, config, metrics)).toList();
      List<LogSource> sources = new ArrayList<>();
      for (SourceLifecycle lifecycle : lifecycles) {
        sources.add(lifecycle.open());
      }
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> sources.stream().allMatch(source -> source.health().state() == State.READY));
      broker.pause();
      try {
        // Give every fetcher and poller time to block on a request.
        await().pollDelay(Duration.ofSeconds(1)).until(() -> true);
        assertTimeoutPreemptively(HANG_LIMIT, () -> Sources.close(lifecycles));
      } finally {
        broker.resume();
      }
    }
  }
}
