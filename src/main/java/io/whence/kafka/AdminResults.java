package io.whence.kafka;

import io.whence.model.Failures;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The responses of an admin request by topic, partition or broker. Each key is in one map. */
public record AdminResults<K, V>(Map<K, V> values, Map<K, Throwable> failures) {
  /** Waits for all responses, at most until the deadline. */
  public static <K, V> AdminResults<K, V> await(
      Map<K, CompletableFuture<V>> responses, Deadline deadline) throws InterruptedException {
    try {
      CompletableFuture.allOf(responses.values().toArray(CompletableFuture<?>[]::new))
          .get(deadline.remainingMs(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      // Each key gets its own failure below.
    }
    return of(responses);
  }

  /** Collects the responses without waiting. A pending one counts as timed out. */
  public static <K, V> AdminResults<K, V> of(Map<K, CompletableFuture<V>> responses) {
    AdminResults<K, V> results = new AdminResults<>(new HashMap<>(), new HashMap<>());
    responses.forEach(
        (key, response) -> {
          if (!response.isDone()) {
            results.failures.put(key, new TimeoutException("request timed out"));
          } else if (response.isCompletedExceptionally()) {
            results.failures.put(key, response.handle((value, e) -> Failures.unwrap(e)).join());
          } else {
            results.values.put(key, response.join());
          }
        });
    return results;
  }
}
