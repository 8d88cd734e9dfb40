package io.whence.commit.kafka;

import com.google.common.base.Suppliers;
import com.google.common.cache.Cache;
import io.whence.commit.CommitEntry;
import io.whence.commit.CommitRequest;
import io.whence.commit.Expected;
import io.whence.commit.Group;
import io.whence.commit.rules.CommitRules;
import io.whence.commit.rules.EntryPrecheck;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.TopicIds;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.kafka.protocol.commit.OffsetRequests;
import io.whence.kafka.protocol.commit.SharedReads;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.LogBounds;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.TopicAuthorizationException;

/**
 * Validates the entries of an offset commit (one entry per partition) against topic metadata and
 * log start and end offsets. This data is requested from the brokers, because Whence's local
 * replicas can be behind or incomplete.
 *
 * <p>Only topic descriptions are cached. If an entry fails a check against a cached description, it
 * is checked again against a fresh description. Accepting an entry based on a cached description is
 * safe, because the coordinator checks the topic's existence and Read ACL again on every write.
 * Blocking and thread-safe.
 */
final class TopicChecks {
  /** The default of the brokers' offset.metadata.max.bytes. */
  static final int METADATA_MAX_CHARS = 4096;

  /** Placeholder log bounds that accept any offset, for an entry whose bounds were not fetched. */
  private static final LogBounds UNBOUNDED = new LogBounds(0, Long.MAX_VALUE);

  private final ReconnectingAdmin admin;
  private final SharedReads requests;
  private final GroupFailures failures;
  private final Cache<String, TopicDescription> cache =
      HeapShare.TOPIC_METADATA
          .<String, TopicDescription>cache(
              1, (name, topic) -> 300 + 200 * topic.partitions().size())
          .build();

  /**
   * The result of checking the entries of a commit.
   *
   * @param prechecks for each entry, in order, either its topic ID and log bounds or the error that
   *     rejects it
   * @param committed the group's committed offsets, read with {@code require_stable}; present only
   *     if they were fetched together with the log bounds
   */
  record TopicCheckResult(List<EntryPrecheck> prechecks, Optional<Group> committed) {}

  TopicChecks(ReconnectingAdmin admin, SharedReads requests, GroupFailures failures) {
    this.admin = admin;
    this.requests = requests;
    this.failures = failures;
  }

  /** Checks entries, in a single round trip if their topics are cached. */
  TopicCheckResult check(CommitRequest request, Deadline deadline, WriteGate.Ticket ticket) {
    if (!ticket.unavailablePartitions().isEmpty()) {
      return new TopicCheckResult(precheck(request, deadline, ticket), Optional.empty());
    }
    Supplier<DescribedTopics> topics =
        Suppliers.memoize(() -> describeTopics(request.entries(), deadline));
    // Describing the topics first saves AdminClient's slower requests for the log bounds.
    boolean needsDescriptions =
        !request.partitionCounts().isEmpty()
            || request.entries().stream()
                .anyMatch(
                    entry ->
                        needsFreshDescription(entry)
                            || cache.getIfPresent(entry.partition().topic()) == null);
    Map<String, TopicDescription> known = cache.asMap();
    if (needsDescriptions) {
      known = ticket.hasWaited() ? Map.of() : topics.get().described();
    }
    return checkInOneRoundTrip(request, known, deadline, ticket)
        .orElseGet(
            () ->
                new TopicCheckResult(
                    precheck(request, topics.get(), deadline, ticket), Optional.empty()));
  }

  /** Returns empty if an entry fails a check, or if a broker fails. */
  private Optional<TopicCheckResult> checkInOneRoundTrip(
      CommitRequest request,
      Map<String, TopicDescription> topics,
      Deadline deadline,
      WriteGate.Ticket ticket) {
    List<CommitEntry> entries = request.entries();
    List<EntryPrecheck> prechecks = new ArrayList<>(entries.size());
    Map<Node, List<org.apache.kafka.common.TopicPartition>> leaders = new HashMap<>();
    Set<org.apache.kafka.common.TopicPartition> distinctPartitions =
        new LinkedHashSet<>(2 * entries.size());
    TopicDescription topic = null;
    for (CommitEntry entry : entries) {
      if (topic == null || !topic.name().equals(entry.partition().topic())) {
        topic = topics.get(entry.partition().topic());
      }
      if (topic == null || !hasExpectedCount(topic, request.partitionCounts())) {
        return Optional.empty();
      }
      EntryPrecheck precheck = precheck(entry, topic);
      if (precheck.rejection() != null) {
        return Optional.empty();
      }
      prechecks.add(precheck);
      var partition = KafkaTypes.toKafka(entry.partition());
      distinctPartitions.add(partition);
      if (!entry.allowOutOfRange()) {
        Node leader = topic.partitions().get(partition.partition()).leader();
        leaders.computeIfAbsent(leader, node -> new ArrayList<>()).add(partition);
      }
    }
    return readSnapshot(
        request.group(), prechecks, List.copyOf(distinctPartitions), leaders, deadline, ticket);
  }

  private static boolean hasExpectedCount(TopicDescription topic, Map<String, Integer> counts) {
    Integer expected = counts.get(topic.name());
    return expected == null || expected == topic.partitions().size();
  }

  private Optional<TopicCheckResult> readSnapshot(
      String group,
      List<EntryPrecheck> prechecks,
      List<org.apache.kafka.common.TopicPartition> partitions,
      Map<Node, List<org.apache.kafka.common.TopicPartition>> leaders,
      Deadline deadline,
      WriteGate.Ticket ticket) {
    var response = requests.trySnapshot(group, partitions, leaders, deadline);
    if (response.isEmpty()) {
      // The coordinator or a leader has probably moved.
      partitions.forEach(partition -> cache.invalidate(partition.topic()));
      ticket.defer();
    }
    return response
        .filter(snapshot -> snapshot.committed().size() == partitions.size())
        .map(
            snapshot ->
                new TopicCheckResult(
                    prechecks.stream().map(precheck -> withBounds(precheck, snapshot)).toList(),
                    Optional.of(OffsetReads.group(group, snapshot.committed()))));
  }

  /**
   * Returns whether an entry must bypass the cache. An entry with a topic ID must bypass it,
   * because no later request verifies that ID. An entry that has an expected offset and allows
   * out-of-range offsets must also bypass it. Otherwise, a deleted topic would be reported as a
   * mismatch of the expected offset.
   */
  private static boolean needsFreshDescription(CommitEntry entry) {
    return entry.topicId() != null
        || (entry.allowOutOfRange() && !(entry.expected() instanceof Expected.Anything));
  }

  private static EntryPrecheck withBounds(
      EntryPrecheck precheck, OffsetRequests.Snapshot snapshot) {
    var partition = KafkaTypes.toKafka(precheck.partition());
    LogBounds bounds =
        new LogBounds(
            snapshot.startOffsets().getOrDefault(partition, 0L),
            snapshot.endOffsets().getOrDefault(partition, 0L));
    return new EntryPrecheck(precheck.partition(), precheck.id(), bounds, null);
  }

  /**
   * Checks each entry against fresh topic descriptions, and returns the results in entry order.
   *
   * @throws WhenceException {@code LEADER_UNAVAILABLE} if no topic can be described
   */
  List<EntryPrecheck> precheck(CommitRequest request, Deadline deadline) {
    return precheck(request, describeTopics(request.entries(), deadline), Map.of(), deadline);
  }

  /** Like {@link #precheck}, but first defers the commit if a partition has no leader. */
  List<EntryPrecheck> precheck(CommitRequest request, Deadline deadline, WriteGate.Ticket ticket) {
    return precheck(request, describeTopics(request.entries(), deadline), deadline, ticket);
  }

  private List<EntryPrecheck> precheck(
      CommitRequest request, DescribedTopics topics, Deadline deadline, WriteGate.Ticket ticket) {
    for (CommitEntry entry : request.entries()) {
      TopicDescription topic = topics.described().get(entry.partition().topic());
      if (topic != null
          && !entry.allowOutOfRange()
          && hasNoLeader(topic, entry.partition().partition())) {
        ticket.defer();
      }
    }
    return precheck(request, topics, ticket.unavailablePartitions(), deadline);
  }

  private List<EntryPrecheck> precheck(
      CommitRequest request,
      DescribedTopics topics,
      Map<TopicPartition, WhenceException> unavailable,
      Deadline deadline) {
    List<CommitEntry> entries = request.entries();
    List<EntryPrecheck> prechecks = new ArrayList<>(entries.size());
    List<TopicPartition> rangeCheckedPartitions = new ArrayList<>();
    for (CommitEntry entry : entries) {
      EntryPrecheck precheck = precheck(entry, topics, request.partitionCounts());
      if (precheck.rejection() == null && !entry.allowOutOfRange()) {
        WhenceException failure = unavailable.get(precheck.partition());
        if (failure == null) {
          rangeCheckedPartitions.add(precheck.partition());
        } else {
          precheck = EntryPrecheck.rejected(precheck.partition(), failure);
        }
      }
      prechecks.add(precheck);
    }
    if (!rangeCheckedPartitions.isEmpty()) {
      // Leave time to commit the other entries if a leader does not respond.
      Deadline boundsDeadline = deadline.within(deadline.remaining().multipliedBy(4).dividedBy(5));
      LogBoundsRequests bounds = new LogBoundsRequests(rangeCheckedPartitions, boundsDeadline);
      for (int i = 0; i < prechecks.size(); i++) {
        if (prechecks.get(i).rejection() == null && !entries.get(i).allowOutOfRange()) {
          prechecks.set(i, bounds.addTo(prechecks.get(i)));
        }
      }
    }
    return prechecks;
  }

  /** The DescribeTopics results by name. Each topic is in exactly one map. */
  private record DescribedTopics(
      Map<String, TopicDescription> described, Map<String, WhenceException> failed) {}

  private DescribedTopics describeTopics(List<CommitEntry> entries, Deadline deadline) {
    Set<String> names =
        entries.stream().map(entry -> entry.partition().topic()).collect(Collectors.toSet());
    Map<String, KafkaFuture<TopicDescription>> responses =
        admin
            .topics()
            .describe(
                names,
                new DescribeTopicsOptions()
                    .includeAuthorizedOperations(true)
                    .timeoutMs(deadline.remainingMs()));
    DescribedTopics topics = new DescribedTopics(new HashMap<>(), new HashMap<>());
    responses.forEach(
        (topic, response) -> {
          try {
            topics.described().put(topic, AdminFutures.await(response, deadline));
          } catch (RuntimeException e) {
            topics.failed().put(topic, failures.ofTopic(e, topic));
          }
        });
    cache.putAll(topics.described());
    cache.invalidateAll(topics.failed().keySet());
    requireReachable(topics);
    return topics;
  }

  /**
   * Fails the whole request if every topic failed with {@code LEADER_UNAVAILABLE}. The client then
   * receives a retriable gRPC status instead of one error per entry.
   */
  private static void requireReachable(DescribedTopics topics) {
    boolean unavailable =
        topics.described().isEmpty()
            && topics.failed().values().stream()
                .allMatch(failure -> failure.reason() == ErrorReason.LEADER_UNAVAILABLE);
    if (unavailable) {
      throw topics.failed().values().iterator().next();
    }
  }

  private EntryPrecheck precheck(
      CommitEntry entry, DescribedTopics topics, Map<String, Integer> expectedPartitionCounts) {
    TopicPartition partition = entry.partition();
    TopicDescription topic = topics.described().get(partition.topic());
    if (topic == null) {
      WhenceException failure = topics.failed().get(partition.topic());
      return EntryPrecheck.rejected(partition, Objects.requireNonNull(failure));
    }
    EntryPrecheck precheck = precheck(entry, topic);
    int count = topic.partitions().size();
    int expected = expectedPartitionCounts.getOrDefault(topic.name(), count);
    if (precheck.rejection() != null || expected == count) {
      return precheck;
    }
    return EntryPrecheck.rejected(
        partition,
        WhenceException.of(
            ErrorReason.PARTITION_COUNT_CHANGED,
            "topic '" + topic.name() + "' has " + count + " partitions, not " + expected,
            "topic",
            topic.name(),
            "expected",
            expected,
            "partition_count",
            count));
  }

  private EntryPrecheck precheck(CommitEntry entry, TopicDescription topic) {
    TopicPartition partition = entry.partition();
    try {
      requireCommittablePartition(entry, topic);
      TopicId id = TopicIds.of(topic);
      CommitRules.check(entry, id, Integer.MAX_VALUE);
      requireMetadataLength(entry);
      return new EntryPrecheck(partition, id, UNBOUNDED, null);
    } catch (WhenceException e) {
      return EntryPrecheck.rejected(partition, e);
    }
  }

  /**
   * Enforces Kafka's default metadata limit. The setting whence.groups.metadata-max-chars applies
   * only to offsets that Whence stores itself (the embedded source).
   */
  private static void requireMetadataLength(CommitEntry entry) {
    int length = entry.metadata().length();
    if (length > METADATA_MAX_CHARS) {
      throw WhenceException.of(
          ErrorReason.METADATA_TOO_LARGE,
          "metadata: has "
              + length
              + " UTF-16 characters; shorten it to "
              + METADATA_MAX_CHARS
              + ", the limit for a Kafka source",
          "topic",
          entry.partition().topic(),
          "partition",
          entry.partition().partition(),
          "length",
          length,
          "limit",
          METADATA_MAX_CHARS);
    }
  }

  private void requireCommittablePartition(CommitEntry entry, TopicDescription topic) {
    TopicPartition partition = entry.partition();
    if (partition.partition() >= topic.partitions().size()) {
      throw WhenceException.of(
          ErrorReason.UNKNOWN_PARTITION,
          "topic '"
              + partition.topic()
              + "' has "
              + topic.partitions().size()
              + " partitions, no partition "
              + partition.partition()
              + "; specify a partition from 0 to "
              + (topic.partitions().size() - 1),
          "topic",
          partition.topic(),
          "partition",
          partition.partition());
    }
    if (!mayRead(topic)) {
      throw failures.ofTopic(
          new TopicAuthorizationException("commits require the READ ACL", Set.of(topic.name())),
          topic.name());
    }
    if (entry.writerEpoch() >= 0) {
      throw WhenceException.of(
          ErrorReason.UNSUPPORTED,
          "writer_epoch: not supported by Kafka sources, because Kafka stores no writer"
              + " epoch; omit it, or guard the commit with expected_offset",
          "topic",
          partition.topic(),
          "partition",
          partition.partition());
    }
    if (!entry.allowOutOfRange() && hasNoLeader(topic, partition.partition())) {
      throw failures.noLeader(partition);
    }
  }

  /**
   * Returns whether the ACLs may allow reading the topic. This is checked before the commit,
   * because one denied entry would abort the whole transaction.
   */
  private static boolean mayRead(TopicDescription topic) {
    Set<AclOperation> allowed = topic.authorizedOperations();
    return allowed == null || allowed.isEmpty() || allowed.contains(AclOperation.READ);
  }

  /**
   * Returns whether a partition has no leader. This is checked before ListOffsets is sent, because
   * AdminClient would retry the request for a leaderless partition without backoff.
   */
  static boolean hasNoLeader(TopicDescription topic, int partition) {
    if (partition >= topic.partitions().size()) {
      return false;
    }
    Node leader = topic.partitions().get(partition).leader();
    return leader == null || leader.isEmpty();
  }

  /** Requests the start and end offsets of partitions concurrently. Not thread-safe. */
  private final class LogBoundsRequests {
    private final Deadline deadline;
    private final ListOffsetsResult earliest;
    private final ListOffsetsResult latest;

    LogBoundsRequests(List<TopicPartition> partitions, Deadline deadline) {
      this.deadline = deadline;
      earliest = request(partitions, OffsetSpec.earliest());
      latest = request(partitions, OffsetSpec.latest());
    }

    private ListOffsetsResult request(List<TopicPartition> partitions, OffsetSpec spec) {
      Map<org.apache.kafka.common.TopicPartition, OffsetSpec> specs = new HashMap<>();
      partitions.forEach(partition -> specs.put(KafkaTypes.toKafka(partition), spec));
      return admin
          .client()
          .listOffsets(specs, new ListOffsetsOptions().timeoutMs(deadline.remainingMs()));
    }

    EntryPrecheck addTo(EntryPrecheck precheck) {
      try {
        LogBounds bounds =
            new LogBounds(awaitOffset(earliest, precheck), awaitOffset(latest, precheck));
        return new EntryPrecheck(precheck.partition(), precheck.id(), bounds, null);
      } catch (RuntimeException e) {
        return EntryPrecheck.rejected(
            precheck.partition(), failures.ofPartition(e, precheck.partition()));
      }
    }

    private long awaitOffset(ListOffsetsResult result, EntryPrecheck precheck) {
      return AdminFutures.await(
              result.partitionResult(KafkaTypes.toKafka(precheck.partition())), deadline)
          .offset();
    }
  }
}
