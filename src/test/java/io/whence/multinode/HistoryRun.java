package io.whence.multinode;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.KafkaBroker;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;

/**
 * Verifies compare-and-set commits sent through three nodes, which are killed and restarted one
 * after another.
 */
public final class HistoryRun {
  private static final int GROUPS = 8;
  private static final int CLIENTS = 8;

  private HistoryRun() {}

  public static void run(int commits, int kills, Random random) throws Exception {
    try (KafkaBroker broker = KafkaBroker.start(Map.of());
        Admin admin = broker.admin();
        Nodes nodes = new Nodes(List.of());
        Clients clients = new Clients(random)) {
      nodes.start(3, broker.bootstrapServers());

      CommitHistory history = new CommitHistory(nodes, GROUPS);
      for (int i = 0; i < CLIENTS; i++) {
        clients.repeat(1, history::commit);
      }
      for (int kill = 1; kill <= kills; kill++) {
        awaitSize(clients, history, commits / (kills + 1) * kill);
        Node node = nodes.get(kill);
        node.process().kill();
        node.beginFault();
        System.out.printf("killed %s after %d commits%n", node, history.size());
        awaitSize(clients, history, history.size() + 10 * CLIENTS);
        node.restart();
        nodes.awaitServing();
        node.endFault();
      }
      awaitSize(clients, history, commits);
      clients.finish();
      history.verify(admin);
      assertThat(history.conflicts()).as("conflicts").isPositive();
      assertThat(history.retries()).as("retries").isPositive();
    }
  }

  private static void awaitSize(Clients clients, CommitHistory history, int size) {
    while (history.size() < size) {
      int before = history.size();
      clients.await("commits make progress", () -> history.size() > before);
    }
  }
}
