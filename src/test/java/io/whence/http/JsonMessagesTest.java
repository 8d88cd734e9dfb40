package io.whence.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.whence.model.WhenceException;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CreateTopicRequest;
import io.whence.v1.GetHistogramRequest;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonMessagesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'entries':[{'nextOffset':9007199254740993}]}",
        "\uFEFF{'entries':[{'next_offset':'9007199254740993'}],\r\n'group':null}\r\n"
      })
  void offsetTooLargeForExactDouble_isParsedAndPrintedWithoutRounding(String json) {
    assertThat(JsonMessages.print(parse(json)))
        .contains("\"partition\":0,\"nextOffset\":\"9007199254740993\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{",
        "{'entries':[",
        "{}{}",
        "{group:a}",
        "{'dryrun':true}",
        "{'dryRun':'yes'}",
        "{'dryRun':false,'dry_run':true}",
        "{'group':'a','group':'b'}",
        "{'group':['a']}",
        "{'group':{}}",
        "{'group':'\\ud800'}",
        "{'entries':[null]}",
        "{'entries':[[]]}",
        "{'entries':[{'nextOffset':1.5}]}",
        "{'entries':[{'nextOffset':1e999999999}]}",
        "{'entries':[{'nextOffset':9223372036854775808}]}"
      })
  void malformedOrAmbiguousJson_isRejected(String json) {
    assertRejected(json, "invalid request body");
  }

  @Test
  void unknownFieldOrScalarForMessage_listsTheValidFields() {
    assertRejected("{'entries':[{'offset':1}]}", "no field 'offset'; its fields are [group, topic");
    assertRejected("{'entries':['orders']}", "entries needs an object; its fields are [group, ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'from':{'ago':'1h'}} | ago is not a valid duration; use a string of seconds",
        "{'from':{'ago':3600}} | such as '3600s'",
        "{'from':{'ago':{'seconds':3600}}} | such as '3600s'",
        "{'from':{'ago':'3600s'},'to':{'timestamp':'2024-03-09'}} | '2024-03-09T14:00:00Z'",
        "{'partitions':[0,1],'bucketMs':'1m'} | bucketMs is not a valid int64; use a whole number",
        "{'topic':null,'partitions':0} | partitions is not a valid list; put its values in [ ]",
        "{'estimate':'yes'} | estimate is not a valid bool; use true or false",
        "{'isolationLevel':'read_committed'} | ISOLATION_LEVEL_READ_COMMITTED]"
      })
  void valueInWrongForm_namesTheFormThatWorks(String json, String remedy) {
    byte[] body = json.replace("'", "\"").getBytes(UTF_8);
    assertThatThrownBy(() -> JsonMessages.parse(body, GetHistogramRequest.getDefaultInstance()))
        .isInstanceOf(WhenceException.class)
        .hasMessageContaining(remedy.replace("'", "\""));
  }

  @Test
  void nonUtf8Body_isRejected() {
    byte[] latin1 = "{\"group\":\"é\"}".getBytes(StandardCharsets.ISO_8859_1);
    assertThatThrownBy(() -> JsonMessages.parse(latin1, CommitOffsetRequest.getDefaultInstance()))
        .hasMessageContaining("not UTF-8");
  }

  @Test
  void jsonTooDeepOrWithTooManyValuesOrOverlongNumber_isRejected() {
    assertRejected("{'entries':" + "[".repeat(100_000), "32 levels");
    assertRejected("{'entries':[" + "{},".repeat(250_000) + "{}]}", "250000 values");
    assertRejected(
        "{'entries':[{'nextOffset':'" + "9".repeat(3_000_000) + "'}]}",
        "nextOffset is not a valid int64");
  }

  @Test
  void mapFieldWithArbitraryKeys_isParsed() {
    var request = CreateTopicRequest.newBuilder().putConfig("a.b", "1").putConfig("c", "2").build();
    assertThat(JsonMessages.parse(JsonMessages.print(request).getBytes(UTF_8), request))
        .isEqualTo(request);
  }

  private static void assertRejected(String json, String message) {
    assertThatThrownBy(() -> parse(json))
        .isInstanceOf(WhenceException.class)
        .hasMessageContaining(message);
  }

  private static Message parse(String json) {
    return JsonMessages.parse(
        json.replace("'", "\"").getBytes(UTF_8), CommitOffsetRequest.getDefaultInstance());
  }
}
