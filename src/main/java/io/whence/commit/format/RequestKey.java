package io.whence.commit.format;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * A compact, collision-resistant key for an offset commit request: the first 128 bits of the
 * SHA-256 hash of its group ID and request ID. Immutable.
 */
public record RequestKey(long high, long low) {
  public static RequestKey of(String group, String requestId) {
    BytesWriter encodedIds = new BytesWriter(64);
    return hash(encodedIds.writeCompactString(group).writeCompactString(requestId).toBytes());
  }

  /** Returns the first 128 bits of the SHA-256 hash. */
  static RequestKey hash(byte[] bytes) {
    ByteBuffer hash = ByteBuffer.wrap(sha256().digest(bytes));
    return new RequestKey(hash.getLong(), hash.getLong());
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
