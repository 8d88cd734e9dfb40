package io.whence.kafka.protocol.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.UnknownServerException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetBatchesTest {
  private static final List<Map.Entry<TopicPartition, OffsetAndMetadata>> OFFSETS =
      IntStream.range(0, 20_000)
          .mapToObj(i -> Map.entry(new TopicPartition("t", i), new OffsetAndMetadata(i)))
          .toList();

  @ParameterizedTest
  @ValueSource(ints = {10_000, 700, 1})
  void coordinatorRejectsLargeBatches_everyOffsetIsSentOnceInOrder(int limit) {
    List<Map.Entry<TopicPartition, OffsetAndMetadata>> written = new ArrayList<>();

    OffsetBatches.send(
        "g",
        OFFSETS,
        batch -> {
          if (batch.size() > limit) {
            throw new UnknownServerException("too large");
          }
          written.addAll(batch);
        });

    assertThat(written).isEqualTo(OFFSETS);
  }

  @Test
  void coordinatorRejectsEvenOneOffset_errorIsThrown() {
    var failure = new UnknownServerException("broken");

    assertThatThrownBy(
            () ->
                OffsetBatches.send(
                    "g",
                    OFFSETS,
                    batch -> {
                      throw failure;
                    }))
        .isSameAs(failure);
  }
}
