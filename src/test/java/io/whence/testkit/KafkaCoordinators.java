package io.whence.testkit;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/**
 * Makes a broker create its offsets and transaction state topics. It creates them on first use,
 * which on a busy machine can exceed a commit's timeout.
 */
public final class KafkaCoordinators {
  private static final int LIMIT_SECONDS = 120;

  private KafkaCoordinators() {}

  /**
   * Waits until the group and transaction coordinators respond.
   *
   * @throws IllegalStateException on timeout
   */
  public static void await(Admin admin) {
    try {
      get(admin.listConsumerGroupOffsets("nobody").partitionsToOffsetAndMetadata());
      get(admin.describeTransactions(List.of("nobody")).all());
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof TransactionalIdNotFoundException)) {
        throw new IllegalStateException("coordinators did not respond", e);
      }
    }
  }

  private static <T> T get(KafkaFuture<T> response) throws ExecutionException {
    try {
      return response.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for coordinators", e);
    } catch (TimeoutException e) {
      throw new IllegalStateException("coordinators did not respond in time", e);
    }
  }
}
