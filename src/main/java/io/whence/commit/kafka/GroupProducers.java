package io.whence.commit.kafka;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.whence.kafka.protocol.commit.GroupProducer;
import io.whence.kafka.protocol.commit.ProtocolClient;

/**
 * Caches one transactional producer per group for reuse across commits. Every Whence release uses
 * the transactional ID {@code PREFIX + GROUP}, so two Whence servers that commit for the same group
 * fence each other even if they run different releases. Thread-safe.
 */
final class GroupProducers {
  private static final int MAX_GROUPS = 20_000;

  private final Cache<String, GroupProducer> producers =
      CacheBuilder.newBuilder().maximumSize(MAX_GROUPS).build();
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
