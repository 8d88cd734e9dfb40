package io.whence.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

class SharedBrokerIT {
  @Test
  void borrowedAgain_isTheSameProcessWithoutTopicsOrGroups() throws Exception {
    long pid;
    try (KafkaBroker broker = SharedBroker.borrow();
        Admin admin = broker.admin()) {
      pid = broker.pid();
      KafkaTopics.create(admin, "orders", 1);
      var offsets = Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0));
      admin.alterConsumerGroupOffsets("billing", offsets).all().get();
    }

    try (KafkaBroker broker = SharedBroker.borrow();
        Admin admin = broker.admin()) {
      assertThat(broker.pid()).isEqualTo(pid);
      assertThat(admin.listTopics().names().get()).isEmpty();
      assertThat(admin.listGroups().all().get()).isEmpty();
    }
  }

  @Test
  void stoppingASharedBroker_isRejected() {
    try (KafkaBroker broker = SharedBroker.borrow()) {
      assertThatIllegalStateException().isThrownBy(broker::stop);
      assertThatIllegalStateException().isThrownBy(broker::kill);
      assertThatIllegalStateException().isThrownBy(broker::pause);
    }
  }
}
