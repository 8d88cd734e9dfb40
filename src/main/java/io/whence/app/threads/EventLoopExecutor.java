package io.whence.app.threads;

import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Vertx;
import io.vertx.core.impl.ContextInternal;
import io.vertx.core.impl.VertxInternal;
import io.whence.service.call.EventLoop;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs gRPC callbacks on a Vert.x context of the current event loop, as Quarkus's interceptors
 * require. Thread-safe.
 */
@Singleton
public class EventLoopExecutor implements Executor, Supplier<EventLoop> {
  private final List<Loop> loops = new ArrayList<>();
  private final ThreadLocal<Loop> current = ThreadLocal.withInitial(this::loopOfThread);

  protected EventLoopExecutor(Vertx vertx) {
    VertxInternal internal = (VertxInternal) vertx;
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    for (EventExecutor loop : internal.getEventLoopGroup()) {
      loops.add(
          new Loop(
              loop,
              internal.createEventLoopContext(
                  (io.netty.channel.EventLoop) loop, internal.getWorkerPool(), loader)));
    }
  }

  @Override
  public void execute(Runnable task) {
    current.get().execute(task);
  }

  /**
   * Returns the current thread's event loop, or the first event loop if the current thread is not
   * an event loop thread.
   */
  @Override
  public EventLoop get() {
    return current.get();
  }

  private Loop loopOfThread() {
    for (Loop loop : loops) {
      if (loop.isCurrent()) {
        return loop;
      }
    }
    return loops.get(0);
  }

  /** A Netty event loop and a Vert.x context that runs on it. */
  private record Loop(EventExecutor executor, ContextInternal context) implements EventLoop {
    @Override
    public boolean isCurrent() {
      return executor.inEventLoop();
    }

    @Override
    public void execute(Runnable task) {
      context.runOnContext(ignored -> task.run());
    }

    @Override
    public Runnable schedule(Runnable task, Duration delay) {
      Future<?> scheduled =
          executor.schedule(
              () -> context.emit(ignored -> task.run()), delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> scheduled.cancel(false);
    }
  }
}
