package io.whence.commit.kafka;

import com.google.common.cache.Cache;
import io.whence.kafka.protocol.commit.GroupProducer;
import io.whence.kafka.protocol.commit.ProtocolClient;
import io.whence.model.HeapShare;

/**
 * Caches one transactional producer per group for reuse across commits. Every Whence release uses
 * the transactional ID {@code PREFIX + GROUP}, so two Whence servers that commit for the same group
 * fence each other even if they run different releases. Thread-safe.
 */
final class GroupProducers {

  private final Cache<String, GroupProducer> producers =
      HeapShare.GROUP_ROUTES
          .<String, GroupProducer>cache(3, (group, producer) -> 300 + 2 * group.length())
          .build();
  private final ProtocolClient client;
  private final String prefix;
  private volatile boolean omitMemberIds;

  GroupProducers(ProtocolClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /**
   * Returns the group's producer. The producer is not thread-safe, so call this only from a task
   * that {@link GroupQueues} runs for that group.
   */
  GroupProducer of(String group) {
    GroupProducer producer =
        producers
            .asMap()
            .computeIfAbsent(group, key -> new GroupProducer(client, prefix + group, group));
    if (omitMemberIds) {
      producer.omitMemberId();
    }
    return producer;
  }

  /**
   * Makes the producers of all groups send no member ID from now on; see {@link
   * GroupProducer#omitMemberId}.
   */
  void omitMemberIds() {
    omitMemberIds = true;
  }
}
