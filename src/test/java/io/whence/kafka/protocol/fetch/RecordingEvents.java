package io.whence.kafka.protocol.fetch;

import io.whence.model.TopicPartition;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts a fetcher's events. Thread-safe. */
final class RecordingEvents implements FetchEvents {
  final AtomicInteger fetches = new AtomicInteger();
  final AtomicInteger throttled = new AtomicInteger();
  final AtomicInteger metadataRequested = new AtomicInteger();
  final List<String> brokerFailures = new CopyOnWriteArrayList<>();
  final List<RuntimeException> feedFailures = new CopyOnWriteArrayList<>();
  final List<RuntimeException> fetcherFailures = new CopyOnWriteArrayList<>();

  @Override
  public void fetchSent(String fetcher, int broker) {
    fetches.incrementAndGet();
  }

  /** The number of upcoming responses with records for which this listener throws an exception. */
  final AtomicInteger failing = new AtomicInteger();

  @Override
  public void fetchCompleted(String fetcher, int broker, long records, long bytes, long nanos) {
    if (records > 0 && failing.getAndUpdate(remaining -> Math.max(0, remaining - 1)) > 0) {
      throw new IllegalStateException("injected failure");
    }
  }

  @Override
  public void throttled(String fetcher, int broker, long millis) {
    throttled.incrementAndGet();
  }

  @Override
  public void metadataRequested(String fetcher) {
    metadataRequested.incrementAndGet();
  }

  @Override
  public void brokerFailed(String fetcher, int broker, String failure) {
    brokerFailures.add(failure);
  }

  @Override
  public void feedFailed(
      String fetcher, TopicPartition partition, int consecutiveFailures, RuntimeException failure) {
    feedFailures.add(failure);
  }

  @Override
  public void fetcherFailed(String fetcher, RuntimeException failure) {
    fetcherFailures.add(failure);
  }

  int requests() {
    return fetches.get() + metadataRequested.get();
  }
}
