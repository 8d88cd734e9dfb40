package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.whence.cli.output.CallFailedException;
import io.whence.v1.ExportChunk;
import io.whence.v1.ExportRange;
import io.whence.v1.PartitionDescription;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordData;
import io.whence.v1.RecordHeader;
import io.whence.v1.TopicSummary;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KeyPlacementTest {
  private static final int PARTITIONS = 6;
  private static final TopicSummary TOPIC =
      TopicSummary.newBuilder().setTopic("t").setPartitionCount(PARTITIONS).build();

  private final List<List<ReadRecord>> logs =
      Stream.<List<ReadRecord>>generate(ArrayList::new).limit(PARTITIONS).toList();
  private final List<String> warnings = new ArrayList<>();
  private int reads;

  @ParameterizedTest
  @EnumSource
  void keysOfOneRule_selectThatRule(KeyPartitioner rule) throws IOException {
    produce(rule, 0, 30);
    logs.get(3).add(ReadRecord.newBuilder().setKey(ByteString.EMPTY).build());
    logs.get(4).add(ReadRecord.newBuilder().setKey(ByteString.EMPTY).build());

    KeyPlacement placement = choose();

    assertThat(placement.isCertain()).isTrue();
    assertThat(placement.partition(record(99))).isEqualTo(rule.partition(key(99), PARTITIONS));
    assertThat(placement.summary().orElseThrow())
        .contains(rule + " (", "all 30 keys sampled from t");
    assertThat(warnings).isEmpty();
  }

  @Test
  void manyEarlierCopies_areSkippedInFewReads() throws IOException {
    produce(KeyPartitioner.crc32, 0, 30);
    ReadRecord copy =
        ReadRecord.newBuilder()
            .setKey(key(0))
            .addHeaders(RecordHeader.newBuilder().setKey("whence.origin"))
            .build();
    logs.forEach(log -> log.addAll(Collections.nCopies(100_000, copy)));

    assertThat(choose().summary().orElseThrow()).contains("crc32", "all 30 keys");
    assertThat(reads).isLessThanOrEqualTo(10);
  }

  @Test
  void changeOfRule_isJudgedByTheRecentKeys() throws IOException {
    produce(KeyPartitioner.murmur2, 0, 1000);
    produce(KeyPartitioner.fnv1a, 0, 1000);

    assertThat(choose().rule()).isEqualTo(KeyPartitioner.fnv1a);
  }

  @Test
  void keysBetweenCompactionGaps_areFound() throws IOException {
    logs.forEach(log -> log.addAll(Collections.nCopies(10_000, null)));
    produce(KeyPartitioner.crc32, 0, 30);
    logs.forEach(log -> log.addAll(Collections.nCopies(10_000, null)));

    assertThat(choose().summary().orElseThrow()).contains("crc32", "all 30 keys");
  }

  @Test
  void keysBeforeLargeCopies_areFoundWithinTheByteLimit() throws IOException {
    produce(KeyPartitioner.crc32, 0, 300);
    ReadRecord copy =
        ReadRecord.newBuilder()
            .setValue(ByteString.copyFrom(new byte[300_000]))
            .addHeaders(RecordHeader.newBuilder().setKey("whence.origin"))
            .build();
    logs.forEach(log -> log.addAll(Collections.nCopies(100, copy)));

    assertThat(choose().rule()).isEqualTo(KeyPartitioner.crc32);
  }

  @Test
  void mixedProducers_rejectEveryKeyUnlessARuleIsRequested() throws IOException {
    produce(KeyPartitioner.murmur2, 0, 30);
    produce(KeyPartitioner.crc32, 30, 60);

    assertThatThrownBy(() -> choose().partition(record(0)))
        .hasMessageContainingAll("no known rule fits the 60 keys", "crc32 fits", "--partitioner");
    KeyPlacement requested =
        KeyPlacement.choose(TOPIC, sample(), KeyPartitioner.crc32, warnings::add);
    assertThat(requested.rule()).isEqualTo(KeyPartitioner.crc32);
    assertThat(warnings).singleElement().asString().contains("of 60 sampled keys");
  }

  @Test
  void severalFittingRules_acceptOnlyKeysOnWhichTheyAgree() throws IOException {
    int shared =
        IntStream.range(0, 100).filter(this::javaAndLibrdkafkaAgree).findFirst().orElseThrow();
    int other =
        IntStream.range(0, 100).filter(i -> !javaAndLibrdkafkaAgree(i)).findFirst().orElseThrow();
    produce(KeyPartitioner.crc32, shared, shared + 1);

    KeyPlacement placement = choose();

    assertThat(placement.isCertain()).isFalse();
    assertThat(logs.get(placement.partition(record(shared)))).hasSize(1);
    assertThatThrownBy(() -> placement.partition(record(other)))
        .hasMessageContainingAll("murmur2 and crc32 both fit the 1 key", "--partitioner");
  }

  private boolean javaAndLibrdkafkaAgree(int number) {
    return KeyPartitioner.murmur2.partition(key(number), PARTITIONS)
        == KeyPartitioner.crc32.partition(key(number), PARTITIONS);
  }

  @Test
  void emptyTopic_keepsMurmur2WithANote() throws IOException {
    assertThat(choose().rule()).isEqualTo(KeyPartitioner.murmur2);
    assertThat(warnings).singleElement().asString().contains("assumes murmur2");
  }

  @Test
  void temporaryReadFailure_isAnErrorInsteadOfAGuess() {
    produce(KeyPartitioner.crc32, 0, 30);
    KeySample sample =
        KeySampler.take(
            partitions(),
            (ranges, onChunk) -> {
              throw new CallFailedException("s", Status.DEADLINE_EXCEEDED.asRuntimeException());
            });

    assertThatThrownBy(() -> KeyPlacement.choose(TOPIC, sample, null, warnings::add))
        .hasMessageContaining("cannot sample the keys of t");
  }

  @Test
  void isMisplaced_usesTheSampledPartitionOrElseTheFittingRule() {
    produce(KeyPartitioner.crc32, 0, 30);
    int right = KeyPartitioner.crc32.partition(key(99), PARTITIONS);
    KeyPlacement byRule = KeyPlacement.observed(TOPIC, sample());
    assertThat(byRule.isMisplaced(key(99), right)).isFalse();
    assertThat(byRule.isMisplaced(key(99), (right + 1) % PARTITIONS)).isTrue();

    logs.forEach(List::clear);
    IntStream.range(0, 30)
        .forEach(i -> logs.get(0).add(ReadRecord.newBuilder().setKey(key(i)).build()));
    KeyPlacement custom = KeyPlacement.observed(TOPIC, sample());
    assertThat(custom.isMisplaced(key(1), 0)).isFalse();
    assertThat(custom.isMisplaced(key(1), 1)).isTrue();
    assertThat(custom.isMisplaced(key(99), 1)).isFalse();
  }

  private void produce(KeyPartitioner rule, int from, int to) {
    for (int i = from; i < to; i++) {
      logs.get(rule.partition(key(i), PARTITIONS))
          .add(ReadRecord.newBuilder().setKey(key(i)).build());
    }
  }

  private KeyPlacement choose() throws IOException {
    return KeyPlacement.choose(TOPIC, sample(), null, warnings::add);
  }

  private KeySample sample() {
    return KeySampler.take(partitions(), this::read);
  }

  private List<PartitionDescription> partitions() {
    return IntStream.range(0, PARTITIONS)
        .mapToObj(
            i ->
                PartitionDescription.newBuilder()
                    .setPartition(i)
                    .setHighWatermark(logs.get(i).size())
                    .build())
        .toList();
  }

  /** A null record is a gap that compaction has left. */
  private void read(List<ExportRange> ranges, Predicate<ExportChunk> onChunk) {
    reads++;
    for (int i = 0; i < ranges.size(); i++) {
      ExportRange range = ranges.get(i);
      for (ReadRecord record :
          logs.get(range.getPartition())
              .subList((int) range.getStartOffset(), (int) range.getEndOffset())) {
        if (record != null
            && !onChunk.test(
                ExportChunk.newBuilder().setRangeIndex(i).addRecords(record).build())) {
          return;
        }
      }
    }
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("user-" + number);
  }

  private static ReplayRecord record(int number) {
    return ReplayRecord.of(0, RecordData.newBuilder().setKey(key(number)), "origin", "here");
  }
}
