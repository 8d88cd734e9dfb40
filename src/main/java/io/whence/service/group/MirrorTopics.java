package io.whence.service.group;

import io.whence.commit.CommittedOffset;
import io.whence.commit.Group;
import io.whence.model.TopicName;
import io.whence.reset.ResetTarget;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.source.LogSource;
import io.whence.v1.ResetToSourceGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Maps topic names for an offset reset that copies a group's position from another source, such as
 * another Kafka cluster. Each topic in that other source (the original topic) is mapped to its
 * mirror, which is the copy of the topic in the source where the offsets are being reset.
 */
final class MirrorTopics {
  private static final FieldPath SOURCE_GROUP_FIELD = FieldPath.of("target").child("source_group");
  private static final FieldPath TOPIC_NAMES_FIELD = SOURCE_GROUP_FIELD.child("topic_names");

  private MirrorTopics() {}

  static ResetTarget target(ResetToSourceGroup request, LogSource originalSource, Group group) {
    validate(request, group);
    Map<String, String> originalTopicByMirror = new HashMap<>();
    for (String topic : group.topics()) {
      String mirror = mirrorTopicName(request, topic);
      String conflictingTopic = originalTopicByMirror.put(mirror, topic);
      if (conflictingTopic != null) {
        throw BadRequests.invalid(
            TOPIC_NAMES_FIELD,
            mirror,
            "topics '%s' and '%s' both map to '%s'; map one of them to another name"
                .formatted(conflictingTopic, topic, mirror));
      }
    }
    SortedMap<String, SortedMap<Integer, CommittedOffset>> offsetsByMirror = new TreeMap<>();
    group.forEach(
        (topic, partition, offset) ->
            offsetsByMirror
                .computeIfAbsent(mirrorTopicName(request, topic), name -> new TreeMap<>())
                .put(partition, offset));
    return new ResetTarget.OfSourceGroup(
        originalSource,
        Group.of(group.name(), group.state(), offsetsByMirror),
        originalTopicByMirror);
  }

  private static String mirrorTopicName(ResetToSourceGroup request, String topic) {
    return request.getTopicNamesOrDefault(topic, request.getTopicPrefix() + topic);
  }

  private static void validate(ResetToSourceGroup request, Group group) {
    GroupChecks.requireMaxLength(
        request.getTopicPrefix(), TopicName.MAX_LENGTH, SOURCE_GROUP_FIELD.child("topic_prefix"));
    Set<String> committedTopics = Set.copyOf(group.topics());
    request
        .getTopicNamesMap()
        .forEach(
            (topic, mirror) -> {
              if (!committedTopics.contains(topic)) {
                throw BadRequests.invalid(
                    TOPIC_NAMES_FIELD,
                    topic,
                    "the group has no offsets for topic '"
                        + BadRequests.truncateForDisplay(topic)
                        + "' in the other source; map the original name to the mirror's name");
              }
              if (mirror.isEmpty()) {
                throw BadRequests.missing(
                    TOPIC_NAMES_FIELD, "specify the mirror of topic '" + topic + "'");
              }
              GroupChecks.requireMaxLength(mirror, TopicName.MAX_LENGTH, TOPIC_NAMES_FIELD);
            });
  }
}
