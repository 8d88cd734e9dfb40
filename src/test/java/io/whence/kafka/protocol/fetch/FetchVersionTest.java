package io.whence.kafka.protocol.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.kafka.TopicIds;
import io.whence.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.FetchRequest;
import org.junit.jupiter.api.Test;

class FetchVersionTest {
  private static TopicId id(String topic, Uuid reported) {
    return TopicIds.of(new TopicDescription(topic, false, List.of(), Set.of(), reported));
  }

  private static FetchRequest.Builder request(TopicId id) {
    return IncrementalFetches.builder(Map.of(), Set.of(TopicIds.toKafka(id)), 0);
  }

  @Test
  void topicWithId_allowsFetchVersions12To18() {
    FetchRequest.Builder request = request(id("orders", Uuid.randomUuid()));

    assertThat(request.oldestAllowedVersion()).isEqualTo((short) 12);
    assertThat(request.latestAllowedVersion()).isEqualTo((short) 18);
  }

  @Test
  void topicWithoutId_getsDistinctPlaceholderIdAndUsesFetchVersion12() {
    TopicId id = id("orders", Uuid.ZERO_UUID);

    assertThat(id)
        .isEqualTo(id("orders", Uuid.ZERO_UUID))
        .isNotEqualTo(id("clicks", Uuid.ZERO_UUID));
    assertThat(request(id).latestAllowedVersion()).isEqualTo((short) 12);
  }
}
