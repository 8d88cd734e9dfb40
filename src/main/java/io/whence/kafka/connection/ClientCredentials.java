package io.whence.kafka.connection;

import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.whence.kafka.BackgroundTask;
import io.whence.kafka.ClientProperties;
import io.whence.kafka.Deadline;
import io.whence.kafka.ReloadingSettings;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import org.apache.kafka.common.errors.AuthenticationException;
import org.jboss.logging.Logger;

/**
 * The current TLS context and SASL login of one Kafka source, which all its clients share. Each new
 * connection checks the files first. A background check also notices changes while no client
 * connects, as during a login backoff. Thread-safe.
 */
public final class ClientCredentials implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger(ClientCredentials.class);

  /** The key under which {@link #settings} carries this object to the clients. */
  private static final String SETTING = "whence.credentials";

  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration REJECTED_CHECK_INTERVAL = Duration.ofMillis(100);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

  /** How long a rejected login is remembered, which exceeds every login backoff. */
  private static final Duration REJECTION_MEMORY = Duration.ofMinutes(2);

  private final String owner;
  private final ReloadingSettings<LoadedCredentials> files;
  private final Map<String, Object> startupSettings;
  private final BackgroundTask task;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Deadline rejectedUntil = Deadline.in(Duration.ZERO);

  @GuardedBy("this")
  private Deadline quietUntil = Deadline.in(Duration.ZERO);

  /** Turns the contents of a client file into the settings of a Java client. */
  @FunctionalInterface
  public interface Normalizer {
    Map<String, Object> apply(Map<String, Object> settings, boolean atStartup);
  }

  private ClientCredentials(
      String owner, ReloadingSettings<LoadedCredentials> files, ThreadFactory threads) {
    this.owner = owner;
    this.files = files;
    startupSettings = files.last().settings();
    task = new BackgroundTask(threads, this::watch);
  }

  /**
   * Loads the key stores, runs the login module and starts the background check.
   *
   * @param owner names the settings in the log
   * @throws IllegalArgumentException if a setting is invalid
   */
  public static ClientCredentials open(
      String owner, ReloadingSettings.Source source, Normalizer normalizer, ThreadFactory threads)
      throws IOException {
    ReloadingSettings<LoadedCredentials> files =
        ReloadingSettings.open(
            owner,
            source,
            (settings, previous) ->
                previous == null
                    ? LoadedCredentials.first(normalizer.apply(settings, true))
                    : replace(owner, previous, normalizer.apply(settings, false)));
    ClientCredentials credentials = new ClientCredentials(owner, files, threads);
    credentials.task.start();
    return credentials;
  }

  private static LoadedCredentials replace(
      String owner, LoadedCredentials previous, Map<String, Object> settings) {
    LoadedCredentials next = previous.next(settings);
    List<String> tuning =
        Sets.symmetricDifference(previous.settings().entrySet(), next.settings().entrySet())
            .stream()
            .map(Map.Entry::getKey)
            .filter(ClientProperties::isTuning)
            .distinct()
            .sorted()
            .toList();
    if (!tuning.isEmpty()) {
      LOG.warnf("restart the server to apply the client settings %s of %s", tuning, owner);
    }
    // This stops token refreshes with the old secret. A login that it breaks is repeated.
    previous.channels().close();
    return next;
  }

  /** Returns the credentials of client settings that were derived from {@link #settings}. */
  public static Optional<ClientCredentials> of(Map<String, ?> settings) {
    return Optional.ofNullable(settings.get(SETTING)).map(ClientCredentials.class::cast);
  }

  /** Returns the settings at startup. {@link KafkaClients} applies the current credentials. */
  public Map<String, Object> settings() {
    Map<String, Object> settings = new HashMap<>(startupSettings);
    settings.put(SETTING, this);
    return settings;
  }

  /** Returns a number that increases with each reload. Does not block. */
  public long version() {
    return files.last().version();
  }

  /** Adds a listener, which must not block. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Returns the earliest expiry in the client's certificate chain, if it has one. */
  public Optional<Instant> certificateExpiry() {
    return files.last().certificateExpiry();
  }

  /** Returns whether the files are invalid, so that earlier credentials are in use. */
  public boolean isReloadFailing() {
    return files.isFailing();
  }

  LoadedCredentials current() {
    return files.current();
  }

  /** Logs a rejected login in place of Kafka's clients, which would log every attempt. */
  synchronized void onRejected(AuthenticationException failure) {
    rejectedUntil = Deadline.in(REJECTION_MEMORY);
    task.wakeUp();
    if (quietUntil.isExpired()) {
      quietUntil = rejectedUntil;
      LOG.warnf(
          "cannot authenticate with Kafka; check the client settings of %s: %s",
          owner, failure.getMessage());
    }
  }

  private void watch() throws InterruptedException {
    long announced = 0;
    Deadline retry = Deadline.in(Duration.ZERO);
    while (task.pause(rejectedUntil.isExpired() ? CHECK_INTERVAL : REJECTED_CHECK_INTERVAL)) {
      // A token endpoint can recover, and a provider can have a new value, without a file change.
      if ((files.isFailing() || !rejectedUntil.isExpired()) && retry.isExpired()) {
        files.reload();
        retry = Deadline.in(RETRY_INTERVAL);
      }
      long version = current().version();
      if (version != announced) {
        announced = version;
        listeners.forEach(Runnable::run);
      }
    }
  }

  /** Logs out. Close the clients first. */
  @Override
  public void close() {
    task.stop();
    task.awaitStop();
    files.last().channels().close();
  }
}
