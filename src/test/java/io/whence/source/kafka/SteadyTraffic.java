package io.whence.source.kafka;

import io.whence.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Concurrent producers that can be paused between transactions. One thread pauses and resumes; the
 * other methods are thread-safe.
 */
final class SteadyTraffic implements AutoCloseable {
  private static final long PACE_MS = 120;

  private final List<KafkaTraffic> producers = new ArrayList<>();
  private final ScheduledExecutorService scheduler;
  private final Map<TopicPartition, Long> acknowledgedEnds = new ConcurrentHashMap<>();
  private final AtomicInteger bursts = new AtomicInteger();
  private final ConcurrentLinkedQueue<RuntimeException> failures = new ConcurrentLinkedQueue<>();

  /** Fair, so that continuous writers cannot starve {@link #pause}. */
  private final ReentrantReadWriteLock pauseLock = new ReentrantReadWriteLock(true);

  /**
   * Starts paused.
   *
   * @param topics each topic's partition count, which may grow
   */
  SteadyTraffic(String bootstrapServers, Map<String, Integer> topics, int count, Random random) {
    this.scheduler = Executors.newScheduledThreadPool(count);
    pauseLock.writeLock().lock();
    for (int i = 0; i < count; i++) {
      Random producerRandom = new Random(random.nextLong());
      KafkaTraffic traffic =
          new KafkaTraffic(
              bootstrapServers,
              topics,
              producerRandom,
              (partition, offset) -> acknowledgedEnds.merge(partition, offset + 1, Math::max));
      producers.add(traffic);
      Future<?> unused =
          scheduler.scheduleWithFixedDelay(() -> burst(traffic), 0, PACE_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void burst(KafkaTraffic traffic) {
    pauseLock.readLock().lock();
    try {
      traffic.burst();
      bursts.incrementAndGet();
    } catch (RuntimeException e) {
      failures.add(e);
    } finally {
      pauseLock.readLock().unlock();
    }
  }

  /** Waits for the running bursts and blocks new ones. */
  void pause() {
    pauseLock.writeLock().lock();
  }

  void resume() {
    pauseLock.writeLock().unlock();
  }

  /** Returns the number of completed bursts. */
  int bursts() {
    return bursts.get();
  }

  /** Returns the producers' failures. */
  List<RuntimeException> failures() {
    return List.copyOf(failures);
  }

  /** Returns the offset after a partition's last acknowledged record, or 0. */
  long acknowledgedEnd(TopicPartition partition) {
    return acknowledgedEnds.getOrDefault(partition, 0L);
  }

  /** Clears a topic's acknowledged offsets before it is recreated. */
  void forget(String topic) {
    acknowledgedEnds.keySet().removeIf(partition -> partition.topic().equals(topic));
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
    producers.forEach(KafkaTraffic::close);
  }
}
