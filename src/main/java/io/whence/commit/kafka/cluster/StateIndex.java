package io.whence.commit.kafka.cluster;

import io.whence.kafka.protocol.commit.KeyValue;
import io.whence.kafka.protocol.commit.PartitionClient;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Maps each key of the state topic (the Kafka topic through which Whence nodes share state) to the
 * offset of its last committed record. The index tracks transactions itself, so a transaction left
 * open by a crashed node blocks only the keys written in that transaction. With a read_committed
 * consumer, the open transaction would block all keys. Thread-safe.
 */
final class StateIndex implements PartitionClient.Listener {
  private final InstantSource clock;

  /**
   * The committed entries by kind and key, in commit order. The kind is the key's prefix, such as
   * "request".
   */
  private final Map<String, Map<String, Entry>> committed = new HashMap<>();

  /** The entries of open transactions, by producer ID and key. */
  private final Map<Long, Map<String, Entry>> pending = new HashMap<>();

  private record Entry(long offset, long expiresAtMs) {}

  StateIndex(InstantSource clock) {
    this.clock = clock;
  }

  @Override
  public synchronized void onRecord(long offset, long producerId, KeyValue record) {
    Entry entry = new Entry(offset, StateFormat.expiresAtMs(record.value()));
    if (producerId < 0) {
      put(record.key(), entry);
    } else {
      pending.computeIfAbsent(producerId, id -> new HashMap<>()).put(record.key(), entry);
    }
  }

  @Override
  public synchronized void onMarker(long producerId, boolean isCommit) {
    Map<String, Entry> entries = pending.remove(producerId);
    if (entries != null && isCommit) {
      entries.forEach(this::put);
    }
  }

  private void put(String key, Entry entry) {
    Map<String, Entry> entries = ofKind(StateFormat.kind(key));
    entries.remove(key);
    if (isLive(entry)) {
      entries.put(key, entry);
    }
  }

  synchronized OptionalLong offset(String key) {
    Entry entry = ofKind(StateFormat.kind(key)).get(key);
    return entry != null && isLive(entry) ? OptionalLong.of(entry.offset()) : OptionalLong.empty();
  }

  synchronized boolean isPending(String key) {
    return pending.values().stream().anyMatch(entries -> entries.containsKey(key));
  }

  synchronized int count(String kind) {
    return ofKind(kind).size();
  }

  /** Removes expired entries of each kind, oldest first, stopping at the first unexpired one. */
  synchronized void expire() {
    for (Map<String, Entry> entries : committed.values()) {
      Iterator<Entry> oldestFirst = entries.values().iterator();
      while (oldestFirst.hasNext() && !isLive(oldestFirst.next())) {
        oldestFirst.remove();
      }
    }
    pending.values().removeIf(entries -> entries.values().stream().noneMatch(this::isLive));
  }

  private Map<String, Entry> ofKind(String kind) {
    return committed.computeIfAbsent(kind, unused -> new LinkedHashMap<>());
  }

  private boolean isLive(Entry entry) {
    return entry.expiresAtMs() > clock.millis();
  }
}
