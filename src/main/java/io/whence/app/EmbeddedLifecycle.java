package io.whence.app;

import io.whence.app.config.GroupsConfig;
import io.whence.app.config.WhenceConfig;
import io.whence.app.threads.NamedThreads;
import io.whence.app.threads.PeriodicThread;
import io.whence.commit.GroupOffsets;
import io.whence.commit.local.EmbeddedGroupOffsets;
import io.whence.commit.local.GroupOptions;
import io.whence.decode.RecordDecoder;
import io.whence.kafka.ReloadingSettings;
import io.whence.log.file.LogEvents;
import io.whence.log.index.LogMemory;
import io.whence.ops.GroupMetrics;
import io.whence.source.LogSource;
import io.whence.source.embedded.EmbeddedOptions;
import io.whence.source.embedded.EmbeddedSource;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Opens and closes the embedded source (the logs that Whence itself stores) and its threads. */
final class EmbeddedLifecycle implements SourceLifecycle {
  private static final String NAME = "embedded";
  private static final int STOP_TIMEOUT_SECONDS = 5;

  /**
   * The number of threads that open logs. It does not depend on the CPU count, because opening logs
   * is I/O-bound.
   */
  private static final int OPENER_THREADS = 8;

  private final WhenceConfig config;
  private final InstantSource clock;
  private final LogEvents events;
  private final ExecutorService flushExecutor;
  private final ExecutorService openExecutor;
  private final ScheduledExecutorService scheduler;
  private final GroupMetrics groupMetrics;
  private final LogMemory memory;
  private @Nullable EmbeddedSource source;
  private @Nullable EmbeddedGroupOffsets groups;
  private @Nullable GroupMaintenance maintenance;

  EmbeddedLifecycle(
      WhenceConfig config,
      InstantSource clock,
      LogEvents events,
      GroupMetrics groupMetrics,
      LogMemory memory) {
    this.config = config;
    this.clock = clock;
    this.events = events;
    this.groupMetrics = groupMetrics;
    this.memory = memory;
    this.flushExecutor =
        Executors.newFixedThreadPool(
            config.embedded().flushThreads(), new NamedThreads("whence-flush"));
    this.openExecutor =
        Executors.newFixedThreadPool(OPENER_THREADS, new NamedThreads("whence-open"));
    this.scheduler = new PeriodicThread(new NamedThreads("whence-maintenance"));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String setting() {
    return "whence.data";
  }

  @Override
  public LogSource open() throws IOException {
    EmbeddedSource openedSource =
        EmbeddedSource.open(
            NAME,
            new EmbeddedOptions(
                config.data(),
                clock,
                flushExecutor,
                openExecutor,
                scheduler,
                config.embedded().retentionInterval(),
                config.embedded().fileDeleteDelay(),
                events,
                memory));
    source = openedSource;
    EmbeddedGroupOffsets offsets =
        EmbeddedGroupOffsets.open(openedSource, groupOptions(), openExecutor);
    groups = offsets;
    maintenance = GroupMaintenance.start(NAME, offsets, config.groups(), groupMetrics);
    return openedSource;
  }

  private GroupOptions groupOptions() {
    GroupsConfig settings = config.groups();
    return new GroupOptions(
        clock,
        settings.retention(),
        settings.history(),
        RequestIdSettings.window(settings),
        RequestIdSettings.maxRequests(settings),
        settings.metadataMaxChars(),
        (int) settings.segmentBytes().asLongValue());
  }

  @Override
  public Optional<RecordDecoder> decoder() throws Exception {
    return RecordDecoderFactory.decoder(
        "whence.embedded", config.embedded().schemaRegistry(), ReloadingSettings.Source.EMPTY);
  }

  @Override
  public Optional<GroupOffsets> groupOffsets() {
    return Optional.ofNullable(groups);
  }

  @Override
  public void close() throws IOException, InterruptedException {
    try {
      closeGroups();
    } finally {
      closeSource();
    }
  }

  private void closeGroups() throws InterruptedException {
    GroupMaintenance startedMaintenance = maintenance;
    if (startedMaintenance != null) {
      startedMaintenance.close();
    }
  }

  private void closeSource() throws IOException, InterruptedException {
    try {
      EmbeddedSource openedSource = source;
      if (openedSource != null) {
        openedSource.close();
      }
    } finally {
      // Stop the threads after the source has closed, because an interrupt would close the file
      // channels that retention or a flush is using.
      scheduler.shutdownNow();
      openExecutor.shutdownNow();
      flushExecutor.shutdown();
      if (!flushExecutor.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        flushExecutor.shutdownNow();
      }
    }
  }
}
