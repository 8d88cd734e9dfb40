package io.whence.kafka.protocol.fetch;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The worker thread that passes fetched records to the {@link PartitionFeed} callbacks. It is
 * separate from the I/O thread so that fetching can continue while records are processed. Tasks run
 * in order, and no task starts after {@link #stop}. The queue has no capacity limit, because the
 * callers limit the number of tasks. They queue at most two Fetch responses per broker and one
 * fetch position request per partition, and they merge consecutive error reports for a partition.
 * Thread-safe.
 */
final class FeedWorker implements Runnable {
  private final BlockingQueue<Task> tasks = new LinkedBlockingQueue<>();
  private volatile boolean stopped;
  private volatile boolean terminated;

  interface Task {
    void run();

    /** Runs instead of {@link #run} if the worker has stopped. */
    default void dropped() {}
  }

  void submit(Task task) {
    tasks.add(task);
    if (terminated) {
      dropQueuedTasks();
    }
  }

  /** Completes when all earlier tasks have run or been dropped. */
  CompletionStage<Void> barrier() {
    CompletableFuture<Void> completion = new CompletableFuture<>();
    submit(
        new Task() {
          @Override
          public void run() {
            completion.complete(null);
          }

          @Override
          public void dropped() {
            run();
          }
        });
    return completion;
  }

  /** Stops after the current task. */
  void stop() {
    stopped = true;
    tasks.add(() -> {});
  }

  boolean isStopped() {
    return stopped;
  }

  @Override
  public void run() {
    try {
      while (!stopped) {
        Task task = tasks.take();
        if (stopped) {
          task.dropped();
        } else {
          task.run();
        }
      }
    } catch (InterruptedException e) {
      stopped = true;
      Thread.currentThread().interrupt();
    } finally {
      stopped = true;
      terminated = true;
      dropQueuedTasks();
    }
  }

  private void dropQueuedTasks() {
    Task task = tasks.poll();
    while (task != null) {
      task.dropped();
      task = tasks.poll();
    }
  }
}
