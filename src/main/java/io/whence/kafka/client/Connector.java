package io.whence.kafka.client;

import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;
import org.jspecify.annotations.Nullable;

/**
 * Opens the {@link BrokerClient}s of one role, such as lookups or commits. After a rejected login
 * it opens none for a while, because repeated attempts can lock an account. Thread-safe.
 */
public final class Connector {
  /** The pause after consecutive rejected logins: one second, doubling up to a minute. */
  public static final ExponentialBackoff LOGIN_BACKOFF =
      new ExponentialBackoff(1_000, 2, 60_000, 0);

  private final ClientFactory factory;
  private final AbstractConfig config;
  private volatile @Nullable Rejection rejection;

  private record Rejection(AuthenticationException failure, int inRow, long untilMs) {}

  Connector(ClientFactory factory, AbstractConfig config) {
    this.factory = factory;
    this.config = config;
  }

  public AbstractConfig config() {
    return config;
  }

  /** Returns the clock that all timeouts of these clients use. */
  public Time time() {
    return factory.network().time();
  }

  /**
   * Creates a client. It connects on first use, but this may resolve names and run a login module.
   *
   * @throws AuthenticationException the last rejection, during the login backoff
   * @throws org.apache.kafka.common.KafkaException if the client cannot be created
   */
  public BrokerClient open() {
    return open(() -> {});
  }

  /** Like {@link #open()}, with a callback for each Metadata request. */
  public BrokerClient open(Runnable onMetadataRequest) {
    Rejection last = rejection;
    if (last != null && time().milliseconds() < last.untilMs()) {
      throw last.failure();
    }
    return new BrokerClient(this, factory, onMetadataRequest);
  }

  /** Starts the next backoff. Concurrent clients that fail together count once. */
  synchronized AuthenticationException loginRejected(AuthenticationException failure) {
    Rejection last = rejection;
    long nowMs = time().milliseconds();
    if (last == null || nowMs >= last.untilMs()) {
      int before = last == null ? 0 : last.inRow();
      rejection = new Rejection(failure, before + 1, nowMs + LOGIN_BACKOFF.backoff(before));
    }
    return failure;
  }

  void loginAccepted() {
    if (rejection != null) {
      rejection = null;
    }
  }
}
