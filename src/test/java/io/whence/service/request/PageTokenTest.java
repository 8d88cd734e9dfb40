package io.whence.service.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.WhenceException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageTokenTest {
  private static final FieldPath FIELD = FieldPath.of("page_token");

  @ParameterizedTest
  @ValueSource(strings = {"a", "über-漢-😀", "with:colon", " ", "1:"})
  void encodeThenParse_returnsOriginalName(String name) {
    String text = new PageToken(name).text();
    assertThat(text).matches("[A-Za-z0-9_-]+");
    assertThat(PageToken.parse(text, "", FIELD).lastItemName()).isEqualTo(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"!", "a", "abcd", "MTph=", "MTphYg==", "MjphYg", "MTr_"})
  void malformedToken_isRejected(String text) {
    assertRejected(text, "");
  }

  @Test
  void tokenThatDoesNotMatchTheNamePrefixFilter_isRejected() {
    assertRejected(new PageToken("orders-1").text(), "payments-");
    assertThat(PageToken.parse(new PageToken("orders-1").text(), "orders-", FIELD).lastItemName())
        .isEqualTo("orders-1");
  }

  @Test
  void tokenWithInvalidUtf8_isRejected() {
    byte[] utf8 = "1:é".getBytes(StandardCharsets.UTF_8);
    assertRejected(
        Base64.getUrlEncoder()
            .withoutPadding()
            .encodeToString(java.util.Arrays.copyOf(utf8, utf8.length - 1)),
        "");
  }

  private static void assertRejected(String text, String prefix) {
    assertThatThrownBy(() -> PageToken.parse(text, prefix, FIELD))
        .isInstanceOf(WhenceException.class)
        .hasMessageStartingWith("page_token: invalid token; use next_page_token");
  }
}
