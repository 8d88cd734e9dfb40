package io.whence.remote;

import java.util.function.BooleanSupplier;

/**
 * Suspends a lookup that needs a broker or peer response. The lookup runs again from its start once
 * {@link #isReady}, and then finds the response in its {@link RemoteLog}. This keeps searches
 * sequential while their requests are batched across partitions.
 */
public final class ResponsePending extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient BooleanSupplier ready;

  public ResponsePending(BooleanSupplier ready) {
    super("a broker read ran outside LogViews.resolveAll", null, false, false);
    this.ready = ready;
  }

  public boolean isReady() {
    return ready.getAsBoolean();
  }
}
