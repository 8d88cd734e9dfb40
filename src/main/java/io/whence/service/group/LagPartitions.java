package io.whence.service.group;

import io.whence.commit.FetchedGroups;
import io.whence.commit.Group;
import io.whence.lookup.PartitionReads;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.v1.GroupQuery;
import io.whence.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Expands lag queries to partitions. A topic without a partition list expands to all its current
 * partitions, plus any partition that no longer exists but still has a committed offset. Not
 * thread-safe.
 */
final class LagPartitions {
  private final PartitionReads logs;
  private final PartitionBudget budget;

  LagPartitions(PartitionReads logs, PartitionBudget budget) {
    this.logs = logs;
    this.budget = budget;
  }

  /** Lists the topics that the queries cover. */
  static Set<String> topics(
      List<GroupQuery> queries, FetchedGroups groups, Function<String, LagMembers> members) {
    Set<String> topics = new HashSet<>();
    for (GroupQuery query : queries) {
      query.getTopicsList().forEach(topic -> topics.add(topic.getTopic()));
      if (query.getTopicsCount() == 0) {
        topics.addAll(committedTopics(query.getGroup(), groups));
        topics.addAll(members.apply(query.getGroup()).assignments().topics());
      }
    }
    return topics;
  }

  private static List<String> committedTopics(String group, FetchedGroups groups) {
    try {
      return groups.group(group).map(Group::topics).orElse(List.of());
    } catch (RuntimeException e) {
      return List.of(); // The failure is reported later, in the result for this group.
    }
  }

  /** Returns the partitions of a query, or fails the call if there are too many. */
  List<TopicPartition> of(
      GroupQuery query, Optional<Group> group, LagMembers members, FieldPath field) {
    Map<String, List<Integer>> committed =
        group.map(GroupChecks::partitionsByTopic).orElse(Map.of());
    List<TopicPartition> partitions = new ArrayList<>();
    if (query.getTopicsCount() == 0) {
      Set<String> topics = new TreeSet<>(members.assignments().topics());
      group.map(Group::topics).ifPresent(topics::addAll);
      for (String topic : topics) {
        addAllPartitionsOfTopic(topic, committed.getOrDefault(topic, List.of()), partitions, field);
      }
      return partitions;
    }
    for (int i = 0; i < query.getTopicsCount(); i++) {
      TopicPartitions topic = query.getTopics(i);
      FieldPath topicField = field.child("topics", i);
      if (topic.getPartitionsCount() == 0) {
        addAllPartitionsOfTopic(
            topic.getTopic(),
            committed.getOrDefault(topic.getTopic(), List.of()),
            partitions,
            topicField);
      } else {
        budget.add(topic.getPartitionsCount(), topicField);
        topic.getPartitionsList().forEach(p -> add(topic.getTopic(), p, partitions));
      }
    }
    return partitions;
  }

  private void addAllPartitionsOfTopic(
      String topic, List<Integer> committed, List<TopicPartition> partitions, FieldPath field) {
    int count = partitionCount(topic);
    List<Integer> deletedPartitions =
        committed.stream().filter(partition -> partition >= count).toList();
    // If the topic is unknown and has no committed offsets, use partition 0 as a placeholder, so
    // that the response has a result in which to report the unknown topic.
    int resultCount = count == 0 && deletedPartitions.isEmpty() ? 1 : count;
    budget.add(resultCount + deletedPartitions.size(), field);
    for (int partition = 0; partition < resultCount; partition++) {
      add(topic, partition, partitions);
    }
    deletedPartitions.forEach(partition -> add(topic, partition, partitions));
  }

  private int partitionCount(String topic) {
    try {
      int count = logs.info(topic).partitionCount();
      logs.topic(topic).requireFreshPartitionList();
      return count;
    } catch (WhenceException e) {
      if (e.reason() == ErrorReason.UNKNOWN_TOPIC || e.reason() == ErrorReason.ACCESS_DENIED) {
        return 0;
      }
      throw e;
    }
  }

  private static void add(String topic, int partition, List<TopicPartition> partitions) {
    partitions.add(new TopicPartition(topic, partition));
  }
}
