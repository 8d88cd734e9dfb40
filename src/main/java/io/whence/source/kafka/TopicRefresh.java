package io.whence.source.kafka;

import com.google.common.collect.Maps;
import io.whence.kafka.BackgroundTask;
import io.whence.kafka.KafkaFailureText;
import io.whence.kafka.connection.ClientCredentials;
import io.whence.kafka.protocol.probe.BootstrapProbe;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.source.kafka.admin.KafkaAdmin;
import io.whence.source.kafka.replica.StartOffsetResolver;
import io.whence.source.kafka.replica.StartPoint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/**
 * Lists the cluster's topics periodically and updates the topic cache, which opens the local
 * replicas of new topics. Each distinct failure is reported once, and the failed operation is
 * retried in the next refresh. Error messages call a replicated topic "followed". Thread-safe.
 */
final class TopicRefresh implements AutoCloseable {

  private static final Duration INITIAL_RETRY_DELAY = Duration.ofSeconds(2);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

  private final String source;
  private final KafkaOptions options;
  private final Lister lister;
  private final KafkaTopicCache topics;
  private final StartOffsetResolver startResolver;
  private final DeletedTopicCleaner deletedTopics;

  private final BackgroundTask task;

  /** Whether the topics were listed since startup. Their replicas may not be open yet. */
  private volatile boolean hasMetadata;

  /** Whether the first refresh has finished opening the replicas, so that topics can be queried. */
  private volatile boolean initialized;

  /**
   * Whether the data directory was scanned for replicas from earlier runs. Accessed only by the
   * background task.
   */
  private boolean scannedDirectory;

  /** Whether the last failure was an authentication or authorization error. */
  private volatile boolean accessDenied;

  private volatile boolean reachable;
  private final CompletableFuture<Void> initialization = new CompletableFuture<>();

  private volatile @Nullable String problem;

  TopicRefresh(
      String source,
      KafkaOptions options,
      Lister lister,
      KafkaTopicCache topics,
      StartOffsetResolver startResolver,
      DeletedTopicCleaner deletedTopics) {
    this.source = source;
    this.options = options;
    this.lister = lister;
    this.topics = topics;
    this.startResolver = startResolver;
    this.deletedTopics = deletedTopics;
    this.task = new BackgroundTask(options.resources().threads(), this::run);
  }

  /** Lists the topics to replicate. */
  @FunctionalInterface
  interface Lister {
    Map<String, KafkaAdmin.Topic> list()
        throws InterruptedException, ExecutionException, TimeoutException;
  }

  /** Starts the refresh on a dedicated thread, because opening the replicas can take minutes. */
  void start() {
    ClientCredentials.of(options.client())
        .ifPresent(credentials -> credentials.onChange(task::wakeUp));
    task.start();
  }

  private void run() throws InterruptedException {
    do {
      refresh();
    } while (!listsOnce() && task.pause(nextDelay()));
  }

  /**
   * Returns whether the topics are listed only once, which is the case for a CLI command that runs
   * without a server. In that case, error messages must not mention server settings.
   */
  private boolean listsOnce() {
    return options.timing().refresh().isZero();
  }

  /**
   * Returns the delay until the next refresh. A shorter delay applies until the first refresh
   * succeeds, except when access was denied.
   */
  private Duration nextDelay() {
    Duration refresh = options.timing().refresh();
    return initialized || accessDenied || refresh.compareTo(INITIAL_RETRY_DELAY) < 0
        ? refresh
        : INITIAL_RETRY_DELAY;
  }

  private void refresh() throws InterruptedException {
    try {
      Map<String, KafkaAdmin.Topic> listing = lister.list();
      reachable = true;
      if (!hasMetadata) {
        // Any earlier problem was a failure to list the topics, and listing has now succeeded.
        problem = null;
        hasMetadata = true;
      }
      boolean storesReplicas = !(options.start() instanceof StartPoint.Never);
      if (storesReplicas && !scannedDirectory) {
        deletedTopics.recordTopicsAtStartup();
        scannedDirectory = true;
      }
      if (initialized) {
        topics.update(listing, task::isStopped);
      } else {
        startResolver.followTogether(() -> topics.update(listing, task::isStopped));
      }
      if (task.isStopped()) {
        return;
      }
      startResolver.lookUpOffsets();
      String deletionFailure = storesReplicas && initialized ? removeDeletedTopics(listing) : null;
      initialized = true;
      initialization.complete(null);
      report(
          topics.failures().values().stream()
              .findFirst()
              .map(Throwable::getMessage)
              .orElse(deletionFailure));
    } catch (IOException e) {
      report("cannot read the data directory: " + e);
    } catch (ExecutionException | TimeoutException | RuntimeException e) {
      reachable = false;
      accessDenied = isDenied(e.getCause());
      report("cannot list the cluster's topics: " + KafkaFailureText.of(e) + "; " + advice());
    }
  }

  private String advice() {
    Object servers = options.client().get("bootstrap.servers");
    if (initialized && !accessDenied) {
      // The security settings have worked before, so they do not explain a timeout.
      return "check the brokers at " + servers;
    }
    // A command without a server runs its own diagnosis.
    Map<String, BootstrapProbe.Result> probes =
        accessDenied || listsOnce() || task.isStopped()
            ? Map.of()
            : BootstrapProbe.runAll(options.client(), PROBE_TIMEOUT);
    Set<String> hung = Maps.filterValues(probes, BootstrapProbe.Result::isHung).keySet();
    StringBuilder findings = new StringBuilder();
    probes.forEach(
        (server, probe) ->
            probe.problem().ifPresent(text -> findings.append("; " + server + " " + text)));
    return hung.isEmpty()
        ? "check the connection and security settings for " + servers + findings
        : "Kafka at %s does not respond; check that broker and the network path to it"
            .formatted(String.join(",", hung));
  }

  /** Removes the local replicas of deleted topics. Returns an error message, or null on success. */
  private @Nullable String removeDeletedTopics(Map<String, KafkaAdmin.Topic> listing)
      throws InterruptedException {
    Set<TopicId> liveTopicIds = new HashSet<>();
    listing.values().forEach(topic -> liveTopicIds.add(topic.id()));
    topics.all().values().forEach(topic -> liveTopicIds.add(topic.id()));
    try {
      deletedTopics.removeDeletedReplicas(liveTopicIds);
      return null;
    } catch (IOException e) {
      return "cannot remove the local replicas of deleted topics: " + e;
    }
  }

  private void report(@Nullable String currentProblem) {
    if (task.isStopped()) {
      return; // Shutdown itself causes failures.
    }
    options.resources().events().topicRefreshFinished(source, currentProblem == null);
    if (currentProblem != null && !currentProblem.equals(problem)) {
      options.resources().events().refreshFailed(source, currentProblem);
    }
    problem = currentProblem;
  }

  private static boolean isDenied(@Nullable Throwable cause) {
    return cause instanceof AuthenticationException || cause instanceof AuthorizationException;
  }

  /** Returns whether the topics were listed since startup. */
  boolean hasMetadata() {
    return hasMetadata;
  }

  /** Returns whether the last attempt to list the topics succeeded. */
  boolean isReachable() {
    return reachable;
  }

  /** Completes when {@link #isInitialized} becomes true. */
  CompletionStage<Void> initialization() {
    return initialization;
  }

  /**
   * Returns whether the first refresh has finished opening the replicas, which can take minutes.
   */
  boolean isInitialized() {
    return initialized;
  }

  /** Returns the error message of the last refresh, or null if it had no errors. */
  @Nullable String problem() {
    return problem;
  }

  /**
   * Returns the current refresh error and the errors of individual topics. If there are none and no
   * topic is replicated, returns a warning about that instead.
   */
  List<String> warnings() {
    List<String> all = new ArrayList<>();
    topics.failures().values().forEach(failure -> all.add(failure.getMessage()));
    String currentProblem = problem;
    if (currentProblem != null && !all.contains(currentProblem)) {
      all.add(0, currentProblem);
    }
    if (initialized && !listsOnce() && all.isEmpty() && topics.all().isEmpty()) {
      all.add(
          "no topic is followed; check whence.kafka."
              + source
              + ".topics and .exclude, and that this server has the DESCRIBE ACL on the topics");
    }
    return all;
  }

  /** Returns the error for a topic that is not in the cache. */
  WhenceException unknownTopicError(String topic) {
    requireInitialized();
    WhenceException failure = topics.failures().get(topic);
    if (failure != null) {
      return failure;
    }
    if (listsOnce()) {
      String message = "topic '" + topic + "' does not exist, or you lack the DESCRIBE ACL on it";
      return WhenceException.of(
          ErrorReason.UNKNOWN_TOPIC, message, "source", source, "topic", topic);
    }
    return WhenceException.of(
        ErrorReason.UNKNOWN_TOPIC,
        "topic '"
            + topic
            + "' is not followed by source '"
            + source
            + "'; check that it exists, that this server has the DESCRIBE ACL, and"
            + " whence.kafka."
            + source
            + ".topics and .exclude; if it was just created, retry",
        "source",
        source,
        "topic",
        topic);
  }

  /**
   * Throws unless {@link #isInitialized} is true.
   *
   * @throws WhenceException {@code NOT_READY}, or {@code NOT_AUTHORIZED} if Kafka denied the
   *     listing
   */
  void requireInitialized() {
    if (!initialized) {
      String currentProblem = problem;
      throw WhenceException.of(
          currentProblem != null && accessDenied
              ? ErrorReason.NOT_AUTHORIZED
              : ErrorReason.NOT_READY,
          "source '"
              + source
              + (hasMetadata
                  ? "' is still opening its local replicas"
                  : "' has no topic metadata yet")
              + (currentProblem == null ? "; retry shortly" : ": " + currentProblem),
          "source",
          source);
    }
  }

  /** Signals the refresh thread to stop, and returns without waiting for it. */
  void stop() {
    task.interrupt();
  }

  /** Returns whether the refresh thread has ended, in which case it will not open any more logs. */
  boolean hasEnded() {
    return task.hasTerminated();
  }

  /** Stops the refresh thread, and waits briefly in case it is still opening a log. */
  @Override
  public void close() {
    stop();
    task.awaitStop();
  }
}
