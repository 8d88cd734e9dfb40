package io.whence.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Seeds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** Compares searches in packed rows with a binary search in a plain array. */
class PackedTableTest {
  private static final int ROWS = 3_000;

  private final long seed = Seeds.seed();
  private final Random random = new Random(seed);

  @Test
  void evenlySpacedTimestamps_searchMatchesBinarySearch() {
    check(ascending(step -> 1));
    check(ascending(step -> 1_000));
  }

  @Test
  void unevenlySpacedTimestamps_searchMatchesBinarySearch() {
    for (int i = 0; i < 20; i++) {
      // Gaps range from a millisecond to thirty years, so interpolation is far off.
      check(ascending(step -> 1 + (random.nextInt(50) == 0 ? random.nextLong(1L << 40) : step)));
      check(ascending(step -> 1 + (long) Math.exp(random.nextDouble() * 20)));
    }
  }

  @Test
  void hugeTimestampGapAtStartMiddleOrEnd_searchMatchesBinarySearch() {
    check(ascending(row -> row < ROWS - 2 ? 1 : 1L << 41));
    check(ascending(row -> row > 2 ? 1 : 1L << 41));
    check(ascending(row -> row == ROWS / 2 ? 1L << 50 : 1));
  }

  @Test
  void timestampsUpToLongMaxValue_lookupMatchesReferenceBinarySearch() {
    long[] times = new long[ROWS];
    for (int row = 0; row < ROWS; row++) {
      times[row] = Long.MAX_VALUE - ROWS + 1 + row;
    }
    check(times);
    times[0] = 0;
    check(times);
    long[] steep = new long[600];
    for (int row = 0; row < steep.length; row++) {
      steep[row] = Long.MAX_VALUE / steep.length * row;
    }
    check(steep);
  }

  @Test
  void smallTablesOfEverySize_searchMatchesBinarySearch() {
    for (int rows = 0; rows <= 2 * PackedTable.FRAME_ROWS + 1; rows++) {
      check(Arrays.copyOf(ascending(step -> 1 + random.nextInt(3)), rows));
    }
  }

  private long[] ascending(LongUnaryOperator stepOfRow) {
    long[] times = new long[ROWS];
    long ms = random.nextInt(1_000_000);
    for (int row = 0; row < ROWS; row++) {
      times[row] = ms;
      ms += stepOfRow.applyAsLong(row);
    }
    return times;
  }

  private void check(long[] times) {
    PackedTableWriter writer = new PackedTableWriter(Staircases.Columns.ASCENDING);
    for (int row = 0; row < times.length; row++) {
      writer.add(times[row], offset(row));
    }
    PackedTable steps = reread(writer.build());
    TreeSet<Long> targets = new TreeSet<>();
    targets.add(0L);
    targets.add(Long.MAX_VALUE);
    for (int row = 0; row < times.length; row++) {
      assertThat(steps.value(row, PackedTable.TIMESTAMP)).as("row %d", row).isEqualTo(times[row]);
      assertThat(steps.value(row, PackedTable.OFFSET)).as("row %d", row).isEqualTo(offset(row));
      targets.add(times[row]);
      targets.add(Math.max(0, times[row] - 1));
      targets.add(times[row] == Long.MAX_VALUE ? times[row] : times[row] + 1);
      targets.add(random.nextLong(Long.MAX_VALUE));
    }
    for (long target : targets) {
      int index = Arrays.binarySearch(times, target);
      assertThat(steps.firstAtOrAfter(target))
          .as("at or after %d, seed %d", target, seed)
          .isEqualTo(index < 0 ? -index - 1 : index);
    }
  }

  /** Returns increasing offsets with both small and very large gaps. */
  private static long offset(int row) {
    return 3L * row + (row % 7 == 0 ? 1 : 0) + (row > ROWS / 2 ? 1L << 35 : 0);
  }

  private static PackedTable reread(PackedTable steps) {
    ByteBuffer bytes = ByteBuffer.allocate(steps.writtenBytes());
    steps.writeTo(bytes);
    bytes.flip();
    return PackedTable.readFrom(bytes);
  }
}
