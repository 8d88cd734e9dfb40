package io.whence.log.index;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * An immutable list of a segment's transaction events (each transaction's first data batch and its
 * commit or abort marker), in offset order. Appending returns a new list, which shares the backing
 * array if there is spare capacity.
 */
final class TransactionEvents extends AbstractList<TransactionEvent> implements RandomAccess {
  static final TransactionEvents NONE = new TransactionEvents(new TransactionEvent[0], 0);

  private static final int INITIAL_CAPACITY = 8;

  /** This list reads only the first {@code count} elements. The rest may belong to a newer list. */
  private final TransactionEvent[] events;

  private final int count;

  private TransactionEvents(TransactionEvent[] events, int count) {
    this.events = events;
    this.count = count;
  }

  /**
   * Returns a new list with the event appended. Because the backing array is shared, this method
   * may be called only on the newest list.
   */
  TransactionEvents plus(TransactionEvent event) {
    TransactionEvent[] target =
        count < events.length
            ? events
            : Arrays.copyOf(events, Math.max(INITIAL_CAPACITY, 2 * count));
    target[count] = event;
    return new TransactionEvents(target, count + 1);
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
