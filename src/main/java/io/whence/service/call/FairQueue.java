package io.whence.service.call;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Predicate;

/**
 * A queue that is round-robin across connections and FIFO within each. It skips tasks that have
 * ended. Not thread-safe.
 */
final class FairQueue {
  /**
   * The queue of each connection, in the order in which they are served. Connections are compared
   * by identity.
   */
  private final Map<Connection, Queue<PendingTask>> waiting = new LinkedHashMap<>();

  void add(PendingTask work) {
    waiting.computeIfAbsent(work.owner(), key -> new ArrayDeque<>()).add(work);
  }

  /** Claims the first eligible connection's next task, and moves that connection to the back. */
  Optional<PendingTask> take(Predicate<Connection> isEligible) {
    Optional<Connection> owner = first(isEligible);
    while (owner.isPresent()) {
      PendingTask work = removeFirst(owner.get());
      // claim() fails a cancelled task, whose subscriber may call add() reentrantly.
      if (work.claim()) {
        return Optional.of(work);
      }
      owner = first(isEligible);
    }
    return Optional.empty();
  }

  private Optional<Connection> first(Predicate<Connection> isEligible) {
    return waiting.keySet().stream().filter(isEligible).findFirst();
  }

  private PendingTask removeFirst(Connection owner) {
    Queue<PendingTask> queue = waiting.remove(owner);
    if (queue == null) {
      throw new IllegalStateException("a scheduled connection has no task");
    }
    PendingTask first = queue.remove();
    if (!queue.isEmpty()) {
      waiting.put(owner, queue);
    }
    return first;
  }
}
