package io.whence.app;

import io.quarkus.arc.DefaultBean;
import io.whence.app.config.ClusterSettings;
import io.whence.app.config.EventTimeSettings;
import io.whence.app.config.KafkaConfig;
import io.whence.app.config.WhenceConfig;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.ops.GroupMetrics;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates a {@link SourceLifecycle} for each configured source (a Kafka cluster, an archive of
 * broker log directories, or Whence's embedded log storage). Immutable.
 */
@DefaultBean
@ApplicationScoped
class ConfiguredSources implements SourceLifecycleFactory {
  private final WhenceConfig config;
  private final InstantSource clock;
  private final LogEvents events;
  private final GroupMetrics groupMetrics;
  private final LogMemory memory;
  private final SharedKafkaResources shared;

  ConfiguredSources(WhenceConfig config, GroupMetrics groupMetrics, SharedKafkaResources shared) {
    this.config = config;
    this.clock = shared.clock();
    this.events = shared.events();
    this.groupMetrics = groupMetrics;
    this.memory = shared.memory();
    this.shared = shared;
  }

  @Override
  public List<SourceLifecycle> sources() {
    List<SourceLifecycle> sources = new ArrayList<>();
    if (config.embedded().enabled()) {
      sources.add(new EmbeddedLifecycle(config, clock, events, groupMetrics, memory));
    }
    config.archive().forEach((name, archive) -> sources.add(archiveLifecycle(name, archive)));
    config.kafka().forEach((name, kafka) -> sources.add(kafkaLifecycle(name, kafka)));
    return sources;
  }

  private SourceLifecycle archiveLifecycle(String name, WhenceConfig.ArchiveConfig archive) {
    return new ArchiveLifecycle(
        name, archive, cacheDirectory(name, archive), clock, memory, events);
  }

  private SourceLifecycle kafkaLifecycle(String name, KafkaConfig kafka) {
    Path directory = kafka.dir().orElseGet(() -> dataDirectorySibling("-kafka").resolve(name));
    // Sources for the same Kafka cluster share transactional IDs, so that their offset commits
    // fence each other.
    return new KafkaLifecycle(
            name,
            kafka,
            directory,
            config.groups(),
            shared,
            ClusterSettings.options(config, name, kafka))
        .withTransactionalIdsOf(EventTimeSettings.transactionalIdSourceName(config.kafka(), name));
  }

  private Path dataDirectorySibling(String suffix) {
    Path data = config.data().toAbsolutePath().normalize();
    return data.resolveSibling(data.getFileName() + suffix);
  }

  private Path cacheDirectory(String name, WhenceConfig.ArchiveConfig archive) {
    return archive.cache().orElseGet(() -> dataDirectorySibling("-cache").resolve(name));
  }
}
