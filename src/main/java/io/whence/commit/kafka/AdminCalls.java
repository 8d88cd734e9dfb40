package io.whence.commit.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.Deadline;
import io.whence.source.BrokerWait;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;

/** Bounded waits for AdminClient responses. */
final class AdminCalls {
  /** Lets the AdminClient time out first, because its error is more specific. */
  private static final int GRACE_MS = 250;

  private AdminCalls() {}

  /**
   * Sends admin calls and emits when they have completed or timed out. Read each with {@link
   * #result}.
   */
  static <T> Uni<T> send(
      BrokerWait wait,
      Deadline deadline,
      Supplier<T> send,
      Function<T, Stream<? extends KafkaFuture<?>>> responses) {
    return wait.await(
        deadline.remaining().plusMillis(GRACE_MS),
        send,
        sent ->
            responses
                .apply(sent)
                .<CompletableFuture<?>>map(
                    response -> response.toCompletionStage().toCompletableFuture())
                .toList());
  }

  /** Returns a response without waiting; one that is still pending has timed out. */
  static <T> T result(KafkaFuture<T> response) {
    return get(response, 0);
  }

  /** Blocks for a response. Throws the broker's error, or {@link TimeoutException}. */
  static <T> T await(KafkaFuture<T> response, Deadline deadline) {
    return get(response, (long) deadline.remainingMs() + GRACE_MS);
  }

  private static <T> T get(KafkaFuture<T> response, long timeoutMs) {
    try {
      return response.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      Throwable cause = ClusterFailures.causeOf(e);
      if (cause instanceof RuntimeException unchecked) {
        throw unchecked;
      }
      throw new IllegalStateException(cause);
    } catch (java.util.concurrent.TimeoutException e) {
      throw new TimeoutException("request timed out", e);
    } catch (InterruptedException e) {
      // The constructor restores the interrupt flag.
      throw new InterruptException(e);
    }
  }
}
