package io.whence.service.group;

import io.whence.commit.Group;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.PartitionBudget;
import io.whence.service.request.QueryChecks;
import io.whence.source.SourceKind;
import io.whence.v1.GroupQuery;
import io.whence.v1.TopicPartitions;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Validation and partition selection shared by group operations. */
final class GroupChecks {
  private static final int MAX_WRITER_CHARS = 255;

  private GroupChecks() {}

  /** Rejects an empty list, malformed queries and too many partitions. */
  static void requireQueries(List<GroupQuery> queries, String source, CallScope scope) {
    QueryChecks.requireNonEmpty(queries, "queries");
    PartitionBudget budget = new PartitionBudget(scope.limits().partitions(), "partitions");
    for (int i = 0; i < queries.size(); i++) {
      GroupQuery query = queries.get(i);
      FieldPath field = FieldPath.of("queries", i);
      validateGroupIdForReadOrDelete(query.getGroup(), field.child("group"), source, scope);
      if (query.getTopicsCount() == 0) {
        budget.add(1, field);
      }
      for (int j = 0; j < query.getTopicsCount(); j++) {
        requireTopic(query.getTopics(j), field.child("topics", j), budget);
      }
    }
  }

  /**
   * Validates the ID of a group that is to be read or deleted. An empty ID is allowed, because
   * Kafka brokers can store offsets under it. The exception is the embedded source (Whence's own
   * log storage), which requires a non-empty ID.
   */
  static void validateGroupIdForReadOrDelete(
      String group, FieldPath field, String source, CallScope scope) {
    if (!group.isEmpty() || scope.source(source).kind() == SourceKind.EMBEDDED) {
      requireGroup(group, field);
    }
  }

  static void requireGroup(String group, FieldPath field) {
    if (group.isEmpty()) {
      throw BadRequests.missing(field, "specify a group name");
    }
    requireKafkaString(group, field);
  }

  /**
   * Rejects a name that is too long for a string in the Kafka protocol. Serializing such a name
   * would throw an exception that terminates the I/O thread of the shared AdminClient.
   */
  static void requireKafkaString(String name, FieldPath field) {
    if (name.getBytes(StandardCharsets.UTF_8).length > Short.MAX_VALUE) {
      throw BadRequests.invalid(
          field, name, "exceeds Kafka's limit of " + Short.MAX_VALUE + " bytes");
    }
  }

  /** Rejects a missing topic name, a negative partition number or too many partitions. */
  static void requireTopic(TopicPartitions topic, FieldPath field, PartitionBudget budget) {
    QueryChecks.requireTopic(topic.getTopic(), field);
    QueryChecks.requirePartitions(topic.getPartitionsList(), field);
    // A topic without a partition list yields at least one result, even if it does not exist.
    budget.add(Math.max(1, topic.getPartitionsCount()), field);
  }

  /**
   * Validates the length of the writer name, which identifies the client that commits an offset.
   */
  static void requireWriter(String writer) {
    requireMaxLength(writer, MAX_WRITER_CHARS, FieldPath.of("writer"));
  }

  /** Rejects text that is longer than {@code limit} UTF-16 code units. */
  static void requireMaxLength(String text, int limit, FieldPath field) {
    if (text.length() > limit) {
      throw BadRequests.invalid(
          field, text, "has " + text.length() + " characters; at most " + limit + " are allowed");
    }
  }

  /** Maps each topic to its partitions that have a committed offset, in ascending order. */
  static Map<String, List<Integer>> partitionsByTopic(Group group) {
    Map<String, List<Integer>> partitions = new HashMap<>();
    group.forEach(
        (topic, partition, offset) ->
            partitions.computeIfAbsent(topic, name -> new ArrayList<>()).add(partition));
    return partitions;
  }
}
