package io.whence.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;

/** A topic ID, which distinguishes a recreated topic from a deleted one of the same name. */
public record TopicId(UUID uuid) {
  /**
   * The high 64 bits of every placeholder ID. They encode UUID version 0, so they cannot collide
   * with Kafka's version 4 IDs.
   */
  private static final long PLACEHOLDER = 0x6e6f546f70630000L;

  /**
   * Returns a placeholder ID derived from the topic name, for a Kafka cluster that reports no topic
   * IDs.
   */
  public static TopicId placeholder(String topic) {
    UUID hash = UUID.nameUUIDFromBytes(topic.getBytes(StandardCharsets.UTF_8));
    return new TopicId(
        new UUID(PLACEHOLDER, hash.getMostSignificantBits() ^ hash.getLeastSignificantBits()));
  }

  /**
   * Returns whether this is a placeholder ID. A placeholder is unknown to the brokers, and does not
   * change when the topic is recreated.
   */
  public boolean isPlaceholder() {
    return uuid.getMostSignificantBits() == PLACEHOLDER;
  }

  /** Reads Kafka's text form: 22 characters of URL-safe base64. */
  public static TopicId parse(String text) {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a topic id (22 characters of URL-safe base64)", e);
    }
    if (bytes.length != 16) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a topic id (22 characters of URL-safe base64)");
    }
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    return new TopicId(new UUID(buffer.getLong(), buffer.getLong()));
  }

  /** Returns Kafka's text form. */
  @Override
  public String toString() {
    byte[] bytes =
        ByteBuffer.allocate(16)
            .putLong(uuid.getMostSignificantBits())
            .putLong(uuid.getLeastSignificantBits())
            .array();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
