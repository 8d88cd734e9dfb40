package io.whence.app.threads;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A child process that runs a failing task. It exits with code 0 if the failure does not halt it.
 */
final class FailingProcess {
  private static final int LIMIT_SECONDS = 30;

  private FailingProcess() {}

  public static void main(String[] args) throws InterruptedException {
    CountDownLatch attempts = new CountDownLatch(2);
    Queue<Thread> failedThreads = new ConcurrentLinkedQueue<>();
    Runnable error =
        () -> {
          failedThreads.add(Thread.currentThread());
          attempts.countDown();
          throw new LinkageError("no such class");
        };
    Runnable exception =
        () -> {
          attempts.countDown();
          throw new IllegalStateException("simulated failure");
        };
    switch (args[0]) {
      case "thread" -> new NamedThreads("loop").newThread(error).start();
      case "periodic" -> schedule(error);
      case "periodic-exception" -> schedule(exception);
      case "call" -> {
        FairPool pool = new FairPool("call", 1, 2);
        pool.execute("owner", error);
        pool.execute("owner", error);
      }
      default -> throw new IllegalArgumentException(args[0]);
    }
    boolean survived = attempts.await(LIMIT_SECONDS, TimeUnit.SECONDS);
    // A thread reports its uncaught error as it dies, possibly after the next task has started.
    for (Thread thread : failedThreads) {
      thread.join(TimeUnit.SECONDS.toMillis(LIMIT_SECONDS));
    }
    Runtime.getRuntime().halt(survived ? 0 : 1);
  }

  private static void schedule(Runnable task) {
    var unused =
        new PeriodicThread(new NamedThreads("loop"))
            .scheduleWithFixedDelay(task, 1, 1, TimeUnit.MILLISECONDS);
  }
}
