package io.whence.commit.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.source.BrokerWait;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaFuture;

/** Sends AdminClient requests and waits asynchronously for their responses, up to a deadline. */
final class AdminCalls {
  private AdminCalls() {}

  /**
   * Sends AdminClient requests, and returns a {@code Uni} that completes when all of them have
   * finished or timed out. Read each response with {@link AdminFutures#result}.
   *
   * @param wait limits the number of callers that wait for brokers at the same time
   * @param send sends the requests and returns the AdminClient result, which the {@code Uni} emits
   * @param responses extracts the futures to wait for from that result
   */
  static <T> Uni<T> send(
      BrokerWait wait,
      Deadline deadline,
      Supplier<T> send,
      Function<T, Stream<? extends KafkaFuture<?>>> responses) {
    return wait.await(
        deadline.remaining().plusMillis(AdminFutures.GRACE_MS),
        send,
        result ->
            responses
                .apply(result)
                .<CompletableFuture<?>>map(
                    response -> response.toCompletionStage().toCompletableFuture())
                .toList());
  }
}
