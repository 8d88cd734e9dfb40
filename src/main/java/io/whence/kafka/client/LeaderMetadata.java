package io.whence.kafka.client;

import io.whence.kafka.KafkaErrors;
import io.whence.kafka.KafkaFault;
import io.whence.kafka.TopicIds;
import io.whence.model.ErrorReason;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.Metadata.LeaderIdAndEpoch;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.message.FetchResponseData.NodeEndpointCollection;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * The partition leaders of the topics that one client uses. {@code NetworkClient} refreshes this
 * metadata when it expires, and retries with backoff while a topic or leader is missing. Confined
 * to the client's thread.
 */
public final class LeaderMetadata extends Metadata {
  private final ClientFactory factory;
  private final boolean rebootstrapEnabled;
  private final Runnable onRequest;
  private List<InetSocketAddress> bootstrapAddresses = List.of();
  private Set<String> topics = Set.of();
  private Map<String, Errors> topicErrors = Map.of();
  private long leaderHintUpdateCount;
  private int immediateRefreshCount;
  private boolean outdated;

  /** The location of a partition's leader, or the reason why the location is not available. */
  public sealed interface Location {}

  /** No Metadata response has mentioned the topic yet. */
  public record Unknown() implements Location {}

  /** The client lost all connections and discarded its metadata to bootstrap again. */
  public record Disconnected() implements Location {}

  /** The partition does not exist or has no leader. */
  public record Missing(KafkaFault fault) implements Location {}

  /** The partition's leader. */
  public record Leader(Node node, Optional<Integer> epoch) implements Location {}

  LeaderMetadata(ClientFactory factory, AbstractConfig config, LogContext log, Runnable onRequest) {
    super(
        config.getLong(CommonClientConfigs.RETRY_BACKOFF_MS_CONFIG),
        config.getLong(CommonClientConfigs.RETRY_BACKOFF_MAX_MS_CONFIG),
        config.getLong(CommonClientConfigs.METADATA_MAX_AGE_CONFIG),
        log,
        new ClusterResourceListeners());
    this.factory = factory;
    this.onRequest = onRequest;
    String recovery = config.getString(CommonClientConfigs.METADATA_RECOVERY_STRATEGY_CONFIG);
    rebootstrapEnabled =
        MetadataRecoveryStrategy.forName(recovery) == MetadataRecoveryStrategy.REBOOTSTRAP;
  }

  /**
   * Bootstraps from the broker addresses cached in {@link ClientFactory} (the known brokers) if
   * there are any and rebootstrapping is enabled. Otherwise uses the configured addresses.
   */
  @Override
  public synchronized void bootstrap(List<InetSocketAddress> addresses) {
    bootstrapAddresses = addresses;
    List<InetSocketAddress> knownBrokers = factory.knownBrokers();
    super.bootstrap(rebootstrapEnabled && !knownBrokers.isEmpty() ? knownBrokers : addresses);
  }

  /**
   * Bootstraps again from both the configured addresses and the known brokers. Kafka's default
   * implementation uses only the original addresses, which may no longer be in service.
   */
  @Override
  public synchronized void rebootstrap() {
    super.bootstrap(
        Stream.concat(bootstrapAddresses.stream(), factory.knownBrokers().stream())
            .map(
                address ->
                    InetSocketAddress.createUnresolved(address.getHostString(), address.getPort()))
            .distinct()
            .toList());
  }

  /** Takes the place of a bootstrap. Returns false if the client could not recover from it. */
  synchronized boolean startFrom(
      ClientFactory.StartingPoint start, List<String> bootstrapServers, long nowMs) {
    if (rebootstrapEnabled) {
      bootstrapAddresses =
          bootstrapServers.stream()
              .map(
                  server ->
                      InetSocketAddress.createUnresolved(
                          Utils.getHost(server), Utils.getPort(server)))
              .toList();
      MetadataResponseData data = new MetadataResponseData().setClusterId(start.clusterId());
      for (Node broker : start.brokers()) {
        data.brokers()
            .add(
                new MetadataResponseData.MetadataResponseBroker()
                    .setNodeId(broker.id())
                    .setHost(broker.host())
                    .setPort(broker.port()));
      }
      super.update(
          0, new MetadataResponse(data, ProtocolVersions.newest(ApiKeys.METADATA)), false, nowMs);
    }
    return rebootstrapEnabled;
  }

  /** Replaces the tracked topics, and requests a metadata update if any of the topics is new. */
  public void track(Collection<String> newTopics) {
    boolean hasNewTopics = !topics.containsAll(newTopics);
    topics = Set.copyOf(newTopics);
    if (hasNewTopics) {
      refreshNow();
    }
  }

  /**
   * Requests a metadata update without backoff. A new Metadata request is sent even if an earlier
   * request is still in flight.
   */
  public void refreshNow() {
    requestUpdateForNewTopics(); // Increments the requestVersion passed to update().
    immediateRefreshCount++;
    outdated = true;
  }

  /** Returns whether an update requested by {@link #refreshNow} is still pending. */
  public boolean isOutdated() {
    return outdated;
  }

  public boolean tracks(String topic) {
    return topics.contains(topic);
  }

  @Override
  protected MetadataRequest.Builder newMetadataRequestBuilder() {
    onRequest.run();
    return new MetadataRequest.Builder(
        new ArrayList<>(topics),
        false,
        ApiKeys.METADATA.oldestVersion(),
        ProtocolVersions.newest(ApiKeys.METADATA));
  }

  @Override
  protected boolean retainTopic(String topic, boolean isInternal, long nowMs) {
    return topics.contains(topic);
  }

  @Override
  public synchronized void update(
      int requestVersion, MetadataResponse response, boolean isPartialUpdate, long nowMs) {
    super.update(requestVersion, response, isPartialUpdate, nowMs);
    outdated = requestVersion < immediateRefreshCount;
    factory.rememberBrokers(response.brokers());
    Map<String, Errors> errors = new HashMap<>();
    for (var topic : response.data().topics()) {
      errors.put(topic.name(), Errors.forCode(topic.errorCode()));
      if (topic.errorCode() == Errors.NONE.code()) {
        factory
            .observer()
            .onTopicMetadata(
                topic.name(),
                TopicIds.of(topic.name(), topic.topicId()),
                topic.partitions().size());
      }
    }
    topicErrors = errors;
  }

  /** Applies the leader hints of a Fetch response (KIP-951). */
  public void applyHints(
      Map<TopicPartition, LeaderIdAndEpoch> leaders, NodeEndpointCollection addresses) {
    if (leaders.isEmpty()) {
      return;
    }
    List<Node> nodes = new ArrayList<>();
    for (var address : addresses) {
      nodes.add(new Node(address.nodeId(), address.host(), address.port(), address.rack()));
    }
    if (updatePartitionLeadership(leaders, nodes).size() < leaders.size()) {
      requestUpdate(false);
    }
    leaderHintUpdateCount++;
  }

  /** Returns a number that changes whenever a partition's leader may have changed. */
  public long version() {
    return updateVersion() + leaderHintUpdateCount;
  }

  /**
   * Looks up a partition's leader. A topic with the same name but a different ID is reported as
   * {@link Missing}.
   */
  public Location locate(TopicPartition partition, Uuid topicId) {
    Errors error = topicErrors.get(partition.topic());
    if (error == null) {
      return new Unknown();
    }
    if (error != Errors.NONE) {
      return new Missing(fault("the cluster", error));
    }
    Uuid currentId = topicIds().get(partition.topic());
    if (currentId != null && !currentId.equals(topicId)) {
      String message =
          "topic '%s' was recreated: its ID changed from %s to %s"
              .formatted(partition.topic(), topicId, currentId);
      return new Missing(new KafkaFault(ErrorReason.STALE_TOPIC, message));
    }
    return leader(partition);
  }

  /** Returns whether the cluster reported an error for a whole topic, such as a deleted one. */
  boolean hasTopicError(String topic) {
    return topicErrors.getOrDefault(topic, Errors.NONE) != Errors.NONE;
  }

  private Location leader(TopicPartition partition) {
    Integer count = fetch().partitionCountForTopic(partition.topic());
    if (count == null) {
      return new Disconnected();
    }
    if (partition.partition() >= count) {
      String message = "topic '" + partition.topic() + "' has " + count + " partitions";
      return new Missing(new KafkaFault(ErrorReason.UNKNOWN_PARTITION, message));
    }
    LeaderAndEpoch leader = currentLeader(partition);
    if (leader.leader.isEmpty()) {
      return new Missing(KafkaFault.unavailable("partition " + partition + " has no leader"));
    }
    return new Leader(leader.leader.get(), leader.epoch);
  }

  /**
   * Converts the error code of a topic or partition to a {@link KafkaFault}. {@code sender} names
   * the broker or cluster that returned the error. {@code error} must not be {@code NONE}.
   */
  public static KafkaFault fault(String sender, Errors error) {
    return new KafkaFault(
        KafkaErrors.FETCH.reason(error.exception()), sender + " returned " + error.name());
  }
}
