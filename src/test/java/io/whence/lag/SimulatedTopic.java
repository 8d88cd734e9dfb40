package io.whence.lag;

import io.whence.model.LogBounds;
import io.whence.model.RecordStamp;
import io.whence.model.TimestampType;
import io.whence.model.UnreadRecords;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Random;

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
    Batch next;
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

  /** The batches to process, in order of arrival. */
  private final ArrayDeque<Batch> queue = new ArrayDeque<>();

  private long batchCount;
  private int unsentBatches;
  private long sendAtMs;
  private double untilNextBatch;

  SimulatedTopic(
      Traffic traffic, int partitions, Lateness lateness, boolean transactional, Random random) {
    this.traffic = traffic;
    this.lateness = lateness;
    this.random = random;
    markerOffsets = transactional ? 1 : 0;
    batchRecords = traffic == Traffic.SMOOTH ? 200 : 1;
    written = new Batch[partitions];
    Arrays.setAll(written, partition -> new Batch());
    processed = written.clone();
    committed = written.clone();
  }

  /** Runs the producer for a second, and returns the number of batches that it created. */
  int produce(long nowMs) {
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
        write(nowMs);
      }
      sendAtMs = traffic == Traffic.BURSTY ? nowMs + random.nextInt(20_000, 120_000) : 0;
    }
    return count;
  }

  private void write(long nowMs) {
    Batch batch = new Batch();
    batch.partition =
        traffic == Traffic.SMOOTH
            ? (int) (batchCount++ % written.length)
            : random.nextInt(written.length);
    batch.endOffset = written[batch.partition].endOffset + batchRecords + markerOffsets;
    batch.timestampMs = nowMs - latenessMs();
    written[batch.partition].next = batch;
    written[batch.partition] = batch;
    queue.add(batch);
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
    double remaining = batches;
    while (remaining >= 1 && !queue.isEmpty()) {
      Batch batch = queue.poll();
      if (batch.partition != stuckPartition) {
        processed[batch.partition] = batch;
        remaining--;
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
    return queue.isEmpty();
  }

  boolean hasUnprocessed(int partition) {
    return processed[partition].next != null;
  }

  /** Commits the partitions of one of several members. */
  void commit(int member, int members) {
    for (int partition = member; partition < written.length; partition += members) {
      committed[partition] = processed[partition];
    }
  }

  /** Like many consumers, the group does not commit past a trailing transaction marker. */
  PartitionLag lag(int partition, long nowMs) {
    Batch last = committed[partition];
    long offset = Math.max(0, last.endOffset - markerOffsets);
    var bounds = new LogBounds(0, written[partition].endOffset);
    if (last.next == null) {
      return new PartitionLag(LagStatus.CAUGHT_UP, offset, bounds, UnreadRecords.NONE, nowMs);
    }
    var next = new RecordStamp(last.endOffset, last.next.timestampMs, TimestampType.CREATE_TIME, 0);
    var unread = new UnreadRecords(UnreadRecords.UNCOUNTED, next, -1);
    return new PartitionLag(LagStatus.BEHIND, offset, bounds, unread, nowMs)
        .withSegmentAgeMs(
            last.endOffset == 0 ? nowMs - SimulatedGroup.EPOCH_MS : nowMs - last.timestampMs);
  }
}
