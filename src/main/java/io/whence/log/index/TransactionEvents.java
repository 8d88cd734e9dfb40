package io.whence.log.index;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * A segment's transaction events in offset order. Successive versions share one array. Immutable.
 */
final class TransactionEvents extends AbstractList<TransactionEvent> implements RandomAccess {
  static final TransactionEvents NONE = new TransactionEvents(new TransactionEvent[0], 0);

  private static final int INITIAL_CAPACITY = 8;

  /** Elements from {@code count} on may belong to a newer version and are never read. */
  private final TransactionEvent[] events;

  private final int count;

  private TransactionEvents(TransactionEvent[] events, int count) {
    this.events = events;
    this.count = count;
  }

  /** Returns a version with one more event. Only the newest version may be extended. */
  TransactionEvents plus(TransactionEvent event) {
    TransactionEvent[] grown =
        count < events.length
            ? events
            : Arrays.copyOf(events, Math.max(INITIAL_CAPACITY, 2 * count));
    grown[count] = event;
    return new TransactionEvents(grown, count + 1);
  }

  @Override
  public TransactionEvent get(int index) {
    return events[Objects.checkIndex(index, count)];
  }

  @Override
  public int size() {
    return count;
  }
}
