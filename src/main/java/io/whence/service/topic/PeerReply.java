package io.whence.service.topic;

import com.google.protobuf.Message;
import io.smallrye.mutiny.Uni;
import io.whence.cluster.Member;
import io.whence.model.FailureText;
import io.whence.model.Failures;
import io.whence.service.call.CallScope;
import io.whence.service.peer.PeerMethod;
import io.whence.source.LogSource;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The result of a call to another Whence node. If the call failed, {@code response} is the default
 * instance and {@code problem} gives the reason.
 */
record PeerReply<R extends Message>(R response, String problem) {
  /**
   * Sends the requests concurrently, with half of the call's remaining time as their timeout. The
   * other half is reserved for local work.
   */
  static <Q extends Message, R extends Message> Uni<Map<Member, PeerReply<R>>> gather(
      CallScope scope, LogSource source, PeerMethod<Q, R> method, Map<Member, Q> requests) {
    Duration timeout = Duration.ofNanos(Math.max(1, scope.cancellation().remainingNanos() / 2));
    Supplier<Map<Member, CompletableFuture<PeerReply<R>>>> send =
        () -> {
          Map<Member, CompletableFuture<PeerReply<R>>> pending = new HashMap<>();
          requests.forEach(
              (member, request) ->
                  pending.put(
                      member,
                      scope
                          .peers()
                          .peer(source, member)
                          .call(method, request, timeout)
                          .handle(
                              (response, failure) ->
                                  failure == null
                                      ? new PeerReply<>(response, "")
                                      : new PeerReply<>(
                                          method.response(), describeFailure(failure)))));
          return pending;
        };
    PeerReply<R> timedOut = new PeerReply<>(method.response(), "the node did not respond in time");
    return scope
        .brokerWait()
        .await(timeout, send, Map::values)
        .map(
            pending ->
                pending.entrySet().stream()
                    .collect(
                        Collectors.toMap(
                            Map.Entry::getKey, entry -> entry.getValue().getNow(timedOut))));
  }

  private static String describeFailure(Throwable failure) {
    return FailureText.of(Failures.unwrap(failure));
  }
}
