package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.whence.testkit.Seeds;
import io.whence.v1.ExportRange;
import io.whence.v1.RecordData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TimestampMergeTest {
  private static final int OFFSETS = 40;

  private final List<String> warnings = new ArrayList<>();
  private final List<ReplayRecord> written = new ArrayList<>();

  /** An original record. Its leader epoch is a tenth of its offset. */
  private record Original(int partition, int offset, long timeMs) {
    ReplayRecord copy() {
      RecordData.Builder data = RecordData.newBuilder().setTimestampMs(timeMs);
      return ReplayRecord.of(partition, data, toString(), toString());
    }
  }

  @Test
  void anyArrivalOrderMemoryAndCheckpoint_givesTheSameSequence() throws IOException {
    Random random = Seeds.random();
    for (int round = 0; round < 60; round++) {
      List<List<Original>> logs = randomLogs(random);
      List<ReplayRecord> expected = bruteForce(logs);
      List<ExportRange> ranges =
          IntStream.range(0, logs.size()).mapToObj(i -> range(i, OFFSETS)).toList();
      ReplayState state =
          new ReplayState(new ReplayState.Identity("", "t", "", 1, ""), 0, 1, ranges);
      int checkpoint = random.nextInt(expected.size() + 1);

      assertThat(merge(logs, state, checkpoint, random)).isEqualTo(expected);
      assertThat(state.remaining())
          .filteredOn(range -> range.getStartOffset() > 0)
          .allMatch(range -> range.getLastLeaderEpoch() == (range.getStartOffset() - 1) / 10);
      assertThat(merge(logs, state, Integer.MAX_VALUE, random))
          .isEqualTo(expected.subList(checkpoint, expected.size()));
      assertThat(state.remaining()).isEmpty();
    }
  }

  /** Returns logs with gaps, and with equal and out-of-order timestamps. */
  private static List<List<Original>> randomLogs(Random random) {
    return IntStream.range(0, 1 + random.nextInt(5))
        .mapToObj(
            partition -> {
              double density = random.nextDouble() * 1.2 - 0.1;
              return IntStream.range(0, OFFSETS)
                  .filter(offset -> random.nextDouble() < density)
                  .mapToObj(
                      offset -> new Original(partition, offset, offset / 3 + random.nextInt(4)))
                  .toList();
            })
        .toList();
  }

  private static List<ReplayRecord> bruteForce(List<List<Original>> logs) {
    List<List<Original>> rest = logs.stream().<List<Original>>map(ArrayList::new).toList();
    List<ReplayRecord> merged = new ArrayList<>();
    while (rest.stream().anyMatch(log -> !log.isEmpty())) {
      Original next =
          rest.stream()
              .flatMap(log -> log.stream().limit(1))
              .min(Comparator.comparingLong(Original::timeMs).thenComparingInt(Original::offset))
              .orElseThrow();
      merged.add(rest.get(next.partition).remove(0).copy());
    }
    return merged;
  }

  /** Merges the remaining ranges, and acknowledges only the first {@code acknowledged} records. */
  private List<ReplayRecord> merge(
      List<List<Original>> logs, ReplayState state, int acknowledged, Random random)
      throws IOException {
    written.clear();
    List<ExportRange> unread = new ArrayList<>(state.remaining());
    long memoryBytes = 1L << random.nextInt(18);
    try (TimestampMerge merge =
        new TimestampMerge(
            state.remaining(), acknowledging(state, acknowledged), memoryBytes, warnings::add)) {
      while (!unread.isEmpty()) {
        ExportRange range = unread.remove(random.nextInt(unread.size()));
        long next = Math.min(OFFSETS, range.getStartOffset() + 1 + random.nextInt(15));
        for (Original record : logs.get(range.getPartition())) {
          if (record.offset >= range.getStartOffset() && record.offset < next) {
            merge.add(record.copy(), withEpochOf(range, record.offset), record.offset);
          }
        }
        merge.advance(withEpochOf(range, next - 1), next);
        merge.flush();
        if (next < OFFSETS) {
          unread.add(range.toBuilder().setStartOffset(next).build());
        }
      }
      merge.finish();
    }
    return List.copyOf(written);
  }

  private ReplayInput.Sink acknowledging(ReplayState state, int count) {
    return new ReplayInput.Sink() {
      @Override
      public void add(ReplayRecord copy, ExportRange range, long offset) {
        written.add(copy);
        advance(range, offset + 1);
      }

      @Override
      public void advance(ExportRange range, long nextOffset) {
        if (written.size() <= count) {
          try {
            state.acknowledge(Map.of(range, nextOffset), 0);
          } catch (IOException e) {
            throw new AssertionError(e);
          }
        }
      }
    };
  }

  @Test
  void everyPartitionHasARecord_passesOnTheOldestBeforeTheInputEnds() throws IOException {
    try (TimestampMerge merge = twoPartitions()) {
      add(merge, 0, 0, "a", 10);
      assertThat(written).isEmpty();
      add(merge, 1, 0, "a", 5);
      assertThat(written).extracting(ReplayRecord::location).containsExactly("1:0");
    }
  }

  @Test
  void oldValueHeldBackByAFutureTimestamp_isReported() throws IOException {
    try (TimestampMerge merge = twoPartitions()) {
      add(merge, 0, 0, "other", 1000);
      add(merge, 0, 1, "a", 1);
      add(merge, 1, 0, "a", 2);
      merge.finish();
    }
    assertThat(warnings).singleElement().asString().startsWith("0:1 is copied after a newer value");
  }

  private TimestampMerge twoPartitions() {
    return new TimestampMerge(
        List.of(range(0, 2), range(1, 2)),
        (copy, range, offset) -> written.add(copy),
        1 << 20,
        warnings::add);
  }

  private static void add(TimestampMerge merge, int partition, int offset, String key, long timeMs)
      throws IOException {
    RecordData.Builder data =
        RecordData.newBuilder().setKey(ByteString.copyFromUtf8(key)).setTimestampMs(timeMs);
    merge.add(
        ReplayRecord.of(partition, data, "", partition + ":" + offset),
        range(partition, 2),
        offset);
    merge.flush();
  }

  private static ExportRange range(int partition, long end) {
    return ExportRange.newBuilder().setTopic("t").setPartition(partition).setEndOffset(end).build();
  }

  private static ExportRange withEpochOf(ExportRange range, long offset) {
    return range.toBuilder().setLastLeaderEpoch((int) offset / 10).build();
  }
}
