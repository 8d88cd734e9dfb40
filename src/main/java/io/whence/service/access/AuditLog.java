package io.whence.service.access;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.whence.auth.RateLimit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Writes each audit event as one line of JSON. Denials are rate-limited, because any client can
 * cause them; other events never are. Thread safety: thread-safe.
 */
public final class AuditLog {
  /** Discards all events. */
  public static final AuditLog NONE = new AuditLog(line -> {}, () -> 0);

  static final int DENIALS_PER_SECOND = 100;

  private final Consumer<String> sink;
  private final LongSupplier nanoClock;
  private final RateLimit denials;
  private final AtomicLong suppressed = new AtomicLong();

  public AuditLog(Consumer<String> sink, LongSupplier nanoClock) {
    this.sink = sink;
    this.nanoClock = nanoClock;
    denials = new RateLimit(DENIALS_PER_SECOND, nanoClock.getAsLong());
  }

  /** Returns whether a denial may be written, and counts it as suppressed otherwise. */
  boolean admitDenial() {
    if (denials.tryAcquire(nanoClock.getAsLong()) == 0) {
      return true;
    }
    suppressed.incrementAndGet();
    return false;
  }

  /** One line of the log. Thread safety: one thread at a time. */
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
      long count = suppressed.getAndSet(0);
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
