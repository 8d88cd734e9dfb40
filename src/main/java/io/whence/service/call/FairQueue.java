package io.whence.service.call;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Predicate;

/**
 * A task queue that serves client connections in round-robin order, and the tasks of each
 * connection in FIFO order. It skips tasks that have already ended, for example by cancellation.
 * Not thread-safe.
 */
final class FairQueue {
  /**
   * The queue of each connection, in the order in which they are served. Connections are compared
   * by identity.
   */
  private final Map<Connection, Queue<PendingTask>> queuesByConnection = new LinkedHashMap<>();

  void add(PendingTask task) {
    queuesByConnection.computeIfAbsent(task.connection(), key -> new ArrayDeque<>()).add(task);
  }

  /**
   * Removes the next task of the first eligible connection, and claims it for the calling thread.
   * That connection then moves to the back of the queue.
   */
  Optional<PendingTask> take(Predicate<Connection> isEligible) {
    Optional<Connection> connection = first(isEligible);
    while (connection.isPresent()) {
      PendingTask task = removeFirst(connection.get());
      // If the task was cancelled, claim() completes it with an error. The task's subscriber may
      // then call add() on this queue before claim() returns.
      if (task.claim()) {
        return Optional.of(task);
      }
      connection = first(isEligible);
    }
    return Optional.empty();
  }

  private Optional<Connection> first(Predicate<Connection> isEligible) {
    return queuesByConnection.keySet().stream().filter(isEligible).findFirst();
  }

  private PendingTask removeFirst(Connection connection) {
    Queue<PendingTask> queue = queuesByConnection.remove(connection);
    if (queue == null) {
      throw new IllegalStateException("a scheduled connection has no task");
    }
    PendingTask first = queue.remove();
    if (!queue.isEmpty()) {
      queuesByConnection.put(connection, queue);
    }
    return first;
  }
}
