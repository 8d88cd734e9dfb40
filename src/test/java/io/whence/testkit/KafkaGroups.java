package io.whence.testkit;

import io.whence.commit.kafka.KafkaGroupOffsets;
import io.whence.commit.kafka.KafkaGroupOptions;
import io.whence.kafka.client.ClientFactory;
import java.util.Optional;

/** Opens the group offsets of a Kafka cluster without a source or peers. */
public final class KafkaGroups {
  private KafkaGroups() {}

  public static KafkaGroupOffsets open(KafkaGroupOptions options) {
    return KafkaGroupOffsets.open(
        options, new ClientFactory(options.clientConfig()), Thread::new, Optional.empty());
  }
}
