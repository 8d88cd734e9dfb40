package io.whence.service.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Int64Value;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageBytesTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 15, 16, 2047, 2048, 262_143, 262_144, 1 << 25, 1 << 28, (1 << 29) - 1})
  void everyKindOfField_equalsProtobufsEncoding(int field) throws IOException {
    Int64Value nested = Int64Value.of(7);
    ByteArrayOutputStream expected = new ByteArrayOutputStream();
    CodedOutputStream protobuf = CodedOutputStream.newInstance(expected);
    MessageBytes out = new MessageBytes();

    out.writeVarintField(field, -1);
    assertThat(out.position()).isLessThanOrEqualTo(MessageBytes.MAX_VARINT_FIELD_BYTES);
    protobuf.writeInt64(field, -1);
    out.insertVarintFieldUnlessZero(field, 42);
    protobuf.writeInt64(field, 42);
    out.writeString(field, "text");
    protobuf.writeString(field, "text");
    out.writeMessage(field, nested);
    protobuf.writeMessage(field, nested);
    int contentStart = out.beginMessage(field, 200);
    out.moveTo(out.position() + 200);
    out.endMessage(contentStart);
    protobuf.writeBytes(field, ByteString.copyFrom(new byte[200]));
    contentStart = out.beginLengthDelimited(field);
    out.writeFields(nested);
    out.endLengthDelimited(contentStart);
    protobuf.writeMessage(field, nested);

    protobuf.flush();
    assertThat(Arrays.copyOf(out.array(), out.position())).isEqualTo(expected.toByteArray());
  }
}
