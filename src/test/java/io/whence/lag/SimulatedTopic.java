package io.whence.lag;

import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.model.UnreadRecords;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;

/** A topic with simulated traffic and one group's positions in it. It advances in seconds. */
final class SimulatedTopic {
  enum Traffic {
    /** Five batches of 200 records a second, in turn to each partition. */
    SMOOTH(5),
    /** Six records a second, sent all at once every 20 to 120 seconds. */
    BURSTY(6),
    /** One record a second, at random. */
    QUIET(1),
    /** One to five records a second, at random, following the time of day. */
    DAILY(3),
    /** One record in ten minutes, at random. */
    SPARSE(1 / 600.0);

    final double batchesPerSecond;

    Traffic(double batchesPerSecond) {
      this.batchesPerSecond = batchesPerSecond;
    }
  }

  enum Lateness {
    NONE,
    /** Clocks differ by up to four seconds, and one record in a hundred is up to two days late. */
    SOME,
    /** Every record is two hours old when it arrives, as in a mirror or a derived topic. */
    ALL
  }

  private static final class Batch {
    int partition;
    long endOffset;
    long timestampMs;
    long arrivalMs;
    long sequence;
    boolean aborted;
    Batch next;
    Batch lastVisible = this;
  }

  private final Traffic traffic;
  private final Lateness lateness;
  private final int markerOffsets;
  private final int batchRecords;
  private final Random random;

  /** For each partition, the last batch that was written, processed and committed. */
  private final Batch[] written;

  private final Batch[] processed;
  private final Batch[] committed;

  private final long[] committedAtMs;

  /** The partitions that have batches to process, in the order in which they are read. */
  private final Queue<Integer> queue;

  /** A turn takes this many batches, so that a round of all partitions holds three minutes. */
  private final int turnBatches;

  private final long retryDelayMs;
  private int turnUsed;
  private boolean isStuckPartitionSkipped;
  private long nowMs;

  private long batchCount;
  private int unsentBatches;
  private long sendAtMs;
  private double untilNextBatch;

  SimulatedTopic(Scenario scenario, Random random) {
    traffic = scenario.traffic();
    lateness = scenario.lateness();
    int partitions = scenario.partitions();
    this.random = random;
    markerOffsets = scenario.transactional() ? 1 : 0;
    batchRecords = traffic == Traffic.SMOOTH ? 200 : 1;
    written = new Batch[partitions];
    Arrays.setAll(written, partition -> new Batch());
    processed = written.clone();
    committed = written.clone();
    committedAtMs = new long[partitions];
    retryDelayMs = scenario.kind() == Scenario.Kind.RETRY ? 1_800_000 : 0;
    boolean inTurns = scenario.byPartition() && retryDelayMs == 0;
    turnBatches = inTurns ? (int) Math.ceil(180 * traffic.batchesPerSecond / partitions) : 1;
    queue =
        inTurns
            ? new ArrayDeque<>()
            : new PriorityQueue<>(Comparator.comparingLong(each -> processed[each].next.sequence));
  }

  /** Runs the producer for a second, and returns the number of batches that it created. */
  int produce(long timeMs, boolean aborts) {
    nowMs = timeMs;
    int count = 0;
    if (traffic == Traffic.SMOOTH || traffic == Traffic.BURSTY) {
      count = (int) traffic.batchesPerSecond;
    } else {
      double swing =
          traffic == Traffic.DAILY ? 2 * Math.sin(nowMs % 86_400_000 * Math.PI / 43_200_000) : 0;
      for (untilNextBatch -= traffic.batchesPerSecond + swing; untilNextBatch < 0; count++) {
        untilNextBatch += random.nextExponential();
      }
    }
    unsentBatches += count;
    if (nowMs >= sendAtMs) {
      for (; unsentBatches > 0; unsentBatches--) {
        write(aborts);
      }
      sendAtMs = traffic == Traffic.BURSTY ? nowMs + random.nextInt(20_000, 120_000) : 0;
    }
    return count;
  }

  void importSeconds(int seconds) {
    for (int i = 0; i < seconds * traffic.batchesPerSecond; i++) {
      write(false);
    }
  }

  private void write(boolean aborts) {
    Batch batch = new Batch();
    batch.aborted = aborts;
    batch.arrivalMs = nowMs;
    batch.sequence = batchCount++;
    batch.partition =
        traffic == Traffic.SMOOTH
            ? (int) (batch.sequence % written.length)
            : random.nextInt(written.length);
    batch.endOffset = written[batch.partition].endOffset + batchRecords + markerOffsets;
    batch.timestampMs = nowMs - latenessMs();
    batch.lastVisible = aborts ? written[batch.partition].lastVisible : batch;
    written[batch.partition].next = batch;
    written[batch.partition] = batch;
    if (batch.equals(processed[batch.partition].next)
        && !(batch.partition == 0 && isStuckPartitionSkipped)) {
      queue.add(batch.partition);
    }
  }

  private long latenessMs() {
    if (lateness != Lateness.SOME) {
      return lateness == Lateness.ALL ? 7_200_000 : 0;
    }
    int draw = random.nextInt(4_000);
    return draw < 4 ? 172_800_000 : draw < 40 ? 1_800_000 : draw;
  }

  /** Processes up to {@code batches}, except in the stuck partition, and returns the remainder. */
  double process(double batches, int stuckPartition) {
    if (isStuckPartitionSkipped != (stuckPartition == 0)) {
      isStuckPartitionSkipped = stuckPartition == 0;
      queue.remove(0);
      if (!isStuckPartitionSkipped && hasUnprocessed(0)) {
        queue.add(0);
      }
    }
    double remaining = batches;
    for (; remaining >= 1 && !isDrained(); remaining--) {
      int partition = queue.element();
      boolean endsTurn = ++turnUsed >= turnBatches || processed[partition].next.next == null;
      if (endsTurn) {
        turnUsed = 0;
        queue.remove();
      }
      processNext(partition);
      if (endsTurn && hasUnprocessed(partition)) {
        queue.add(partition);
      }
    }
    return Math.min(1, remaining);
  }

  /** Processes the next batch of a partition that {@link #process} skips. */
  void processNext(int partition) {
    processed[partition] =
        hasUnprocessed(partition) ? processed[partition].next : processed[partition];
  }

  boolean isDrained() {
    return queue.isEmpty() || processed[queue.element()].next.arrivalMs > nowMs - retryDelayMs;
  }

  /** Returns whether any of the first partitions has records to commit. */
  boolean hasUncommitted(int partitions) {
    return Arrays.stream(committed, 0, partitions).anyMatch(batch -> batch.next != null);
  }

  long longestWaitWithoutCommitMs() {
    return IntStream.range(0, committed.length)
        .filter(each -> committed[each].next != null)
        .mapToLong(each -> nowMs - Math.max(committed[each].next.arrivalMs, committedAtMs[each]))
        .max()
        .orElse(0);
  }

  private boolean hasUnprocessed(int partition) {
    return processed[partition].next != null;
  }

  /** Commits the partitions of one of several members. */
  void commit(int member, int members) {
    for (int partition = member; partition < written.length; partition += members) {
      Batch visible = processed[partition].lastVisible;
      if (!visible.equals(committed[partition])) {
        committed[partition] = visible;
        committedAtMs[partition] = nowMs;
      }
    }
  }

  /** Like many consumers, the group does not commit past a trailing transaction marker. */
  PartitionLag lag(int partition, boolean readCommitted) {
    Batch last = committed[partition];
    long offset = Math.max(0, last.endOffset - markerOffsets);
    var bounds = new LogBounds(0, written[partition].endOffset);
    Batch previous = last;
    while (readCommitted && previous.next != null && previous.next.aborted) {
      previous = previous.next;
    }
    if (previous.next == null) {
      return new PartitionLag(LagStatus.CAUGHT_UP, offset, bounds, UnreadRecords.NONE, nowMs);
    }
    var next =
        new RecordStamp(
            previous.endOffset, previous.next.timestampMs, TimestampType.CREATE_TIME, 0);
    var unread = new UnreadRecords(UnreadRecords.UNCOUNTED, next, -1);
    return new PartitionLag(LagStatus.BEHIND, offset, bounds, unread, nowMs)
        .withSegmentAgeMs(
            last.endOffset == 0 ? nowMs - SimulatedGroup.EPOCH_MS : nowMs - last.timestampMs);
  }
}
