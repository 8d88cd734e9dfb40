package io.whence.source.kafka.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FairSlotsTest {
  @Test
  void morePartitionsThanSlots_selectsRoundRobinByTopic() {
    assertThat(
            FairSlots.select(
                List.of("a0", "a1", "a2", "a3", "b0", "b1", "c0"), name -> name.charAt(0), 4))
        .containsExactlyInAnyOrder("a0", "a1", "b0", "c0");
  }
}
