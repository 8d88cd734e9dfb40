package io.whence.kafka.client;

import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;
import org.jspecify.annotations.Nullable;

/**
 * Opens the {@link BrokerClient}s for one purpose, such as lookups or commits. After a rejected
 * login, {@link #open} fails for a backoff period, because repeated login attempts can lock an
 * account. New credentials end the backoff. Thread-safe.
 */
public final class Connector {
  /**
   * The backoff after a rejected login. It starts at one second and doubles with each consecutive
   * rejection, up to one minute.
   */
  public static final ExponentialBackoff LOGIN_BACKOFF =
      new ExponentialBackoff(1_000, 2, 60_000, 0);

  private final ClientFactory factory;
  private final AbstractConfig config;
  private volatile @Nullable Rejection rejection;

  private record Rejection(
      AuthenticationException failure,
      int consecutiveFailures,
      long untilMs,
      long credentialsVersion) {}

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
   * Creates a client. The client connects on first use, but creating it may resolve hostnames and
   * run a login module.
   *
   * @throws AuthenticationException if the login backoff has not ended; the exception is the most
   *     recent login failure
   * @throws org.apache.kafka.common.KafkaException if the client cannot be created
   */
  public BrokerClient open() {
    return open(() -> {});
  }

  /** Like {@link #open()}, with a callback for each Metadata request. */
  public BrokerClient open(Runnable onMetadataRequest) {
    Rejection lastRejection = currentRejection();
    if (lastRejection != null && time().milliseconds() < lastRejection.untilMs()) {
      throw lastRejection.failure();
    }
    return new BrokerClient(this, factory, onMetadataRequest).start();
  }

  /** Returns a number that changes when the credentials do. Does not block. */
  public long credentialsVersion() {
    return factory.credentialsVersion();
  }

  private @Nullable Rejection currentRejection() {
    Rejection last = rejection;
    return last != null && last.credentialsVersion() == credentialsVersion() ? last : null;
  }

  /** Records a rejected login and starts a backoff. Failures during a backoff do not extend it. */
  synchronized AuthenticationException onLoginRejected(AuthenticationException failure) {
    Rejection lastRejection = currentRejection();
    long nowMs = time().milliseconds();
    if (lastRejection == null || nowMs >= lastRejection.untilMs()) {
      int previousFailures = lastRejection == null ? 0 : lastRejection.consecutiveFailures();
      rejection =
          new Rejection(
              failure,
              previousFailures + 1,
              nowMs + LOGIN_BACKOFF.backoff(previousFailures),
              credentialsVersion());
    }
    return failure;
  }

  void onLoginAccepted() {
    if (rejection != null) {
      rejection = null;
    }
  }
}
