package io.whence.testkit;

import static org.apache.kafka.common.protocol.ApiKeys.ADD_OFFSETS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_PARTITIONS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_RECORDS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLUSTER;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_LOG_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_PRODUCERS;
import static org.apache.kafka.common.protocol.ApiKeys.END_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.FIND_COORDINATOR;
import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_TRANSACTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.METADATA;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FOR_LEADER_EPOCH;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;
import static org.apache.kafka.common.protocol.ApiKeys.TXN_OFFSET_COMMIT;

import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;

/**
 * How a managed service differs from Apache Kafka, for {@link ServiceRelay}. Each constant names
 * the evidence for its differences; anything else behaves like the real broker. Immutable.
 */
public record ServiceProfile(
    String name,
    Map<ApiKeys, Integer> newestVersions,
    int maxRequestBytes,
    Function<AbstractRequest, Optional<ApiException>> rejection) {
  private static final int ABSENT = -1;
  private static final short DEFAULT_REPLICATION = -1;

  /** Provisioned MSK runs Apache Kafka. */
  public static final ServiceProfile MSK = kafka("Amazon MSK");

  /**
   * The topic settings are from "Configuration for Serverless Clusters" in the MSK developer guide.
   * The versions are from a 2022 listing in tchiotludo/akhq#1113. They are those of Kafka 2.8, so
   * the profile assumes that release's member check.
   */
  public static final ServiceProfile MSK_SERVERLESS =
      kafka("MSK Serverless")
          .withVersionsOfKafka28()
          .without(DESCRIBE_LOG_DIRS, DELETE_RECORDS)
          .rejectingUnknownMembers()
          .allowingTopicSettings(
              "cleanup.policy",
              "compression.type",
              "max.message.bytes",
              "message.timestamp.difference.max.ms",
              "message.timestamp.type",
              "retention.bytes",
              "retention.ms");

  /**
   * Confluent's topic configuration reference fixes the replication factor at 3. DescribeLogDirs
   * needs a cluster permission, which this profile's principal lacks.
   */
  public static final ServiceProfile CONFLUENT_CLOUD =
      kafka("Confluent Cloud")
          .rejecting(
              request -> request.apiKey() == DESCRIBE_LOG_DIRS,
              new ClusterAuthorizationException("Cluster authorization failed."))
          .rejectingTopics(
              topic ->
                  topic.replicationFactor() != 3
                      && topic.replicationFactor() != DEFAULT_REPLICATION,
              new PolicyViolationException("Topic replication factor must be 3"));

  /**
   * The versions are from the headers in Redpanda's src/v/kafka/server/handlers, before it had
   * topic IDs. The member check is group::validate_expected_group.
   */
  public static final ServiceProfile OLDER_REDPANDA =
      kafka("Redpanda without topic IDs")
          .withVersionsOfKafka28()
          .upTo(Map.of(PRODUCE, 7, FETCH, 11, LIST_OFFSETS, 3, METADATA, 8))
          .without(DESCRIBE_CLUSTER)
          .rejectingUnknownMembers();

  /** Redpanda since redpanda-data/redpanda#26968, which added topic IDs and Fetch v13. */
  public static final ServiceProfile REDPANDA =
      OLDER_REDPANDA.named("Redpanda").upTo(Map.of(FETCH, 13, METADATA, 12));

  /**
   * The request size is from Microsoft's recommended Kafka client configurations, and the name rule
   * from its resource naming rules. The versions are from the client logs in oliveigah/klife#13 and
   * Azure/azure-event-hubs-for-kafka#209, for a namespace without transactions.
   */
  public static final ServiceProfile EVENT_HUBS =
      new ServiceProfile("Azure Event Hubs", Map.of(), 1_046_528, request -> Optional.empty())
          .withVersionsOfKafka28()
          .upTo(Map.of(PRODUCE, 7, FETCH, 6, METADATA, 5, LIST_OFFSETS, 8, OFFSET_FETCH, 8))
          .without(ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, END_TXN, TXN_OFFSET_COMMIT)
          .without(DESCRIBE_LOG_DIRS, DESCRIBE_CLUSTER)
          .rejectingTopics(
              topic -> !Character.isLetterOrDigit(topic.name().charAt(0)),
              new InvalidTopicException("the name must start with a letter or a number"));

  /**
   * WarpStream's "Protocol and Feature Support" lists its requests, but not their versions. It has
   * none of the requests that Kafka added after ListTransactions.
   */
  public static final ServiceProfile WARPSTREAM =
      kafka("WarpStream")
          .withoutRequestsAfter(LIST_TRANSACTIONS)
          .without(DESCRIBE_LOG_DIRS, DELETE_RECORDS, OFFSET_FOR_LEADER_EPOCH, DESCRIBE_PRODUCERS);

  /** Returns a profile without differences. */
  public static ServiceProfile kafka(String name) {
    return new ServiceProfile(name, Map.of(), Integer.MAX_VALUE, request -> Optional.empty());
  }

  /** Returns the newest supported version of a request, which is negative if there is none. */
  int newestVersion(ApiKeys api) {
    return newestVersions.getOrDefault(api, (int) Short.MAX_VALUE);
  }

  private ServiceProfile named(String newName) {
    return new ServiceProfile(newName, newestVersions, maxRequestBytes, rejection);
  }

  public ServiceProfile upTo(Map<ApiKeys, Integer> versions) {
    Map<ApiKeys, Integer> merged = new EnumMap<>(ApiKeys.class);
    merged.putAll(newestVersions);
    merged.putAll(versions);
    return new ServiceProfile(name, Map.copyOf(merged), maxRequestBytes, rejection);
  }

  public ServiceProfile without(ApiKeys... apis) {
    Map<ApiKeys, Integer> absent = new EnumMap<>(ApiKeys.class);
    for (ApiKeys api : apis) {
      absent.put(api, ABSENT);
    }
    return upTo(absent);
  }

  private ServiceProfile withoutRequestsAfter(ApiKeys last) {
    return without(
        Stream.of(ApiKeys.values()).filter(api -> api.id > last.id).toArray(ApiKeys[]::new));
  }

  private ServiceProfile withVersionsOfKafka28() {
    return withoutRequestsAfter(DESCRIBE_PRODUCERS)
        .upTo(Map.of(PRODUCE, 9, FETCH, 12, LIST_OFFSETS, 6, METADATA, 11, CREATE_TOPICS, 7))
        .upTo(Map.of(OFFSET_COMMIT, 8, OFFSET_FETCH, 7, FIND_COORDINATOR, 3))
        .upTo(Map.of(DESCRIBE_GROUPS, 5, LIST_GROUPS, 4, INIT_PRODUCER_ID, 4))
        .upTo(Map.of(ADD_PARTITIONS_TO_TXN, 3, ADD_OFFSETS_TO_TXN, 3))
        .upTo(Map.of(END_TXN, 3, TXN_OFFSET_COMMIT, 3));
  }

  /** Fails the matching requests without forwarding them. Earlier rules take precedence. */
  public ServiceProfile rejecting(Predicate<AbstractRequest> matches, ApiException error) {
    return new ServiceProfile(
        name,
        newestVersions,
        maxRequestBytes,
        request ->
            rejection
                .apply(request)
                .or(() -> Optional.of(error).filter(e -> matches.test(request))));
  }

  public ServiceProfile rejectingTopics(Predicate<CreatableTopic> matches, ApiException error) {
    return rejecting(
        request ->
            request instanceof CreateTopicsRequest create
                && create.data().topics().stream().anyMatch(matches),
        error);
  }

  private ServiceProfile allowingTopicSettings(String... names) {
    Set<String> allowed = Set.of(names);
    return rejectingTopics(
        topic -> topic.configs().stream().anyMatch(config -> !allowed.contains(config.name())),
        new PolicyViolationException("a topic setting is not editable"));
  }

  /**
   * Rejects a TxnOffsetCommit from a non-member even if the group is empty. A real member is
   * recognized by its generation.
   */
  private ServiceProfile rejectingUnknownMembers() {
    return rejecting(
        request ->
            request instanceof TxnOffsetCommitRequest commit
                && !commit.data().memberId().isEmpty()
                && commit.data().generationIdOrMemberEpoch() < 0,
        new UnknownMemberIdException("The coordinator is not aware of this member."));
  }

  @Override
  public String toString() {
    return name;
  }
}
