package io.whence.service.request;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * An opaque pagination token: a format version and the name of the last item on the page, encoded
 * in URL-safe base64.
 */
public record PageToken(String lastItemName) {
  private static final String VERSION = "1:";

  /**
   * Parses a token created by {@link #text()}. The item name in the token must start with {@code
   * prefix}, the name filter of the list request.
   */
  public static PageToken parse(String text, String prefix, FieldPath field) {
    String content = decode(text, field);
    if (!content.startsWith(VERSION)) {
      throw invalidToken(text, field);
    }
    PageToken token = new PageToken(content.substring(VERSION.length()));
    if (!token.lastItemName.startsWith(prefix) || !token.text().equals(text)) {
      throw invalidToken(text, field);
    }
    return token;
  }

  public String text() {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString((VERSION + lastItemName).getBytes(StandardCharsets.UTF_8));
  }

  private static String decode(String text, FieldPath field) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(Base64.getUrlDecoder().decode(text)))
          .toString();
    } catch (IllegalArgumentException | CharacterCodingException e) {
      throw invalidToken(text, field);
    }
  }

  private static RuntimeException invalidToken(String text, FieldPath field) {
    return BadRequests.invalid(
        field,
        text,
        "invalid token; use next_page_token from a response to the same request, or omit it"
            + " for the first page");
  }
}
