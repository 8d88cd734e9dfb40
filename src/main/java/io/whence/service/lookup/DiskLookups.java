package io.whence.service.lookup;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.whence.log.LogSnapshot;
import io.whence.model.Resolution;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.Function;

/**
 * Resolves one position in several logs whose timelines are on disk. Idle workers take lookups from
 * the end while the caller proceeds from the start, so that their reads overlap. The caller waits
 * only for a lookup that is already running. Only one thread may call {@link #resolve}.
 */
final class DiskLookups {
  private static final int MAX_WORKERS = 8;

  /** Waking a worker costs about as much as a few lookups from the page cache. */
  private static final int LOOKUPS_PER_WORKER = 4;

  private final Map<LogSnapshot, FutureTask<Resolution>> tasks = new HashMap<>();
  private final Deque<FutureTask<Resolution>> unclaimed = new ConcurrentLinkedDeque<>();

  /** Starts the lookups. {@code idleWorkers} may drop any task. */
  static DiskLookups start(
      List<LogSnapshot> logs, Function<LogSnapshot, Resolution> lookup, Executor idleWorkers) {
    DiskLookups lookups = new DiskLookups();
    for (LogSnapshot log : logs) {
      lookups.unclaimed.add(
          lookups.tasks.computeIfAbsent(log, unused -> new FutureTask<>(() -> lookup.apply(log))));
    }
    for (int i = 0; i < Math.min(MAX_WORKERS, logs.size() / LOOKUPS_PER_WORKER); i++) {
      idleWorkers.execute(lookups::runFromEnd);
    }
    return lookups;
  }

  private DiskLookups() {}

  private void runFromEnd() {
    for (Runnable task = unclaimed.pollLast(); task != null; task = unclaimed.pollLast()) {
      task.run();
    }
  }

  /** Returns a log's result or throws its failure. Returns empty if the log is not one of these. */
  Optional<Resolution> resolve(LogSnapshot log) {
    FutureTask<Resolution> task = tasks.get(log);
    if (task == null) {
      return Optional.empty();
    }
    task.run(); // Does nothing if a worker has started it.
    try {
      return Optional.ofNullable(Uninterruptibles.getUninterruptibly(task));
    } catch (ExecutionException e) {
      Throwables.throwIfUnchecked(Objects.requireNonNull(e.getCause()));
      throw new IllegalStateException(e);
    }
  }
}
