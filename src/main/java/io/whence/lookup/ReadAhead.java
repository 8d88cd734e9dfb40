package io.whence.lookup;

import io.whence.log.LogSnapshot;
import io.whence.model.RecoveredFailures;
import io.whence.resolve.LogView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets a {@link Search}, which visits its keys one at a time, read their files concurrently. The
 * first request for a result reads the local replicas of all keys with {@link ConcurrentReads}.
 *
 * <p>A result is used only for the snapshot that it was read from. A failed read is discarded: the
 * search repeats it through its own view, which uses the brokers or reports the failure. Not
 * thread-safe.
 *
 * @param <K> the key that identifies one lookup in a request
 * @param <R> the part of a lookup's result that needs the log
 */
public final class ReadAhead<K, R> {
  /** One pass may precede the confirmation. The other reads the snapshots that it replaced. */
  private static final int MAX_PASSES = 2;

  private final ConcurrentReads concurrentReads;
  private final List<K> keys;
  private final Function<K, @Nullable LogView> views;
  private final BiFunction<K, LogView, R> read;
  private final Map<K, Entry> entries = new HashMap<>();
  private int passes;

  /**
   * Creates an instance, which reads nothing yet.
   *
   * @param views returns a key's {@linkplain PartitionLookups#localView local view}; null to skip
   *     it
   * @param read must be thread-safe, because it runs for several keys at a time
   */
  public ReadAhead(
      ConcurrentReads concurrentReads,
      List<K> keys,
      Function<K, @Nullable LogView> views,
      BiFunction<K, LogView, R> read) {
    this.concurrentReads = concurrentReads;
    this.keys = keys;
    this.views = views;
    this.read = read;
  }

  /** Returns a key's result for a view, which is read now unless it was read ahead. */
  public R get(K key, LogView view) {
    R result = find(key, view);
    return result == null ? read.apply(key, view) : result;
  }

  /** Returns a key's result if it was read ahead from the view's snapshot. */
  public @Nullable R find(K key, LogView view) {
    LogSnapshot log = view.snapshot().orElse(null);
    if (log == null) {
      return null;
    }
    Entry entry = entries.get(key);
    if (passes == 0 || (passes < MAX_PASSES && entry != null && !entry.isFrom(log))) {
      passes++;
      readAll();
      entry = entries.get(key);
    }
    return entry != null && entry.isFrom(log) ? entry.result : null;
  }

  private void readAll() {
    List<Entry> unread = new ArrayList<>();
    for (K key : keys) {
      LogView view = viewOf(key);
      LogSnapshot log = view == null ? null : view.snapshot().orElse(null);
      if (view != null && log != null) {
        Entry previous = entries.get(key);
        if (previous == null || !previous.isFrom(log)) {
          Entry entry = new Entry(key, view, log);
          entries.put(key, entry);
          unread.add(entry);
        }
      }
    }
    concurrentReads.run(unread.size(), index -> unread.get(index).read());
  }

  private @Nullable LogView viewOf(K key) {
    try {
      return views.apply(key);
    } catch (RuntimeException e) {
      RecoveredFailures.logIfUnexpected("cannot read a local snapshot; using the full lookup", e);
      return null;
    }
  }

  private final class Entry {
    private final K key;
    private final LogView view;
    private final LogSnapshot log;
    private @Nullable R result;

    Entry(K key, LogView view, LogSnapshot log) {
      this.key = key;
      this.view = view;
      this.log = log;
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isFrom(LogSnapshot other) {
      return log == other;
    }

    void read() {
      try {
        result = read.apply(key, view);
      } catch (RuntimeException e) {
        RecoveredFailures.logIfUnexpected("a concurrent read failed; repeating it", e);
      }
    }
  }
}
