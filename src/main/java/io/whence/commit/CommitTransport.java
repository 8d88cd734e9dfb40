package io.whence.commit;

import io.whence.cluster.Member;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Sends commits to the other nodes of a Whence cluster. Thread-safe; no method blocks. */
@FunctionalInterface
public interface CommitTransport {
  /**
   * Sends an encoded commit request to {@code member}, which handles it in {@link
   * GroupOffsets#serveForwarded}, and returns the encoded response. The message may have been
   * delivered even if the call fails.
   */
  CompletionStage<byte[]> send(Member member, byte[] message, Duration timeout);

  default boolean isAvailable(Member member) {
    return true;
  }
}
