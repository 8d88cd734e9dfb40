package io.whence.commit;

import io.whence.model.TopicId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates committed offsets and groups for tests. */
public final class Commits {
  private Commits() {}

  /** Creates a committed offset without a topic ID. */
  public static CommittedOffset offset(long nextOffset) {
    return offset(nextOffset, null);
  }

  /** Creates a committed offset with a topic ID. */
  public static CommittedOffset offset(long nextOffset, @Nullable TopicId id) {
    return new CommittedOffset(nextOffset, -1, "", 0, -1, id, -1, -1);
  }

  /** Creates a group with these offsets, by topic and partition. */
  public static Group group(String name, Map<String, Map<Integer, CommittedOffset>> offsets) {
    Map<String, TreeMap<Integer, Optional<CommittedOffset>>> changes = new TreeMap<>();
    offsets.forEach(
        (topic, ofTopic) ->
            ofTopic.forEach(
                (partition, offset) ->
                    changes
                        .computeIfAbsent(topic, key -> new TreeMap<>())
                        .put(partition, Optional.of(offset))));
    return Group.empty(name).with(changes);
  }
}
