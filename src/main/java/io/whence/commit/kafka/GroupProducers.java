package io.whence.commit.kafka;

import io.whence.commit.kafka.protocol.GroupProducer;
import io.whence.commit.kafka.protocol.ProtocolClient;
import io.whence.kafka.LruCache;

/**
 * Keeps each active group's producer between commits. All releases use the transactional ID {@code
 * PREFIX + GROUP}, so they fence each other. Thread safety: thread-safe.
 */
final class GroupProducers {
  private static final int MAX_GROUPS = 20_000;

  private final LruCache<String, GroupProducer> producers = new LruCache<>(MAX_GROUPS);
  private final ProtocolClient client;
  private final String prefix;

  GroupProducers(ProtocolClient client, String prefix) {
    this.client = client;
    this.prefix = prefix;
  }

  /** The caller must hold the group's lane. */
  GroupProducer of(String group) {
    GroupProducer producer = producers.get(group);
    if (producer == null) {
      producer = new GroupProducer(client, prefix + group, group);
      producers.put(group, producer);
    }
    return producer;
  }
}
