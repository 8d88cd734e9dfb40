package io.whence.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches a broker directory, and checks the explanations of empty results. */
class ExportSearchTest {
  private static final long TIME = 1_709_949_600_000L;
  @TempDir private static Path logs;

  @BeforeAll
  static void writeLog() throws IOException {
    Header[] deadLetter = {
      new RecordHeader("kafka_dlt-original-topic", "orders".getBytes(UTF_8)),
      new RecordHeader("kafka_dlt-original-partition", ByteBuffer.allocate(4).putInt(3).array()),
      new RecordHeader("kafka_dlt-original-offset", ByteBuffer.allocate(8).putLong(4242).array()),
      new RecordHeader("retry_topic-original-timestamp", BigInteger.valueOf(TIME).toByteArray()),
      new RecordHeader("tenant", ByteBuffer.allocate(8).putLong(7).array())
    };
    Header[] text = {new RecordHeader("kafka_dlt-original-offset", "12345678".getBytes(UTF_8))};
    MemoryRecords records =
        MemoryRecords.withRecords(
            Compression.NONE,
            new SimpleRecord(TIME, null, utf8("{\"status\": \"failed\", \"n\": 1}"), deadLetter),
            new SimpleRecord(
                TIME, null, utf8("{\"status\": \"failed\", \"city\": \"Z\\u00fcrich\"}"), text),
            new SimpleRecord(TIME, new byte[] {0, 0, 0, 0, 1, 2}),
            new SimpleRecord(TIME, (byte[]) null));
    Path partition = Files.createDirectory(logs.resolve("t-0"));
    Files.write(partition.resolve("00000000000000000000.log"), Utils.toArray(records.buffer()));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(UTF_8);
  }

  private static CliRun export(String filters) {
    return CliRun.of("export t --dir " + logs + " " + filters);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --contains "status":"failed"                                              | [0, 1]
          --contains Zürich                                                         | [1]
          --where /status=failed                                                    | [0, 1]
          --where /status=failed --where /n=1                                       | [0]
          --where /status=failed --last 1                                           | [1]
          --header tenant=7 --header-format long                                    | [0]
          --header tenant=0000000000000007 --header-format hex                      | [0]
          --header tenant=7 --header-format tenant=long --header kafka_dlt-original-topic=orders | [0]
          --header kafka_dlt-original-offset=4242                                   | [0]
          --header kafka_dlt-original-offset=12345678                               | [1]
          """)
  void filters_selectTheRecordsThatTheUserSees(String filters, String offsets) {
    assertThat(export(filters).offsets()).hasToString(offsets);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --contains nothing     | no records match; examined 4 records
          --where /state=failed  | the field /state is absent from the 2 JSON values tested
          --where /status=ok     | --where skipped 1 record whose value is not JSON
          --where /status=ok     | add --decode
          --header tenant=7      | use --header-format long, such as --header
          """)
  void emptyResult_isExplained(String filters, String message) {
    export(filters).assertFailed(4, message);
  }

  @Test
  void framedValueSearchedAsBytes_isReportedEvenIfOthersMatch() {
    assertThat(export("--contains failed").err())
        .contains("1 record with a schema ID did not match as bytes");
    assertThat(export("--contains failed --to-offset 2").err()).doesNotContain("as bytes");
  }

  @Test
  void fieldThatExists_isNotReportedAsAbsent() {
    assertThat(export("--where /n=2").err()).contains("examined 4").doesNotContain("absent");
  }

  @ParameterizedTest
  @CsvSource({
    "--where status=failed, expected /POINTER=VALUE",
    "--where /status, expected /POINTER=VALUE",
    "--where /a~b=1, expected a JSON Pointer",
    "--header a=x --header-format long, expected a 64-bit integer",
    "--header a=1 --header-format float, expected a type",
    "--header a=1 --header-format b=int, requires --header b=VALUE"
  })
  void invalidFilter_isRejected(String filters, String message) {
    export(filters).assertFailed(2, message);
  }

  @Test
  void springHeaders_areNumbersInTablesAndBytesInJsonLines() {
    assertThat(CliRun.of("read t:0 --headers --zone UTC --dir " + logs).out())
        .contains("orders-3 offset 4242")
        .containsPattern("kafka_dlt-original-offset +4242")
        .containsPattern("kafka_dlt-original-offset +12345678")
        .containsPattern("original-timestamp +" + TIME + " \\(2024-03-09");
    assertThat(export("--limit 1").out())
        .contains(
            "{\"key\":\"kafka_dlt-original-offset\",\"value\":{\"base64\":\"AAAAAAAAEJI=\"}}");
  }

  @Test
  void jsonLinesOnATerminal_escapeControlCharactersAndKeepTheirValue() throws IOException {
    String hostile = new String(new int[] {0x7F, 0x9B, 0x202E, 0x2028, 0xE0041}, 0, 5);
    String line = "{\"value\":\"é😀" + hostile + "\"}\n";
    ByteArrayOutputStream terminal = new ByteArrayOutputStream();
    try (OutputStream out = new TerminalJsonLines(terminal)) {
      out.write(utf8(line));
    }
    assertThat(terminal.toString(UTF_8))
        .isEqualTo("{\"value\":\"é😀\\u007f\\u009b\\u202e\\u2028\\udb40\\udc41\"}\n");
    assertThat(JsonParser.parseString(terminal.toString(UTF_8)))
        .isEqualTo(JsonParser.parseString(line));
  }
}
