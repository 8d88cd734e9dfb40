package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.whence.cli.replay.ReplayEncoder.ValueForm;
import io.whence.v1.ExportChunk;
import io.whence.v1.PartitionDescription;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordData;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ValueFormCheckTest {
  private static final ByteString FRAMED = ByteString.fromHex("000000000702");
  private static final ByteString TEXT = ByteString.copyFromUtf8("account-7");

  @Test
  void editedTombstoneAmongDecodedValues_isRejectedWithItsLine() {
    ValueFormCheck check = new ValueFormCheck(() -> new KeySample(1));
    check.add(line(1, TEXT), "dlq", ValueForm.PLAIN_DOCUMENT);
    check.add(line(2, TEXT), "other", ValueForm.SCHEMA_DOCUMENT);

    assertThatThrownBy(() -> check.add(line(3, TEXT), "dlq", ValueForm.SCHEMA_DOCUMENT))
        .hasMessageStartingWith("line 1: the value has no schema ID, unlike others in the file");
  }

  @Test
  void documentWithoutSchemaId_isRejectedOnlyIfTheDestinationUsesSchemas() {
    assertThatThrownBy(() -> into(TEXT, FRAMED).add(line(1, TEXT), "dlq", ValueForm.PLAIN_DOCUMENT))
        .hasMessageContaining("the value has no schema ID, unlike those in the destination");
    assertThatCode(
            () -> {
              into(TEXT, TEXT).add(line(1, TEXT), "dlq", ValueForm.PLAIN_DOCUMENT);
              into(TEXT, FRAMED).add(line(1, TEXT), "dlq", ValueForm.BYTES);
            })
        .doesNotThrowAnyException();
  }

  @Test
  void keyThatLostItsSchemaId_isRejectedOnlyIfTheDestinationsKeysHaveOne() {
    assertThatThrownBy(
            () -> into(FRAMED, FRAMED).add(line(1, TEXT), "dlq", ValueForm.SCHEMA_DOCUMENT))
        .hasMessageContaining("the key has no schema ID");
    assertThatCode(
            () -> {
              into(TEXT, FRAMED).add(line(1, TEXT), "dlq", ValueForm.SCHEMA_DOCUMENT);
              into(FRAMED, FRAMED).add(line(1, FRAMED), "dlq", ValueForm.SCHEMA_DOCUMENT);
            })
        .doesNotThrowAnyException();
  }

  @Test
  void tombstoneWithATextKey_isRejectedOnlyInADecodedFile() {
    ValueFormCheck check = into(FRAMED, FRAMED);
    check.add(line(1, TEXT), "dlq", ValueForm.BYTES);
    assertThatThrownBy(() -> check.add(line(2, FRAMED), "dlq", ValueForm.SCHEMA_DOCUMENT))
        .hasMessageContaining("line 1: the key has no schema ID");
  }

  @ParameterizedTest
  @CsvSource({
    "000000000102, 000000000104, false",
    "000000000102, 000000000302, true",
    "0000000001046b31, 0000000003046b31, true",
    "00000000000000000102, 00000000000000000302, true",
    "000000000102, 6b31, true",
    "6b31, 000000000102, true",
    "6b31, 6b32, false",
    "000000000102, '', false",
    "000000000000002a, 0000000001312d00, false",
    "b7b4a7f09c964e4aa687fb5de9ef0c63, 0034a7f09c964e4aa687fb5de9ef0c63, false"
  })
  void key_isReportedOnlyIfItsSchemaIdDiffersFromTheSample(
      String sampled, String key, boolean differs) {
    assertThat(
            sample(ByteString.fromHex(sampled), TEXT)
                .schemaMismatch(line(1, ByteString.fromHex(key)))
                .isPresent())
        .isEqualTo(differs);
  }

  @Test
  void singleUuidFieldAmongDocuments_isRejectedAsAmbiguous() {
    ValueFormCheck check = into(TEXT, TEXT);
    check.add(line(1, TEXT), "dlq", ValueForm.PLAIN_DOCUMENT);

    assertThatThrownBy(() -> check.add(line(2, TEXT), "dlq", ValueForm.TYPED_BYTES))
        .hasMessageStartingWith("line 2: the value can be a document or a notation for bytes");
  }

  private static ValueFormCheck into(ByteString key, ByteString value) {
    return new ValueFormCheck(() -> sample(key, value));
  }

  private static KeySample sample(ByteString key, ByteString value) {
    var partition = PartitionDescription.newBuilder().setHighWatermark(1).build();
    var records =
        ExportChunk.newBuilder().addRecords(ReadRecord.newBuilder().setKey(key).setValue(value));
    return KeySampler.take(
        List.of(partition),
        (ranges, onChunk) -> {
          var unused = onChunk.test(records.build());
        });
  }

  private static ReplayRecord line(int number, ByteString key) {
    return new ReplayRecord(0, RecordData.newBuilder().setKey(key).build(), "line " + number);
  }
}
