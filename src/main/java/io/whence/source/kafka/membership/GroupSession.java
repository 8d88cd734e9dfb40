package io.whence.source.kafka.membership;

import io.whence.kafka.BackgroundTask;
import io.whence.kafka.ClientTimeouts;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaFailureText;
import io.whence.kafka.connection.ClientCredentials;
import io.whence.kafka.connection.KafkaClients;
import io.whence.model.Durations;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.InvalidSessionTimeoutException;

/**
 * Runs this node's consumer in the consumer group that tracks the nodes of a Whence cluster. It
 * does not use static membership, because a new node with the same {@code group.instance.id} would
 * fence the running one. Thread-safe; a single thread runs the session and calls the listener.
 */
final class GroupSession {
  private static final Pattern NO_TOPICS = Pattern.compile("(?!)");
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);
  private static final long RETRY_MS = 2_000;

  /**
   * The retry delay after an authentication failure. Frequent logins with a wrong password could
   * lock the account.
   */
  private static final long LOGIN_RETRY_MS = 30_000;

  private static final int MAX_HEARTBEAT_MS = 1_000;

  private final String group;
  private final Duration sessionTimeout;
  private final Supplier<Map<String, Object>> clientSettings;
  private final Listener listener;

  private final AtomicBoolean rejoin = new AtomicBoolean();

  /** Supplies this node's JoinGroup metadata and receives the events of the session. */
  interface Listener {
    Candidate candidate();

    void assigned(Roster roster);

    /** Called when the group coordinator has responded to a heartbeat. */
    void heartbeat();

    void failed(String problem);
  }

  GroupSession(
      String group,
      Duration sessionTimeout,
      Supplier<Map<String, Object>> clientSettings,
      Listener listener) {
    this.group = group;
    this.sessionTimeout = sessionTimeout;
    this.listener = listener;
    this.clientSettings = clientSettings;
  }

  private Map<String, Object> settings() {
    Map<String, Object> client = clientSettings.get();
    int sessionMs = Math.toIntExact(sessionTimeout.toMillis());
    Map<String, Object> settings = new HashMap<>();
    ClientTimeouts.addDefaults(settings, client, sessionTimeout);
    settings.putAll(client);
    settings.put(ConsumerConfig.GROUP_ID_CONFIG, group);
    settings.put(
        ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG, List.of(RosterAssignor.class));
    settings.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    settings.put(ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG, sessionMs);
    settings.put(
        ConsumerConfig.HEARTBEAT_INTERVAL_MS_CONFIG, Math.min(MAX_HEARTBEAT_MS, sessionMs / 10));
    // This is also the rebalance timeout, which limits how long JoinGroup waits for an unresponsive
    // coordinator.
    settings.put(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG, 2 * sessionMs);
    settings.put(RosterAssignor.LISTENER, listener);
    return settings;
  }

  void run(BackgroundTask task) throws InterruptedException {
    ClientCredentials.of(clientSettings.get())
        .ifPresent(credentials -> credentials.onChange(task::wakeUp));
    long delayMs = RETRY_MS;
    do {
      try {
        participate(task);
      } catch (RuntimeException e) {
        listener.failed(describeFailure(e));
        delayMs = e instanceof AuthenticationException ? LOGIN_RETRY_MS : RETRY_MS;
      }
    } while (task.pause(Duration.ofMillis(delayMs)));
  }

  private void participate(BackgroundTask task) {
    var consumer = KafkaClients.consumer(settings());
    try {
      consumer.subscribe(NO_TOPICS);
      poll(consumer, task);
    } finally {
      consumer.close(CloseOptions.timeout(LEAVE_TIMEOUT));
    }
  }

  private void poll(KafkaConsumer<byte[], byte[]> consumer, BackgroundTask task) {
    // poll() does not report an unreachable coordinator, so detect that case with the metric that
    // counts the coordinator's heartbeat responses.
    var heartbeats =
        consumer.metrics().values().stream()
            .filter(metric -> metric.metricName().name().equals("heartbeat-total"))
            .findFirst()
            .orElseThrow();
    Object lastCount = heartbeats.metricValue();
    // A rebalance can take a full session timeout.
    Duration heartbeatTimeout = sessionTimeout.multipliedBy(2);
    Deadline heartbeatDeadline = Deadline.in(heartbeatTimeout);
    while (!task.isStopped()) {
      if (rejoin.getAndSet(false)) {
        consumer.enforceRebalance("node is warm");
      }
      consumer.poll(POLL_TIMEOUT);
      Object count = heartbeats.metricValue();
      if (!count.equals(lastCount)) {
        lastCount = count;
        heartbeatDeadline = Deadline.in(heartbeatTimeout);
        listener.heartbeat();
      } else if (heartbeatDeadline.isExpired()) {
        listener.failed(
            "the coordinator of group '"
                + group
                + "' is not responding; check the brokers and the __consumer_offsets topic");
      }
    }
  }

  private String describeFailure(RuntimeException failure) {
    if (failure instanceof GroupAuthorizationException) {
      return "Kafka denied access to group '"
          + group
          + "'; grant this server's principal the READ ACL on that group";
    }
    if (failure instanceof InvalidSessionTimeoutException) {
      return "the brokers reject whence.cluster.session-timeout="
          + Durations.format(sessionTimeout)
          + "; choose a value between their group.min.session.timeout.ms and group.max.session.timeout.ms";
    }
    if (failure instanceof InconsistentGroupProtocolException) {
      return "another application uses group '" + group + "'; choose another cluster name";
    }
    return "cannot join group '" + group + "': " + KafkaFailureText.of(failure);
  }

  /**
   * Requests a rebalance, which publishes the node's current state, for example that it is warm
   * (all its replicas have caught up).
   */
  void rejoin() {
    rejoin.set(true);
  }
}
