package io.whence.source.kafka.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TopicId;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LookupHistoryTest {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
  private static final TopicId RECREATED = new TopicId(new UUID(1, 3));

  private final LookupHistory history = new LookupHistory(3);

  @Test
  void lookupCountReachesThreshold_returnsEarliestQueriedTimestampAndResetsCount() {
    assertThat(history.count(TOPIC, 50, 0)).isEmpty();
    assertThat(history.count(RECREATED, 1, 0)).isEmpty();
    assertThat(history.count(TOPIC, 20, 1)).isEmpty();
    assertThat(history.count(TOPIC, 70, 2)).hasValue(20);
    assertThat(history.count(TOPIC, 10, 3)).isEmpty();
  }

  @Test
  void infrequentLookups_neverReachTheThresholdForIndexingTheTopic() {
    for (int i = 0; i < 100; i++) {
      assertThat(history.count(TOPIC, 5, i * LookupHistory.PERIOD.toMillis() / 2)).isEmpty();
    }
  }
}
