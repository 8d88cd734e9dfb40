package io.whence.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.cache.Cache;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeapShareTest {
  /** The live heap of an idle server. */
  private static final long OWN_BYTES = 32 << 20;

  @ParameterizedTest
  @ValueSource(longs = {123, 256, 1024, 16_384})
  void fullIndexAndFullCallerShares_fitTheHeap(long mebibytes) {
    long heap = mebibytes << 20;
    long sum =
        Stream.of(HeapShare.values())
            .filter(
                share ->
                    share.group == HeapShare.Group.INDEX || share.group == HeapShare.Group.CALLERS)
            .mapToLong(share -> share.bytes(heap))
            .sum();
    assertThat(sum + OWN_BYTES).isLessThan(heap);
  }

  @Test
  void sizingSection_listsEveryShareInOrder() throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("docs/OPERATING.md")).stream()
            .filter(line -> line.matches("\\| [\\d.]+% \\|.*"))
            .toList();
    assertThat(rows)
        .zipSatisfy(
            List.of(HeapShare.values()),
            (row, share) ->
                assertThat(row)
                    .startsWith(
                        String.format(
                            Locale.ROOT,
                            "| %.1f%% | %.1f | %.0f |",
                            share.percent,
                            share.bytes(128L << 20) / 1048576.0,
                            share.bytes(1L << 30) / 1048576.0)));
  }

  @Test
  void cache_evictsByBytesButKeepsAnOversizedEntry() {
    int third = (int) (HeapShare.SCHEMAS.bytes() / 3);
    Cache<Integer, Integer> cache =
        HeapShare.SCHEMAS.<Integer, Integer>cache(1, (key, bytes) -> bytes).build();
    IntStream.range(0, 10).forEach(key -> cache.put(key, third));
    assertThat(cache.asMap()).containsOnlyKeys(7, 8, 9);
    cache.put(10, Integer.MAX_VALUE);
    assertThat(cache.asMap()).containsOnlyKeys(9, 10);
  }
}
