package io.whence.source.kafka;

import io.whence.kafka.BackgroundTask;
import io.whence.kafka.KafkaText;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import io.whence.source.kafka.replica.StartPoint;
import io.whence.source.kafka.replica.Starts;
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
 * Asks a cluster again and again for its topics, and has them followed. Invariant: whatever fails
 * is told of once, and tried again the next time. Thread safety: thread-safe.
 */
final class TopicRefresh implements AutoCloseable {

  private static final Duration FIRST_PAUSE = Duration.ofSeconds(2);

  private final String source;
  private final KafkaOptions options;
  private final Question question;
  private final KafkaTopicCache topics;
  private final Starts starts;
  private final ForgottenTopics forgotten;

  private final BackgroundTask task;

  /** Whether the cluster has told its topics since the start; their logs may not be open yet. */
  private volatile boolean told;

  /** Whether all topics that the cluster has told at first can be asked about. */
  private volatile boolean listed;

  /** Whether it was noted what is there from earlier starts; of the thread alone. */
  private boolean begun;

  /** Whether the cluster could not be asked for want of rights, or for a wrong password. */
  private volatile boolean denied;

  private volatile boolean reachable;
  private final CompletableFuture<Void> firstListing = new CompletableFuture<>();

  private volatile @Nullable String problem;

  /**
   * Makes one that has not asked yet.
   *
   * @param source the name of the source
   * @param question asks the cluster
   */
  TopicRefresh(
      String source,
      KafkaOptions options,
      Question question,
      KafkaTopicCache topics,
      Starts starts,
      ForgottenTopics forgotten) {
    this.source = source;
    this.options = options;
    this.question = question;
    this.topics = topics;
    this.starts = starts;
    this.forgotten = forgotten;
    this.task = new BackgroundTask(options.resources().threads(), this::run);
  }

  /** Asks a cluster which topics it has that are to be followed. */
  @FunctionalInterface
  interface Question {
    /** Returns the topics, by name. */
    Map<String, KafkaMetadataClient.Topic> ask()
        throws InterruptedException, ExecutionException, TimeoutException;
  }

  /** Asks now, and after each interval, by a thread of its own: opening logs may take minutes. */
  void start() {
    task.start();
  }

  private void run() throws InterruptedException {
    do {
      refresh();
    } while (!listsOnce() && task.pause(pause()));
  }

  /** A serverless command lists the topics once, and has no settings to mention in errors. */
  private boolean listsOnce() {
    return options.timing().refresh().isZero();
  }

  /** As long as nothing is known, sooner than usual; but not where the cluster refuses. */
  private Duration pause() {
    Duration refresh = options.timing().refresh();
    return listed || denied || refresh.compareTo(FIRST_PAUSE) < 0 ? refresh : FIRST_PAUSE;
  }

  private void refresh() throws InterruptedException {
    try {
      Map<String, KafkaMetadataClient.Topic> cluster = question.ask();
      reachable = true;
      if (!told) {
        problem = null; // It was that the cluster had not told them.
        told = true;
      }
      boolean hasFiles = !(options.start() instanceof StartPoint.Never);
      if (hasFiles && !begun) {
        forgotten.begin();
        begun = true;
      }
      topics.update(cluster, task::isStopped);
      if (task.isStopped()) {
        return;
      }
      starts.ask();
      String undeleted = hasFiles && listed ? deleteForgotten(cluster) : null;
      listed = true;
      firstListing.complete(null);
      tell(
          topics.failures().values().stream()
              .findFirst()
              .map(Throwable::getMessage)
              .orElse(undeleted));
    } catch (IOException e) {
      tell("cannot read the data directory: " + e);
    } catch (ExecutionException | TimeoutException | RuntimeException e) {
      reachable = false;
      denied = isDenied(e.getCause());
      tell(
          "cannot list the cluster's topics: "
              + KafkaText.of(e)
              + "; check the connection and security settings for "
              + options.client().get("bootstrap.servers"));
    }
  }

  /** Returns what could not be deleted, and why; null if nothing. */
  private @Nullable String deleteForgotten(Map<String, KafkaMetadataClient.Topic> cluster)
      throws InterruptedException {
    Set<TopicId> followed = new HashSet<>();
    cluster.values().forEach(topic -> followed.add(topic.id()));
    topics.all().values().forEach(topic -> followed.add(topic.id()));
    try {
      forgotten.look(followed);
      return null;
    } catch (IOException e) {
      return "cannot remove the local replicas of deleted topics: " + e; // They only take room.
    }
  }

  private void tell(@Nullable String now) {
    if (task.isStopped()) {
      return; // What was under way fails of that.
    }
    options.resources().events().refreshed(source, now == null);
    if (now != null && !now.equals(problem)) {
      options.resources().events().refreshFailed(source, now);
    }
    problem = now;
  }

  private static boolean isDenied(@Nullable Throwable cause) {
    return cause instanceof AuthenticationException || cause instanceof AuthorizationException;
  }

  /** Returns whether the cluster has told its topics since the start. */
  boolean hasTold() {
    return told;
  }

  /** Returns whether the last attempt to list the topics succeeded. */
  boolean isReachable() {
    return reachable;
  }

  /** Completes when {@link #isListed} becomes true. */
  CompletionStage<Void> firstListing() {
    return firstListing;
  }

  /** Returns whether, since then, the logs of its topics were opened, which may take minutes. */
  boolean isListed() {
    return listed;
  }

  /**
   * Returns why not all topics are followed that the cluster has, in a sentence; null if all are.
   */
  @Nullable String problem() {
    return problem;
  }

  /** Returns all such problems, and that there is nothing to follow where there isn't. */
  List<String> warnings() {
    List<String> all = new ArrayList<>();
    topics.failures().values().forEach(failure -> all.add(failure.getMessage()));
    String now = problem;
    if (now != null && !all.contains(now)) {
      all.add(0, now);
    }
    if (listed && !listsOnce() && all.isEmpty() && topics.all().isEmpty()) {
      all.add(
          "no topic is followed; check whence.kafka."
              + source
              + ".topics and .exclude, and that this server has the DESCRIBE ACL on the topics");
    }
    return all;
  }

  /** Returns why a topic is not there. */
  WhenceException unknown(String topic) {
    requireListed();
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
   * Requires that the cluster has told its topics, and that their logs are open.
   *
   * @throws WhenceException {@code NOT_READY}, or {@code NOT_AUTHORIZED} if it let nobody ask
   */
  void requireListed() {
    if (!listed) {
      String now = problem;
      throw WhenceException.of(
          now != null && denied ? ErrorReason.NOT_AUTHORIZED : ErrorReason.NOT_READY,
          "source '"
              + source
              + (told ? "' is still opening its local replicas" : "' has no topic metadata yet")
              + (now == null ? "; retry shortly" : ": " + now),
          "source",
          source);
    }
  }

  /** Begins to end, and returns at once. */
  void stop() {
    task.interrupt();
  }

  /** Returns whether it changes nothing any more, and never will. */
  boolean hasEnded() {
    return task.hasEnded();
  }

  /** Changes topics no longer. Logs that are just being opened are waited for, for a while. */
  @Override
  public void close() {
    stop();
    task.awaitStop();
  }
}
