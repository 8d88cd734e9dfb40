package io.whence.cli.replay;

import com.google.common.hash.Hashing;
import io.whence.v1.RecordData;
import java.util.function.Consumer;

/**
 * Warns once if a {@link TimestampMerge} puts a key's older value after a newer one from another
 * partition. That happens if a record with a later timestamp precedes the older value in its own
 * partition. The keys share a table of fixed size, so the check can miss a case among very many
 * keys. Not thread-safe.
 */
final class KeyOrderCheck {
  private static final int SLOTS = 1 << 18;

  private final Consumer<String> warnings;
  private final long[] keyHashes = new long[SLOTS];
  private final long[] timestampsMs = new long[SLOTS];
  private final int[] sources = new int[SLOTS];
  private boolean warned;

  KeyOrderCheck(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /** Checks the next record of the merge. {@code source} identifies its original partition. */
  void check(ReplayRecord copy, int source) {
    RecordData data = copy.data();
    if (warned || !data.hasKey() || !data.hasTimestampMs()) {
      return;
    }
    long hash = Hashing.farmHashFingerprint64().hashBytes(data.getKey().toByteArray()).asLong();
    int slot = (int) hash & (SLOTS - 1);
    if (keyHashes[slot] == hash
        && sources[slot] != source
        && data.getTimestampMs() < timestampsMs[slot]) {
      warned = true;
      warnings.accept(
          copy.location()
              + " is copied after a newer value of its key from another partition, because the"
              + " timestamps in its own partition are out of order; other keys may be affected too");
    }
    keyHashes[slot] = hash;
    timestampsMs[slot] = data.getTimestampMs();
    sources[slot] = source;
  }
}
