package io.whence.source.kafka;

import java.util.function.LongConsumer;
import org.apache.kafka.clients.consumer.Consumer;

/** Reports the bytes that one consumer has received. Not thread-safe. */
final class ConsumerBytes {
  private final LongConsumer onBytes;
  private long reportedBytes;

  ConsumerBytes(LongConsumer onBytes) {
    this.onBytes = onBytes;
  }

  /**
   * Reports the bytes received since the previous call. Must be called before the consumer is
   * closed.
   */
  void report(Consumer<?, ?> consumer) {
    consumer
        .metrics()
        .forEach(
            (name, metric) -> {
              if (name.name().equals("incoming-byte-total")
                  && name.group().equals("consumer-metrics")
                  && metric.metricValue() instanceof Double total) {
                onBytes.accept(total.longValue() - reportedBytes);
                reportedBytes = total.longValue();
              }
            });
  }
}
