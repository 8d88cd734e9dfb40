package io.whence.reset;

import io.smallrye.mutiny.Uni;
import io.whence.commit.SharedState;
import io.whence.source.BrokerWait;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Stores offset reset plans in the shared state of a Whence cluster and looks them up there, so
 * that a plan created on one node can be applied on another. A standalone server has no shared
 * state and uses only its local plans. Each RPC creates its own instance. Immutable.
 *
 * @param brokerWait lets the RPC wait for broker responses without blocking a thread
 */
public record SharedPlans(ResetPlans local, Optional<SharedState> state, BrokerWait brokerWait) {
  private static final Logger LOG = Logger.getLogger("io.whence");
  private static final String ENTRY_TYPE = "plan";

  public Uni<Void> publish(ResetPlan plan) {
    return put(new StoredPlan(plan, Optional.empty()), plan.expiresAtMs());
  }

  /**
   * Finds a plan and makes it available to the local {@link ResetApplier}, or fails with {@code
   * UNKNOWN_PLAN}.
   */
  public Uni<StoredPlan> find(String id) {
    if (state.isEmpty()) {
      return Uni.createFrom().item(findLocal(id));
    }
    return state
        .get()
        .get(ENTRY_TYPE, id, brokerWait)
        .map(bytes -> bytes.map(StoredPlan::parse).orElseGet(() -> findLocal(id)))
        .invoke(stored -> local.storeIfAbsent(stored.plan()));
  }

  private StoredPlan findLocal(String id) {
    return new StoredPlan(local.find(id), Optional.empty());
  }

  /**
   * Publishes the result of a reset to the other nodes, and restarts the plan's time to live.
   * Failures are ignored, because the reset is already committed and its request ID prevents it
   * from being applied twice.
   */
  public Uni<Void> publishResult(ResetPlan plan, List<AppliedReset> applied) {
    return put(new StoredPlan(plan, Optional.of(applied)), local.nextExpiryMs())
        .onFailure()
        .invoke(e -> LOG.debug("cannot share the result of a reset", e))
        .onFailure()
        .recoverWithNull();
  }

  private Uni<Void> put(StoredPlan stored, long expiresAtMs) {
    return state
        .map(
            shared ->
                shared.put(
                    ENTRY_TYPE, stored.plan().id(), stored.toBytes(), expiresAtMs, brokerWait))
        .orElse(Uni.createFrom().voidItem());
  }
}
