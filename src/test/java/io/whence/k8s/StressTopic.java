package io.whence.k8s;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.v1.LogBounds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A growing topic whose records are a function of the seed, the partition and the offset, so that a
 * brute-force check stores none of them. One thread writes, and any thread may read.
 */
final class StressTopic {
  /** A record is late by up to this many intervals. */
  private static final int DISORDER = 5;

  final String name;
  final int partitions;

  /** The records per partition that exist before the server starts. */
  final int history;

  private final int historyValueBytes;
  private final long intervalMs;
  private final long startMs;
  private final long seed;
  private volatile long sentEnd;
  private volatile long acknowledgedEnd;

  StressTopic(
      String name, int partitions, int history, int historyValueBytes, long intervalMs, long seed) {
    this.name = name;
    this.partitions = partitions;
    this.history = history;
    this.historyValueBytes = historyValueBytes;
    this.intervalMs = intervalMs;
    this.seed = seed;
    startMs = System.currentTimeMillis() - history * intervalMs;
  }

  /** Appends one record to each partition for every interval that has passed. */
  void writeDueRecords(Producer<byte[], byte[]> producer)
      throws ExecutionException, InterruptedException {
    sentEnd = Math.max(sentEnd, (System.currentTimeMillis() - startMs) / intervalMs);
    List<Future<?>> writes = new ArrayList<>();
    for (long offset = acknowledgedEnd; offset < sentEnd; offset++) {
      for (int p = 0; p < partitions; p++) {
        writes.add(
            producer.send(
                new ProducerRecord<>(name, p, timestamp(p, offset), null, value(p, offset))));
      }
    }
    for (Future<?> write : writes) {
      write.get();
    }
    acknowledgedEnd = sentEnd;
  }

  /** Every partition has at least this many records. */
  long acknowledgedEnd() {
    return acknowledgedEnd;
  }

  /**
   * Returns the end up to which a result must be right: it may miss no write that preceded the
   * call.
   */
  long requiredEnd(LogBounds reported, long endBeforeCall) {
    assertThat(reported.getLogStartOffset()).as("log start").isZero();
    assertThat(reported.getEndOffset()).as("log end").isLessThanOrEqualTo(sentEnd);
    return Math.max(reported.getEndOffset(), endBeforeCall);
  }

  long timestamp(int partition, long offset) {
    return startMs
        + offset * intervalMs
        - random(partition, offset).nextLong(DISORDER * intervalMs);
  }

  byte[] value(int partition, long offset) {
    byte[] value = new byte[offset < history ? historyValueBytes : Long.BYTES];
    random(partition, offset).nextBytes(value);
    return value;
  }

  private SplittableRandom random(int partition, long offset) {
    return new SplittableRandom(seed + ((long) partition << 32) + offset);
  }

  /** Scans the offsets below {@code end} for those whose timestamps match. */
  LongStream scan(int partition, long end, LongPredicate matches) {
    return LongStream.range(0, end).filter(offset -> matches.test(timestamp(partition, offset)));
  }

  /** Returns a time that every partition has reached. */
  long pastTime(Random random) {
    return startMs + (long) (random.nextDouble() * (acknowledgedEnd - DISORDER - 1) * intervalMs);
  }

  List<Integer> allPartitions() {
    return IntStream.range(0, partitions).boxed().toList();
  }

  List<Integer> somePartitions(Random random) {
    int count = random.nextInt(4) == 0 ? partitions : 1 + random.nextInt(4);
    int first = random.nextInt(partitions - count + 1);
    return allPartitions().subList(first, first + count);
  }

  @Override
  public String toString() {
    return name;
  }
}
