package io.whence.app;

import io.whence.app.threads.NamedThreads;
import io.whence.commit.GroupOffsets;
import io.whence.decode.RecordDecoder;
import io.whence.log.DetectedCorruption;
import io.whence.log.preload.PreloadSource;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.ops.LogMetrics;
import io.whence.ops.SourceStates;
import io.whence.service.call.OpenSources;
import io.whence.source.LogSource;
import io.whence.source.SourceCatalog;
import io.whence.source.SourceHealth;
import io.whence.source.SourceHealth.State;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Opens the configured sources of logs, such as Kafka clusters, sequentially at startup and closes
 * them in parallel at shutdown. No source is available until all are open. Thread-safe, except that
 * opening and closing must not run concurrently.
 */
@Singleton
class Sources implements SourceStates {
  private static final Logger LOG = Logger.getLogger(Sources.class);

  private final SourceLifecycleFactory lifecycleFactory;
  private final LogMetrics metrics;
  private final IndexPreloader preloader;
  private final Deque<SourceLifecycle> lifecyclesToClose = new ArrayDeque<>();
  private volatile List<String> names = List.of();
  private volatile boolean stopping;
  private volatile boolean preloaded;
  private volatile @Nullable OpenSources sources;

  Sources(SourceLifecycleFactory lifecycleFactory, LogMetrics metrics, IndexPreloader preloader) {
    this.lifecycleFactory = lifecycleFactory;
    this.metrics = metrics;
    this.preloader = preloader;
    metrics.registerCorruptRegionGauge(this::corruptRegionCount);
  }

  public OpenSources sources() {
    OpenSources openSources = sources;
    if (openSources == null) {
      throw WhenceException.of(ErrorReason.NOT_READY, "the server is still opening its sources");
    }
    return openSources;
  }

  @Override
  public Map<String, SourceHealth> healthByName() {
    Map<String, SourceHealth> health = new TreeMap<>();
    names.forEach(name -> health.put(name, SourceHealth.of(State.LOADING, "")));
    OpenSources openSources = sources;
    if (openSources != null && preloaded) {
      openSources.catalog().all().forEach(source -> health.put(source.name(), source.health()));
    }
    return health;
  }

  @Override
  public boolean isServing() {
    return preloaded && !stopping;
  }

  /** See {@link IndexPreloader#startOrCheckReplicaLoad}. */
  boolean startOrCheckReplicaLoad() {
    return preloader.startOrCheckReplicaLoad();
  }

  /** Marks the server as not ready. The server continues to handle any calls that arrive. */
  void stopServing() {
    stopping = true;
  }

  /**
   * Opens all sources in order, and then loads their indexes into memory. The server already
   * handles calls while the indexes load, although those calls are slower.
   */
  void open() throws Exception {
    List<SourceLifecycle> lifecycles = lifecycleFactory.sources();
    names = lifecycles.stream().map(SourceLifecycle::name).toList();
    List<LogSource> logs = new ArrayList<>();
    Map<String, GroupOffsets> groups = new TreeMap<>();
    Map<String, RecordDecoder> decoders = new TreeMap<>();
    for (SourceLifecycle lifecycle : lifecycles) {
      lifecyclesToClose.push(lifecycle);
      logs.add(open(lifecycle));
      lifecycle.groupOffsets().ifPresent(offsets -> groups.put(lifecycle.name(), offsets));
      lifecycle.decoder().ifPresent(decoder -> decoders.put(lifecycle.name(), decoder));
    }
    sources = new OpenSources(new SourceCatalog(logs), groups, decoders);
    preloader.start(logs);
    preloaded = true;
  }

  private LogSource open(SourceLifecycle lifecycle) throws Exception {
    LogSource source = openAndWrapErrors(lifecycle);
    LOG.infof(
        "source opened: source=%s kind=%s topics=%s",
        source.name(), source.kind(), source.isFollower() ? "pending" : source.topics().size());
    source.warnings().forEach(warning -> metrics.warned(source.name(), warning));
    return source;
  }

  private static LogSource openAndWrapErrors(SourceLifecycle lifecycle) throws Exception {
    try {
      return lifecycle.open();
    } catch (IOException | RuntimeException e) {
      throw SourceNotOpenedException.of(lifecycle.setting(), e);
    }
  }

  private int corruptRegionCount() {
    OpenSources openSources = sources;
    int count = 0;
    for (LogSource source :
        openSources == null ? List.<LogSource>of() : openSources.catalog().all()) {
      if (source instanceof PreloadSource logs) {
        count +=
            logs.preloadedLogs().stream()
                .mapToInt(log -> DetectedCorruption.count(log.snapshot()))
                .sum();
      }
    }
    return count;
  }

  /** Closes all sources, even if some fail to close. */
  void close() {
    try {
      preloader.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    close(lifecyclesToClose);
    lifecyclesToClose.clear();
  }

  /** Closes sources in parallel, because each may wait for Kafka or a disk. */
  static void close(Collection<SourceLifecycle> sources) {
    NamedThreads threads = new NamedThreads("whence-close");
    List<Thread> closeThreads =
        sources.stream().map(lifecycle -> threads.newThread(() -> close(lifecycle))).toList();
    closeThreads.forEach(Thread::start);
    try {
      for (Thread thread : closeThreads) {
        thread.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The threads continue until the process exits.
    }
  }

  private static void close(SourceLifecycle lifecycle) {
    try {
      lifecycle.close();
    } catch (Exception e) {
      LOG.errorf(e, "source could not be closed: source=%s", lifecycle.name());
    }
  }
}
