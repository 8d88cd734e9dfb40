package io.whence.service.topic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.decode.ValueSchema;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.v1.DecodeSettings;
import io.whence.v1.InlineSchema;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RequestDecoderTest {
  @Test
  void sourceWithoutARegistry_decodesOnlyWithASuppliedSchema() {
    assertThat(RequestDecoder.of(true, schema("\"int\""), Optional.empty())).isPresent();
    assertThat(RequestDecoder.of(true, DecodeSettings.getDefaultInstance(), Optional.empty()))
        .isEmpty();
  }

  @Test
  void invalidSettings_areRejected() {
    assertInvalid(false, schema("\"int\""), "omit decode_settings");
    assertInvalid(true, schema(""), "the schema is empty");
    assertInvalid(true, schema("message {"), "the schema is invalid");
    assertInvalid(true, schema("\"int\"" + " ".repeat(ValueSchema.MAX_BYTES)), "at most 524288");
  }

  private static DecodeSettings schema(String text) {
    return DecodeSettings.newBuilder()
        .setValueSchema(InlineSchema.newBuilder().setText(text))
        .build();
  }

  private static void assertInvalid(boolean decode, DecodeSettings settings, String message) {
    assertThatThrownBy(
            () ->
                RequestDecoder.of(decode, settings, Optional.empty())
                    .orElseThrow()
                    .decodeValue("t", new byte[1], List.of()))
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> assertThat(e.reason()).isEqualTo(ErrorReason.INVALID_ARGUMENT))
        .hasMessageContaining(message);
  }
}
