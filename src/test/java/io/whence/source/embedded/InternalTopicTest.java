package io.whence.source.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.whence.log.leader.AppendBatch;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.record.CompressionCodec;
import io.whence.record.SourceRecord;
import io.whence.source.InternalTopic;
import io.whence.source.TopicInfo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InternalTopicTest {
  private static final String NAME = "__consumer_offsets";
  private static final AppendBatch BATCH =
      new AppendBatch(
          List.of(new SourceRecord(7, new byte[] {1}, new byte[] {2}, List.of())),
          CompressionCodec.NONE);

  private final DataDir dir = new DataDir();
  @TempDir private Path tempDirectory;

  @AfterEach
  void stop() {
    dir.close();
  }

  @Test
  void internalTopicAndItsRecords_surviveReopen() throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      assertThat(source.internalTopic(NAME)).isEmpty();
      InternalTopic topic = source.createInternalTopic(NAME, 3, Map.of("retention.ms", "-1"));
      assertThat(topic.partitionCount()).isEqualTo(3);
      assertThat(topic.append(2, BATCH, 0).toCompletableFuture().join())
          .isEqualTo(new OffsetRange(0, 1));
      assertConflict(topic);
    }
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      InternalTopic topic = source.internalTopic(NAME).orElseThrow();
      assertThat(topic.snapshot(2).highWatermark()).isEqualTo(1);
      assertThat(topic.snapshot(1).highWatermark()).isZero();
      assertConflict(topic);
    }
  }

  private static void assertConflict(InternalTopic topic) {
    assertThatThrownBy(() -> topic.append(2, BATCH, 2).toCompletableFuture().join())
        .isInstanceOfSatisfying(
            CompletionException.class,
            failure ->
                assertThat(((WhenceException) failure.getCause()).reason())
                    .isEqualTo(ErrorReason.CONFLICT));
  }

  @Test
  void createInternalTopic_alreadyExists_returnsExistingTopic() throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      source.createInternalTopic(NAME, 2, Map.of("segment.bytes", "2048"));
      TopicInfo created = source.topic(NAME);

      InternalTopic existing = source.createInternalTopic(NAME, 50, Map.of());

      assertThat(existing.partitionCount()).isEqualTo(2);
      assertThat(source.topic(NAME)).isEqualTo(created);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {NAME, "__transaction_state"})
  void clientWriteToInternalTopic_isRejectedWithSuggestedAlternative(String name)
      throws IOException {
    TopicPartition partition = new TopicPartition(name, 0);
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      assertRejected(name, () -> source.createTopic(name, 1, Map.of()));
      assertThat(source.topics()).isEmpty();
      source.createInternalTopic(name, 1, Map.of()).append(0, BATCH, 0);

      assertRejected(name, () -> source.createTopic(name, 1, Map.of()));
      assertRejected(name, () -> source.deleteTopic(name, Optional.empty()));
      assertRejected(name, () -> source.append(partition, BATCH));
      assertRejected(name, () -> source.trim(partition, 1));

      assertThat(source.topic(name).partitionCount()).isEqualTo(1);
      assertThat(source.snapshot(partition).highWatermark()).isEqualTo(1);
      assertThat(source.snapshot(partition).logStartOffset()).isZero();
    }
  }

  private static void assertRejected(String name, ThrowingCallable call) {
    WhenceException failure = catchThrowableOfType(WhenceException.class, call);
    assertThat(failure.reason()).isEqualTo(ErrorReason.INTERNAL_TOPIC);
    assertThat(failure.metadata()).containsEntry("topic", name);
    assertThat(failure.getMessage())
        .startsWith("topic: '" + name + "' is internal and read-only for clients; ");
    if (name.equals(NAME)) {
      assertThat(failure.getMessage()).contains("CommitOffset");
    }
  }

  @Test
  void internalTopicMethods_rejectNameOfRegularTopic() throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      assertThatThrownBy(() -> source.internalTopic("t")).hasMessageContaining("'t'");
      assertThatThrownBy(() -> source.createInternalTopic("t", 1, Map.of()))
          .isInstanceOf(IllegalArgumentException.class);
      assertThat(source.topics()).isEmpty();
    }
  }

  @Test
  @Timeout(60)
  void createInternalTopic_fiftyPartitions_opensThemAll() throws IOException {
    try (EmbeddedSource source = dir.open(tempDirectory)) {
      InternalTopic topic = source.createInternalTopic(NAME, 50, Map.of());

      assertThat(topic.partitionCount()).isEqualTo(50);
      assertThat(topic.snapshot(49).highWatermark()).isZero();
    }
  }
}
