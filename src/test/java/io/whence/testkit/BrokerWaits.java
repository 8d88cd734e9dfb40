package io.whence.testkit;

import io.whence.model.Cancellation;
import io.whence.source.BrokerWait;
import java.util.concurrent.Semaphore;

/** Creates {@link BrokerWait} instances for tests. */
public final class BrokerWaits {
  private BrokerWaits() {}

  /** Returns a wait that resumes the call on the thread that completes the broker's response. */
  public static BrokerWait inline(Cancellation cancellation) {
    return new BrokerWait(cancellation, Runnable::run, new Semaphore(256));
  }
}
