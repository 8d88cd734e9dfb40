package io.whence.commit.kafka.cluster;

import io.whence.commit.format.OffsetsTopic;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaErrors;
import io.whence.kafka.KafkaFailureText;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.kafka.protocol.commit.PartitionClient;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jboss.logging.Logger;

/**
 * Creates the state topic if it is missing, and checks its ACLs and retention. Whence nodes use
 * this topic to share commit results and reset plans. Blocking and thread-safe.
 */
public final class StateTopicSetup {
  private static final Logger LOG = Logger.getLogger("io.whence.kafka");
  private static final int REPLICATION_FACTOR = 3;
  private static final Duration MIN_RETENTION = Duration.ofHours(1);
  private static final Duration SEGMENT_AGE = Duration.ofMinutes(10);

  private final ReconnectingAdmin admin;
  private final String source;
  private final String topic;
  private final Duration lifetime;
  private final AtomicBoolean replicasChecked = new AtomicBoolean();

  /**
   * Creates an instance. {@code lifetime} is the longest time for which a record in the topic must
   * remain readable.
   */
  public StateTopicSetup(ReconnectingAdmin admin, String source, String topic, Duration lifetime) {
    this.admin = admin;
    this.source = source;
    this.topic = topic;
    this.lifetime = lifetime;
  }

  String topic() {
    return topic;
  }

  Duration lifetime() {
    return lifetime;
  }

  void run(Deadline deadline) {
    TopicDescription description;
    try {
      description = describe(topic, deadline);
    } catch (UnknownTopicOrPartitionException e) {
      create(deadline);
      return;
    } catch (InvalidTopicException e) {
      throw cannotCreate(e);
    }
    if (!replicasChecked.getAndSet(true)
        && replicas(description) < targetReplicationFactor(deadline)) {
      LOG.warnf(
          "the state topic has too few replicas, so a broker outage can block commits; add replicas with kafka-reassign-partitions.sh: source=%s topic=%s",
          source, topic);
    }
    Set<AclOperation> allowed = description.authorizedOperations();
    if (allowed != null
        && !allowed.isEmpty()
        && !allowed.containsAll(Set.of(AclOperation.READ, AclOperation.WRITE))) {
      throw new TopicAuthorizationException(Set.of(topic));
    }
    if (allowed == null || allowed.isEmpty() || allowed.contains(AclOperation.DESCRIBE_CONFIGS)) {
      checkRetention(deadline);
    }
  }

  /**
   * Creates the topic. Managed services restrict topic settings and the replication factor, and
   * only retention.ms is required for correctness. If the brokers reject the request, it is
   * therefore retried with retention.ms as the only setting. If that fails too, it is retried once
   * more with the brokers' default replication factor.
   */
  private void create(Deadline deadline) {
    short replicas = (short) targetReplicationFactor(deadline);
    Map<String, String> required = Map.of(TopicConfig.RETENTION_MS_CONFIG, retentionMs());
    Optional<KafkaException> rejection =
        tryCreate(new NewTopic(topic, 1, replicas).configs(preferredSettings(replicas)), deadline);
    if (rejection.isEmpty()) {
      return;
    }
    for (Optional<Short> factor : List.of(Optional.of(replicas), Optional.<Short>empty())) {
      if (tryCreate(new NewTopic(topic, Optional.of(1), factor).configs(required), deadline)
          .isEmpty()) {
        LOG.warnf(
            "the brokers rejected the state topic's settings (%s), so it uses their defaults except for retention.ms; check that its min.insync.replicas is at least 2: source=%s topic=%s",
            KafkaFailureText.of(rejection.get()), source, topic);
        return;
      }
    }
    throw cannotCreate(rejection.get());
  }

  /**
   * Tries to create the topic. Returns empty if the topic now exists, or the exception if the
   * brokers rejected the topic's name or settings. Any other failure is thrown.
   */
  private Optional<KafkaException> tryCreate(NewTopic newTopic, Deadline deadline) {
    try {
      AdminFutures.await(admin.client().createTopics(List.of(newTopic)).all(), deadline);
      return Optional.empty();
    } catch (TopicExistsException e) {
      return Optional.empty(); // Another node created it first.
    } catch (InvalidReplicationFactorException e) {
      throw e; // Brokers are down. Falling back would leave the topic with too few replicas.
    } catch (KafkaException e) {
      ErrorReason reason = KafkaErrors.TOPIC_CHANGE.reason(e);
      if (reason != ErrorReason.UNSUPPORTED && reason != ErrorReason.INVALID_ARGUMENT) {
        throw e;
      }
      return Optional.of(e);
    }
  }

  private Map<String, String> preferredSettings(int replicas) {
    return Map.ofEntries(
        Map.entry(TopicConfig.CLEANUP_POLICY_CONFIG, "compact,delete"),
        Map.entry(TopicConfig.RETENTION_MS_CONFIG, retentionMs()),
        Map.entry(TopicConfig.RETENTION_BYTES_CONFIG, "-1"),
        Map.entry(TopicConfig.DELETE_RETENTION_MS_CONFIG, retentionMs()),
        Map.entry(TopicConfig.SEGMENT_MS_CONFIG, Long.toString(SEGMENT_AGE.toMillis())),
        Map.entry(
            TopicConfig.MAX_MESSAGE_BYTES_CONFIG,
            Integer.toString(2 * PartitionClient.MAX_BATCH_BYTES)),
        Map.entry(
            TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG, replicas < REPLICATION_FACTOR ? "1" : "2"));
  }

  private String retentionMs() {
    return Long.toString(Math.max(MIN_RETENTION.toMillis(), 2 * lifetime.toMillis()));
  }

  private WhenceException cannotCreate(KafkaException rejection) {
    return failure(
        ErrorReason.UNSUPPORTED,
        "cannot be created ("
            + KafkaFailureText.of(rejection)
            + "); create it with one partition and a retention.ms of at least "
            + retentionMs()
            + ", or choose another name with whence.cluster.state-topic");
  }

  /**
   * Returns the replication factor to use. DescribeCluster omits brokers that are down, so the
   * offsets topic's replication factor serves as a lower bound for the broker count.
   */
  private int targetReplicationFactor(Deadline deadline) {
    int brokers = AdminFutures.await(admin.client().describeCluster().nodes(), deadline).size();
    try {
      brokers = Math.max(brokers, replicas(describe(OffsetsTopic.NAME, deadline)));
    } catch (TopicAuthorizationException | UnknownTopicOrPartitionException e) {
      LOG.debug("cannot read the replication factor of the offsets topic", e);
    }
    return Math.min(REPLICATION_FACTOR, brokers);
  }

  private static int replicas(TopicDescription description) {
    return description.partitions().get(0).replicas().size();
  }

  private TopicDescription describe(String name, Deadline deadline) {
    try {
      return describe(name, true, deadline);
    } catch (UnsupportedVersionException e) {
      return describe(name, false, deadline); // Authorized operations need Metadata v8.
    }
  }

  private TopicDescription describe(String name, boolean withOperations, Deadline deadline) {
    var options = new DescribeTopicsOptions().includeAuthorizedOperations(withOperations);
    return Objects.requireNonNull(
        AdminFutures.await(
                admin.client().describeTopics(List.of(name), options).allTopicNames(), deadline)
            .get(name));
  }

  private void checkRetention(Deadline deadline) {
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    Config config;
    try {
      config =
          Objects.requireNonNull(
              AdminFutures.await(admin.client().describeConfigs(List.of(resource)).all(), deadline)
                  .get(resource));
    } catch (AuthorizationException | UnsupportedVersionException e) {
      LOG.debug("cannot read the retention of the state topic", e);
      return;
    }
    ConfigEntry retention = config.get(TopicConfig.RETENTION_MS_CONFIG);
    long retentionMs = retention == null ? -1 : Long.parseLong(retention.value());
    if (retentionMs >= 0 && retentionMs < lifetime.toMillis()) {
      throw failure(
          ErrorReason.UNSUPPORTED,
          "would delete commit results and reset plans before they expire; set its retention.ms to at least "
              + lifetime.toMillis());
    }
  }

  WhenceException toClientError(KafkaException cause) {
    if (cause instanceof AuthorizationException) {
      return failure(
          ErrorReason.NOT_AUTHORIZED,
          "is not accessible; grant Read and Write on the topic, and also Create if it does not exist yet");
    }
    if (cause instanceof UnsupportedVersionException) {
      return failure(
          ErrorReason.UNSUPPORTED,
          "requires a Kafka API that the brokers do not support ("
              + KafkaFailureText.of(cause)
              + "); use a server without --cluster");
    }
    return failure(
        cause instanceof AuthenticationException
            ? ErrorReason.NOT_AUTHORIZED
            : ErrorReason.LEADER_UNAVAILABLE,
        "is unavailable (" + KafkaFailureText.of(cause) + ")");
  }

  private WhenceException failure(ErrorReason reason, String problem) {
    return WhenceException.of(
        reason,
        "source '" + source + "': the state topic '" + topic + "' " + problem,
        "source",
        source);
  }
}
