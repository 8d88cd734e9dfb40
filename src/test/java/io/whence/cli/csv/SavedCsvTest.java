package io.whence.cli.csv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.cli.csv.OffsetsCsv.Row;
import io.whence.cli.output.BadInputException;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SavedCsvTest {
  @TempDir private Path directory;
  private final List<String> warnings = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "topic,partition,offset\norders,0,600\norders,1,1200",
        "sep=;\r\norders;0;600\r\norders;1;1.200\r\n;;",
        "# before the incident\norders,0,600,,\norders,1,\"1,200\",,\n,,",
        "```csv\norders,０,６００\norders,1,1200\n```",
        "orders:0:600\norders:1:1200",
        "orders\t0\t600\rorders\t1\t1\u00a0200",
        ",topic,partition,offset\n0,orders,0,600.0\n1,orders,1,1200.0",
        "#TYPE Object\n\"Offset\",\"Topic\",\"Partition\"\n\"600\",\"orders\",\"0\"\n1200,orders,1",
        "\nTOPIC   PARTITION  NEW-OFFSET \norders  0          600 \norders  1          1200",
        "| topic | partition | offset |\n|---|---|---|\n| orders | 0 | 600 |\n|orders|1|1200|",
        "topic,partition,offset\norders,0,600\n\uFEFFtopic;offset;partition\norders;1200;1"
      })
  void offsetsSavedByDifferentTools_parseToTheSameRows(String text) throws IOException {
    assertThat(read(text, "UTF-8").rows())
        .containsExactly(new Row("", "orders", 0, 600), new Row("", "orders", 1, 1200));
    assertThat(warnings).isEmpty();
  }

  @Test
  void titleLineExtraColumnAndCommentedOutRow_areSkippedWithWarnings() throws IOException {
    assertThat(
            read("Für Freitag\ntopic,partition,offset,owner\n#t,0,1\nt,1,2,Jörg", "ISO-8859-1")
                .rows())
        .containsExactly(new Row("", "t", 1, 2));
    assertThat(String.join("\n", warnings))
        .contains("line 1: skipped text", "line 2: ignored columns owner", "line 3: skipped a row");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          t,0,1.23457E+11 | may have rounded
          t;0;600,000 | decimals or thousands
          g,t,0,1/#g,t,1,1 | comment or a group ID
          t,0,x/t,1,1 | line 1, column 3
          topic,partition,current-offset,new-offset/t,0,1,2 | ambiguous
          topic,partition,offset/t,0,1,200 | 4 columns
          t,0,1/group,topic,partition,offset/g,t,1,1 | only part of the file
          grün,t,0,1 | not UTF-8
          """)
  void ambiguousFile_isRejectedWithTheCause(String text, String cause) {
    assertThatThrownBy(() -> read(text.replace('/', '\n'), "ISO-8859-1"))
        .isInstanceOf(BadInputException.class)
        .hasMessageContaining(cause);
  }

  @Test
  void oversizedFile_isRejectedWithErrorNamingTheLimit() {
    assertThatThrownBy(() -> read("x".repeat(9 << 20), "UTF-8"))
        .hasMessageContaining("limit of 8 MiB");
    assertThatThrownBy(() -> read("x".repeat(70_000), "UTF-8"))
        .hasMessageContaining("limit of 65536 characters");
    String rows =
        IntStream.rangeClosed(0, 100_000)
            .mapToObj(p -> "t," + p + ",0\n")
            .collect(Collectors.joining());
    assertThatThrownBy(() -> read(rows, "UTF-8")).hasMessageContaining("limit of 100000 rows");
  }

  @Test
  void randomDelimitersAndEncodings_parseToTheOriginalRows() throws IOException {
    Random random = Seeds.random();
    for (int i = 0; i < 300; i++) {
      String delimiter = pick(random, ",", ";", "\t", " , ");
      String newline = pick(random, "\n", "\r\n", "\r", "\r\n\uFEFF", "\n\n");
      boolean header = random.nextBoolean();
      List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3));
      List<List<String>> lines = new ArrayList<>();
      if (header) {
        Collections.shuffle(order, random);
        lines.add(List.of("Group ID", "TOPIC", "partition", "new_offset"));
      }
      List<Row> expected = new ArrayList<>();
      for (int partition = random.nextInt(5); partition >= 0; partition--) {
        Row row = randomRow(random, partition);
        expected.add(row);
        lines.add(
            List.of(
                header ? CsvCells.escapeFormula(row.group()) : row.group(),
                row.topic(),
                "" + partition,
                "" + row.offset()));
      }
      String text =
          lines.stream()
              .map(
                  cells ->
                      order.stream()
                          .map(cells::get)
                          .map(CsvCells::quote)
                          .collect(Collectors.joining(delimiter)))
              .collect(Collectors.joining(newline));
      assertThat(
              read("\uFEFF" + text, pick(random, "UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"))
                  .rows())
          .as(text)
          .isEqualTo(expected);
    }
  }

  private static String pick(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private OffsetsCsv read(String text, String charset) throws IOException {
    return OffsetsCsv.read(
        Files.write(directory.resolve("f.csv"), text.getBytes(charset)).toString(), warnings::add);
  }

  private static Row randomRow(Random random, int partition) {
    return new Row(
        pick(random, "billing", "计费", "a,1,2", "a;\"b", "#g", " g", "=1+1", "'-g"),
        pick(random, "t", "topic", "7"),
        partition,
        random.nextLong() >>> random.nextInt(1, 64));
  }
}
