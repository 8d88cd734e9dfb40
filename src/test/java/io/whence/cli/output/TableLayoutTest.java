package io.whence.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableLayoutTest {
  @Test
  void narrowTerminal_movesDateToHeaderAndGivesTopicAndNotesTheirOwnLines() {
    TextTable table =
        new TextTable(
            TextTable.left("topic"),
            TextTable.right("log end"),
            TextTable.left("time (UTC)"),
            TextTable.left("notes"));
    table.add(
        "payments.settlement.events.v2",
        10,
        "2024-03-09T02:00:00.000Z",
        "older records deleted, future");
    table.add("payments.settlement.events.v2", 200, "2024-03-09T02:00:01.000Z", "");

    assertThat(table.lines(false, 40))
        .containsExactly(
            "  log  time",
            "  end  2024-03-09 Z",
            "  ─────────────────",
            "  payments.settlement.events.v2",
            "   10  02:00:00.000",
            "    └ older records deleted, future",
            "  200  02:00:01.000");
  }

  @ParameterizedTest
  @ValueSource(ints = {40, 80, 120})
  void randomTables_fitTheWidthAndKeepEveryValue(int width) {
    Random random = Seeds.random();
    for (int i = 0; i < 200; i++) {
      int columns = random.nextInt(1, 13);
      TextTable table =
          new TextTable(
              IntStream.range(0, columns)
                  .mapToObj(n -> new TextTable.Column("column " + n, random.nextBoolean()))
                  .toArray(TextTable.Column[]::new));
      List<String> values = new ArrayList<>();
      for (int row = 0; row < 3; row++) {
        for (int column = 0; column < columns; column++) {
          values.add(
              "<"
                  + values.size()
                  + (random.nextBoolean() ? "x" : "订")
                      .repeat(random.nextInt(random.nextInt(20) == 0 ? 250 : 8))
                  + ">");
        }
        table.add(values.subList(row * columns, values.size()).toArray());
      }
      List<String> lines = table.lines(false, width);
      assertThat(lines).allMatch(line -> DisplayText.width(line) <= width);
      assertThat(String.join("", lines).replace(" ", "")).containsSubsequence(values);
    }
  }

  @Test
  void oneNameTooLongForColumn_isPrintedOnItsOwnLineAndOtherRowsAreNotWrapped() {
    TextTable table = new TextTable(TextTable.left("group"), TextTable.right("lag"));
    table.add("billing", 1);
    table.add("x".repeat(37), 20);
    table.add("audit", 300);

    assertThat(table.lines(false, 40))
        .containsExactly(
            "  group    lag",
            "  ────────────",
            "  billing    1",
            "  " + "x".repeat(37),
            "            20",
            "  audit    300");
  }

  @Test
  void mostNamesTooLongForColumn_rowWithShortNameIsNotWrapped() {
    TextTable table = new TextTable(TextTable.left("group"), TextTable.right("values"));
    String values = "9".repeat(60);
    table.add("x".repeat(57), values);
    table.add("y".repeat(74), values);
    table.add("billing", values);

    assertThat(table.lines(false, 100))
        .contains("  " + "x".repeat(57), "  " + "y".repeat(74), "  billing  " + values);
  }

  @Test
  void notesDifferingOnlyInNumbersAndTimes_shareAFootnote() {
    TextTable table = new TextTable(TextTable.right("partition"), TextTable.left("reason"));
    String reason =
        "the first record at or after %s, the oldest of the %s records that group 'g-1' has not read";
    table.add(0, reason.formatted("2024-03-09T02:00:00Z", 7));
    table.add(1, reason.formatted("2024-03-09T02:00:01.500Z", 1200));

    assertThat(table.lines(false, 100))
        .endsWith(
            "          0  [1] 2024-03-09T02:00:00Z, 7",
            "          1  [1] 2024-03-09T02:00:01.500Z, 1200",
            "  [1] " + reason.formatted("…", "…"));
  }

  @Test
  void noteTooLongForRow_isPrintedBelowTheRowWithoutMovingOtherColumns() {
    TextTable table =
        new TextTable(
            TextTable.left("topic"), TextTable.right("partition"), TextTable.left("reason"));
    table.add("orders", 0, "");
    table.add("orders", 9, "falls back to the log end offset");
    table.setTotals("sum", 2, "");

    assertThat(table.lines(false, 40))
        .containsSubsequence(
            "  orders          9", "    └ falls back to the log end offset", "  sum             2");
  }

  @Test
  void sameNoteInConsecutiveRows_isPrintedOnce() {
    TextTable table = new TextTable(TextTable.right("partition"), TextTable.left("notes"));
    IntStream.range(0, 4)
        .forEach(row -> table.add(row, row == 0 ? "" : "from ListOffsets, resume at log end"));

    assertThat(String.join("\n", table.lines(false, 40)))
        .containsOnlyOnce("ListOffsets")
        .contains("3\n    └ 3 rows above: from");
  }
}
