package io.whence.commit;

import io.whence.cluster.Member;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Carries commits to the other nodes of a cluster. Thread-safe; no method blocks. */
@FunctionalInterface
public interface CommitTransport {
  /**
   * Delivers a message to {@link GroupOffsets#serveForwarded}. After a failure it may still have
   * been delivered.
   */
  CompletionStage<byte[]> send(Member member, byte[] message, Duration timeout);

  default boolean isAvailable(Member member) {
    return true;
  }
}
