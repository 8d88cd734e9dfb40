package io.whence.log;

import io.whence.log.file.Damage;
import io.whence.log.index.TransactionEvent;
import io.whence.model.OffsetRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the records whose transaction outcome is unknown because of corruption. If a transaction is
 * open where a corrupt range starts, its marker may be in that range, and the next readable marker
 * may end a later transaction of the same producer. Not thread-safe.
 */
final class UnknownOutcomes {
  private final List<Damage> corruptRanges;
  private int nextCorruptRangeIndex;

  /**
   * For each producer ID, the most recent corrupt range that started while the producer had an open
   * transaction.
   */
  private final Map<Long, Damage> corruptRangeByProducer = new HashMap<>();

  private final List<Damage> unknownRanges = new ArrayList<>();

  UnknownOutcomes(List<Damage> corruptRanges) {
    this.corruptRanges = corruptRanges;
  }

  /**
   * Processes the corrupt ranges that start at or before an event. If the event is a commit or
   * abort marker, and its producer had an open transaction where a corrupt range started, then the
   * transaction's offsets before that range are added to {@link #unknownRanges()}.
   *
   * @param openTransactions the first offset of each producer's transaction that is open before the
   *     event
   */
  void advanceTo(TransactionEvent event, Map<Long, Long> openTransactions) {
    while (nextCorruptRangeIndex < corruptRanges.size()
        && corruptRanges.get(nextCorruptRangeIndex).range().startOffset() <= event.offset()) {
      Damage damage = corruptRanges.get(nextCorruptRangeIndex);
      openTransactions
          .keySet()
          .forEach(producerId -> corruptRangeByProducer.put(producerId, damage));
      nextCorruptRangeIndex++;
    }
    boolean isMarker =
        event.kind() == TransactionEvent.Kind.COMMIT || event.kind() == TransactionEvent.Kind.ABORT;
    Damage damage = isMarker ? corruptRangeByProducer.remove(event.producerId()) : null;
    Long startOffset = openTransactions.get(event.producerId());
    if (damage != null && startOffset != null) {
      long end = Math.max(startOffset, damage.range().startOffset());
      unknownRanges.add(damage.withRange(new OffsetRange(startOffset, end)));
    }
  }

  /** Returns the ranges with an unknown outcome, each with the corruption that caused it. */
  List<Damage> unknownRanges() {
    return unknownRanges;
  }
}
