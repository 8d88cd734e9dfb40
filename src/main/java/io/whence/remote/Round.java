package io.whence.remote;

import io.whence.model.CallMemory;
import io.whence.model.IsolationLevel;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A set of ListOffsets and Fetch requests that are sent and awaited together. Not thread-safe. */
public final class Round {
  private final Duration timeout;
  private final List<Exchange<?>> exchanges = new ArrayList<>();
  private final Set<Brokers> clients = new LinkedHashSet<>();
  private int requestedBytes;
  private final CallMemory memory;
  private final AtomicLong excessBytes = new AtomicLong();

  Round(Duration timeout, CallMemory memory) {
    this.memory = memory;
    this.timeout = timeout;
  }

  /**
   * Returns how long the caller should wait for the responses. The requests time out slightly
   * earlier, with a more specific error.
   */
  public Duration timeout() {
    return timeout.plus(timeout.dividedBy(4));
  }

  boolean isEmpty() {
    return exchanges.isEmpty();
  }

  int requestedBytes() {
    return requestedBytes;
  }

  void listOffset(RemoteLog log, long timestampMs, Consumer<Brokers.ListedOffset> onResponse) {
    // Use READ_UNCOMMITTED when searching by timestamp. The result only determines where a scan
    // starts, and with READ_COMMITTED the broker would return no offset more often.
    Brokers.Target target =
        timestampMs == Brokers.LATEST
            ? log.target()
            : new Brokers.Target(
                log.target().partition(), log.target().topicId(), IsolationLevel.READ_UNCOMMITTED);
    clients.add(log.brokers());
    exchanges.add(
        new Exchange<>(
            () -> log.brokers().listOffset(target, timestampMs, timeout), onResponse, log::fail));
  }

  void fetch(
      RemoteLog log,
      long offset,
      int maxBytes,
      Consumer<FetchedBatches> onResponse,
      Consumer<WhenceException> onFailure) {
    requestedBytes += maxBytes;
    clients.add(log.brokers());
    exchanges.add(
        new Exchange<>(
            () ->
                reservingExcess(
                    log.brokers().fetch(log.target(), offset, maxBytes, timeout), maxBytes),
            onResponse,
            onFailure));
  }

  /**
   * A broker returns a whole batch even if it exceeds the limit. The call pays for the excess, or
   * else the response is dropped as it arrives.
   */
  private CompletableFuture<FetchedBatches> reservingExcess(
      CompletableFuture<FetchedBatches> response, int maxBytes) {
    CompletableFuture<FetchedBatches> reserved =
        response.thenApply(
            fetched -> {
              int excess = fetched.bytes().remaining() - maxBytes;
              if (excess > 0) {
                memory.reserve(excess);
                excessBytes.addAndGet(excess);
              }
              return fetched;
            });
    var unused = reserved.whenComplete((fetched, failure) -> response.cancel(false));
    return reserved;
  }

  /** Sends the requests and returns their pending responses. */
  public List<CompletableFuture<?>> send() {
    List<CompletableFuture<?>> responses = new ArrayList<>();
    exchanges.forEach(exchange -> responses.add(exchange.send()));
    clients.forEach(Brokers::flush);
    return responses;
  }

  /**
   * Passes each response to its callback. A request that has no response yet fails with {@code
   * timeoutFailure}.
   */
  public void complete(WhenceException timeoutFailure) {
    exchanges.forEach(exchange -> exchange.complete(timeoutFailure));
  }

  /** Cancels the pending requests and drops the responses. */
  void close() {
    exchanges.forEach(exchange -> exchange.response.cancel(false));
    exchanges.clear();
    memory.release(excessBytes.getAndSet(0));
  }

  /** One request, its pending response, and the callbacks that handle the response. */
  private static final class Exchange<T> {
    private final Supplier<CompletableFuture<T>> request;
    private final Consumer<T> onResponse;
    private final Consumer<WhenceException> onFailure;
    private CompletableFuture<T> response = new CompletableFuture<>();

    Exchange(
        Supplier<CompletableFuture<T>> request,
        Consumer<T> onResponse,
        Consumer<WhenceException> onFailure) {
      this.request = request;
      this.onResponse = onResponse;
      this.onFailure = onFailure;
    }

    CompletableFuture<T> send() {
      response = request.get();
      return response;
    }

    void complete(WhenceException timeoutFailure) {
      response.completeExceptionally(timeoutFailure);
      try {
        onResponse.accept(response.join());
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof WhenceException whenceError)) {
          throw e;
        }
        onFailure.accept(whenceError);
      } catch (WhenceException e) {
        onFailure.accept(e);
      }
    }
  }
}
