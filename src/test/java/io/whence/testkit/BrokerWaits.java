package io.whence.testkit;

import io.whence.model.Cancellation;
import io.whence.source.BrokerWait;
import java.util.concurrent.Semaphore;

/** Broker waits for tests. */
public final class BrokerWaits {
  private BrokerWaits() {}

  /** Resumes on the thread that completes a response. */
  public static BrokerWait inline(Cancellation cancellation) {
    return new BrokerWait(cancellation, Runnable::run, new Semaphore(256));
  }
}
