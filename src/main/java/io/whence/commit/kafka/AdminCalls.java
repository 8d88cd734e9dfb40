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

/** Bounded waits for AdminClient responses. */
final class AdminCalls {
  private AdminCalls() {}

  /**
   * Sends AdminClient calls, and returns a {@code Uni} that completes when all of them have
   * finished or timed out. Read each result with {@link AdminFutures#result}.
   */
  static <T> Uni<T> send(
      BrokerWait wait,
      Deadline deadline,
      Supplier<T> send,
      Function<T, Stream<? extends KafkaFuture<?>>> responses) {
    return wait.await(
        deadline.remaining().plusMillis(AdminFutures.GRACE_MS),
        send,
        sent ->
            responses
                .apply(sent)
                .<CompletableFuture<?>>map(
                    response -> response.toCompletionStage().toCompletableFuture())
                .toList());
  }
}
