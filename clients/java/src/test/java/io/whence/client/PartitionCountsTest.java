package io.whence.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PartitionCountsTest {
  @Test
  void moreTopicsThanTheLimit_oldestIsForgotten() {
    for (int topic = 0; topic <= 10_000; topic++) {
      PartitionCounts.record(String.valueOf(topic), 6);
    }

    assertEquals(3, PartitionCounts.including("0", 2));
    assertEquals(6, PartitionCounts.including("1", 2));
    assertEquals(6, PartitionCounts.including("10000", 2));
  }
}
