package io.whence.remote;

import java.util.function.BooleanSupplier;

/**
 * Thrown to suspend a lookup that needs a response from a broker or another Whence node. Once
 * {@link #isReady} is true, the lookup is run again from the beginning, and finds the response in
 * its {@link RemoteLog}. This allows searches to be written as sequential code while their requests
 * are batched across partitions.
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
