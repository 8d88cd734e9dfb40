package io.whence.source.kafka.replica;

import io.whence.kafka.KafkaFault;

/** Use {@link KafkaFault#of}. */
public final class LeaderFailures {
  private LeaderFailures() {}

  public static KafkaFault of(Throwable failure) {
    return KafkaFault.of(failure);
  }
}
