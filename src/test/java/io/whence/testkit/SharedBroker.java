package io.whence.testkit;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TransactionState;

/**
 * Lends brokers with default settings to the tests of one fork, which saves their startup time. A
 * borrowed broker has no other user, no topics except Kafka's own, no groups and no open
 * transactions. A test that stops or reconfigures a broker, or reads its internal topics, must
 * start its own. Thread-safe.
 */
public final class SharedBroker {
  private static final Deque<KafkaBroker> IDLE = new ArrayDeque<>();

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(SharedBroker::destroyIdle));
  }

  private SharedBroker() {}

  private static synchronized void destroyIdle() {
    IDLE.forEach(KafkaBroker::destroy);
  }

  /** Returns a broker, which {@link KafkaBroker#close} hands back. */
  public static synchronized KafkaBroker borrow() {
    KafkaBroker broker = IDLE.isEmpty() ? KafkaBroker.start(Map.of()) : IDLE.pop();
    broker.markShared();
    return broker;
  }

  static synchronized void release(KafkaBroker broker) {
    if (IDLE.contains(broker)) {
      return;
    }
    try (Admin admin = broker.admin()) {
      if (!hasOpenTransaction(admin)) {
        deleteGroupsAndTopics(admin);
        IDLE.push(broker);
      }
    } catch (ExecutionException e) {
      // For example, a killed process stays in its group until its session expires.
      System.out.println("Discarding the shared broker: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      if (!IDLE.contains(broker)) {
        broker.destroy();
      }
    }
  }

  private static boolean hasOpenTransaction(Admin admin)
      throws ExecutionException, InterruptedException {
    return admin.listTransactions().all().get().stream()
        .anyMatch(transaction -> transaction.state() == TransactionState.ONGOING);
  }

  private static void deleteGroupsAndTopics(Admin admin)
      throws ExecutionException, InterruptedException {
    List<String> groups =
        admin.listGroups().all().get().stream().map(GroupListing::groupId).toList();
    admin.deleteConsumerGroups(groups).all().get();
    admin.deleteTopics(admin.listTopics().names().get()).all().get();
    await().atMost(Duration.ofMinutes(1)).until(() -> admin.listTopics().names().get().isEmpty());
  }
}
