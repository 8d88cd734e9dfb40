package io.whence.service.lookup;

import io.whence.model.IsolationLevel;
import io.whence.model.TopicPartition;
import io.whence.resolve.LookAhead;
import io.whence.source.PartitionReads;
import java.util.List;

/** Overlaps the cache misses of a request's window lookups. Thread safety: one thread at a time. */
final class WindowPrefetch {
  private final PartitionReads reads;
  private final List<WindowHandler.Lookup> lookups;
  private final IsolationLevel isolation;
  private final LookAhead ahead = new LookAhead();
  private int started;

  WindowPrefetch(
      PartitionReads reads, List<WindowHandler.Lookup> lookups, IsolationLevel isolation) {
    this.reads = reads;
    this.lookups = lookups;
    this.isolation = isolation;
  }

  /** Call it before each lookup, after the log ends were confirmed. */
  void advance() {
    int first = started++;
    if (first % LookAhead.MAX_LOGS != 0 || first + LookAhead.MAX_LOGS > lookups.size()) {
      return;
    }
    for (int i = first; i < first + LookAhead.MAX_LOGS; i++) {
      TopicPartition partition = lookups.get(i).partition();
      PartitionReads.Topic topic = reads.topic(partition.topic());
      try {
        if (topic.isLocal(partition.partition())) {
          ahead.add(topic.snapshot(partition.partition()));
        }
      } catch (RuntimeException e) {
        break; // The lookup reports the failure.
      }
    }
    ahead.look(lookups.get(first).window(), isolation);
  }
}
