package io.whence.kafka.protocol.fetch;

import io.whence.kafka.client.ClientFactory;
import io.whence.kafka.client.ScriptedCluster;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ThreadFactory;

/** Runs a {@link ReplicaFetcher} on the clock of a {@link ScriptedCluster}. */
public final class ScriptedFetcher {
  private ScriptedFetcher() {}

  public static ReplicaFetcher start(
      ScriptedCluster cluster, ClientFactory clients, FetchEvents events) {
    // The first thread is the I/O thread. The second is the feed worker, which the clock waits for
    // through the barrier below.
    Iterator<ThreadFactory> threads =
        List.<ThreadFactory>of(cluster.threads(), Thread::new).iterator();
    ReplicaFetcher fetcher =
        ReplicaFetcher.start(
            "test",
            clients,
            FetchLimits.DEFAULT,
            partitions -> 0,
            task -> threads.next().newThread(task),
            events);
    cluster.addBarrier(() -> fetcher.whenDelivered().toCompletableFuture().join());
    return fetcher;
  }
}
