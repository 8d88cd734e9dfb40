package io.whence.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Vertx;
import io.whence.app.threads.EventLoopExecutor;
import io.whence.service.call.EventLoop;
import jakarta.enterprise.inject.Alternative;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The real event loops, except that timers of over an hour fire only on request. Thread-safe. */
@Alternative
@Singleton
class FakeTimers extends EventLoopExecutor {
  private final Map<EventLoop, EventLoop> wrappers = new ConcurrentHashMap<>();
  private final Set<Runnable> pending = ConcurrentHashMap.newKeySet();

  FakeTimers(Vertx vertx) {
    super(vertx);
  }

  @Override
  public EventLoop get() {
    return wrappers.computeIfAbsent(super.get(), ManualLoop::new);
  }

  void fire() {
    assertThat(pending).as("pending timers").isNotEmpty();
    pending.forEach(Runnable::run);
    pending.clear();
  }

  private final class ManualLoop implements EventLoop {
    private final EventLoop real;

    ManualLoop(EventLoop real) {
      this.real = real;
    }

    @Override
    public boolean isCurrent() {
      return real.isCurrent();
    }

    @Override
    public void execute(Runnable task) {
      real.execute(task);
    }

    @Override
    public Runnable schedule(Runnable task, Duration delay) {
      if (delay.compareTo(Duration.ofHours(1)) <= 0) {
        return real.schedule(task, delay);
      }
      Runnable trigger = () -> real.schedule(task, Duration.ZERO);
      pending.add(trigger);
      return () -> pending.remove(trigger);
    }
  }
}
