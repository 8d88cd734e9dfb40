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

/** Waits for answers of Kafka's client, never without end. */
final class AdminCalls {
  /** The client itself says more of what it waited for; it may be a little late. */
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

  /**
   * Waits for an answer; throws what the cluster answered instead.
   *
   * @throws TimeoutException if there is none until the deadline
   */
  static <T> T await(KafkaFuture<T> answer, Deadline deadline) {
    return get(answer, (long) deadline.remainingMs() + GRACE_MS);
  }

  private static <T> T get(KafkaFuture<T> answer, long timeoutMs) {
    try {
      return answer.get(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      Throwable cause = ClusterFailures.causeOf(e);
      if (cause instanceof RuntimeException told) {
        throw told;
      }
      throw new IllegalStateException(cause);
    } catch (java.util.concurrent.TimeoutException e) {
      throw new TimeoutException("request timed out", e);
    } catch (InterruptedException e) {
      // Sets the flag again.
      throw new InterruptException(e);
    }
  }
}
