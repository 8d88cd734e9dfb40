package io.whence.service.lookup;

import io.smallrye.mutiny.Uni;
import io.whence.model.ErrorReason;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.source.ClusterAnswer;
import io.whence.source.ClusterQuestion;
import io.whence.source.LogSource;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Collects the lookups that local replicas cannot serve, and sends them to the brokers as one
 * batch. Thread safety: one thread at a time.
 */
final class BrokerFallback {
  /** A second round covers replicas that became unavailable during the first. */
  private static final int MAX_ROUNDS = 2;

  private final Set<ClusterQuestion> pending = new LinkedHashSet<>();
  private final Map<ClusterQuestion, ClusterAnswer> results = new HashMap<>();
  private int rounds;

  /** Returns whether ListOffsets can replace a failed local lookup. */
  static boolean applies(Position position, RuntimeException localFailure) {
    return localFailure instanceof WhenceException known
        && (known.reason() == ErrorReason.NOT_FOLLOWED || known.reason() == ErrorReason.NOT_READY)
        && position.isKnownToBrokers();
  }

  /**
   * Returns the broker's result, or queues the lookup and returns null. Throws {@code localFailure}
   * if no round is left.
   */
  @Nullable ClusterAnswer resultOrQueue(ClusterQuestion lookup, RuntimeException localFailure) {
    ClusterAnswer result = results.get(lookup);
    if (result == null) {
      if (rounds == MAX_ROUNDS) {
        throw localFailure;
      }
      pending.add(lookup);
    }
    return result;
  }

  boolean hasPending() {
    return !pending.isEmpty();
  }

  Uni<Void> send(LogSource source, IsolationLevel isolation, BrokerWait wait) {
    rounds++;
    List<ClusterQuestion> batch = List.copyOf(pending);
    pending.clear();
    return source
        .askCluster(batch, isolation, wait)
        .invoke(
            responses -> {
              for (int i = 0; i < batch.size(); i++) {
                results.put(batch.get(i), responses.get(i));
              }
            })
        .replaceWithVoid();
  }
}
