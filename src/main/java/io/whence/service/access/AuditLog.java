package io.whence.service.access;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.whence.auth.RateLimit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Writes each audit event as one line of JSON. Any client can cause access denials, so denial
 * events are rate-limited per principal and written asynchronously. All other events are written
 * synchronously and are never dropped. Thread-safe.
 */
public final class AuditLog {
  /** Discards all events. */
  public static final AuditLog NONE = new AuditLog(line -> {}, Runnable::run, () -> 0);

  static final int DENIALS_PER_SECOND = 100;
  private static final int MAX_PRINCIPALS = 10_000;

  private final Consumer<String> sink;
  private final LongSupplier nanoClock;
  private final Executor denialWriter;
  private final Cache<String, RateLimit> rateLimits =
      CacheBuilder.newBuilder().maximumSize(MAX_PRINCIPALS).build();
  private final AtomicLong suppressedDenials = new AtomicLong();

  /**
   * Creates an audit log. Denial events are submitted from event loop threads, so {@code
   * denialWriter} must reject a task rather than block when its queue is full.
   */
  public AuditLog(Consumer<String> sink, Executor denialWriter, LongSupplier nanoClock) {
    this.sink = sink;
    this.denialWriter = denialWriter;
    this.nanoClock = nanoClock;
  }

  /**
   * Queues a denial event. If the principal's rate limit is exceeded or the queue is full, the
   * event is dropped and counted in {@code suppressed_denials}.
   */
  void writeDenial(String principal, Supplier<Event> denial) {
    long now = nanoClock.getAsLong();
    RateLimit rateLimit =
        rateLimits
            .asMap()
            .computeIfAbsent(principal, key -> new RateLimit(DENIALS_PER_SECOND, now));
    // tryAcquire returns the time until a permit is available, or 0 if it acquired one.
    if (rateLimit.tryAcquire(now) > 0) {
      suppressedDenials.incrementAndGet();
      return;
    }
    Event event = denial.get();
    try {
      denialWriter.execute(event::write);
    } catch (RejectedExecutionException e) {
      suppressedDenials.incrementAndGet();
    }
  }

  /** One line of the log. Not thread-safe. */
  public final class Event {
    private final Map<String, Object> fields = new LinkedHashMap<>();

    Event() {}

    /**
     * Sets a field to a string, number, boolean, list or map. Never pass secrets or record
     * contents.
     */
    public Event with(String name, Object value) {
      fields.put(name, value);
      return this;
    }

    public void write() {
      long count = suppressedDenials.getAndSet(0);
      if (count > 0) {
        fields.put("suppressed_denials", count);
      }
      sink.accept(Json.GSON.toJson(fields));
    }
  }

  /** Defers loading Gson until the first event. */
  private static final class Json {
    static final Gson GSON = new GsonBuilder().disableHtmlEscaping().create();
  }
}
