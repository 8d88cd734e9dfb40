package io.whence.commit.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.Retries;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTransactionsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;

/**
 * Waits, without a thread, until the brokers that a write to a group needs respond. Errors other
 * than {@code LEADER_UNAVAILABLE} count as a response, because the write reports them. Thread-safe.
 */
final class WriteReadiness implements AutoCloseable {
  /** Each waits for its coordinators and its leaders, with one permit for each. */
  private static final int MAX_WAITING_GROUPS = 1_000;

  private final KafkaGroupOptions options;
  private final ReconnectingAdmin admin;
  private final GroupFailures failures;
  private final CoordinatorRetries coordinators;
  private final Retries<TopicPartition> leaders;
  private final Optional<TopicPartition> statePartition;

  private final Semaphore permits = new Semaphore(2 * MAX_WAITING_GROUPS);

  private volatile boolean closed;

  /**
   * The dependencies of a write, besides the group's coordinator.
   *
   * @param partitions those whose log bounds the write checks
   * @param callers the wait lasts while any of them is waiting
   */
  record Needs(
      String group,
      boolean transaction,
      Set<TopicPartition> partitions,
      List<Cancellation> callers) {
    /** Throws if every caller has cancelled. */
    void checkCallers() {
      RuntimeException failure = null;
      for (Cancellation caller : callers) {
        try {
          caller.check();
          return;
        } catch (RuntimeException e) {
          failure = e;
        }
      }
      if (failure != null) {
        throw failure;
      }
    }
  }

  WriteReadiness(
      KafkaGroupOptions options,
      ReconnectingAdmin admin,
      GroupFailures failures,
      CoordinatorRetries coordinators,
      Optional<String> stateTopic) {
    this.options = options;
    this.admin = admin;
    this.failures = failures;
    this.coordinators = coordinators;
    leaders = new Retries<>(options.retries());
    statePartition = stateTopic.map(topic -> new TopicPartition(topic, 0));
  }

  /**
   * Completes with the errors of the partitions that stayed unavailable, or fails if a coordinator
   * or the state topic did.
   */
  CompletableFuture<Map<TopicPartition, WhenceException>> await(Needs needs) {
    BrokerWait wait = new BrokerWait(cancellation(needs), options.executor(), permits);
    Optional<TopicPartition> state = statePartition.filter(unused -> needs.transaction());
    Set<TopicPartition> partitions = new HashSet<>(needs.partitions());
    state.ifPresent(partitions::add);
    return Uni.combine()
        .all()
        .unis(
            coordinators.awaitCoordinators(
                needs.group(), wait, deadline -> checkCoordinators(needs, deadline, wait)),
            leaders.run(
                partitions,
                wait.cancellation(),
                wait::backOff,
                (remaining, timeout) -> checkLeaders(remaining, Deadline.in(timeout), wait)))
        .with(
            (responses, unavailable) -> {
              Optional<WhenceException> stateFailure = state.map(unavailable::get);
              if (stateFailure.isPresent()) {
                throw stateFailure.get();
              }
              return unavailable;
            })
        .subscribeAsCompletionStage();
  }

  private Cancellation cancellation(Needs needs) {
    return new Cancellation() {
      @Override
      public void check() {
        if (closed) {
          throw WhenceException.of(ErrorReason.DRAINING, "the source is shutting down");
        }
        needs.checkCallers();
      }

      @Override
      public long remainingNanos() {
        return needs.callers().stream().mapToLong(Cancellation::remainingNanos).max().orElse(0);
      }
    };
  }

  private Uni<List<KafkaFuture<?>>> checkCoordinators(
      Needs needs, Deadline deadline, BrokerWait wait) {
    return AdminCalls.send(wait, deadline, () -> queryCoordinators(needs, deadline), List::stream)
        .invoke(
            responses -> {
              for (KafkaFuture<?> response : responses) {
                var failure = unavailability(response, e -> failures.ofGroup(e, needs.group()));
                if (failure.isPresent()) {
                  throw failure.get();
                }
              }
            });
  }

  private List<KafkaFuture<?>> queryCoordinators(Needs needs, Deadline deadline) {
    Admin client = admin.client();
    var noPartitions = new ListConsumerGroupOffsetsSpec().topicPartitions(List.of());
    List<KafkaFuture<?>> responses = new ArrayList<>();
    responses.add(
        client
            .listConsumerGroupOffsets(
                Map.of(needs.group(), noPartitions), OffsetReads.options(false, deadline))
            .all());
    if (needs.transaction() && !options.transactionPrefix().isEmpty()) {
      responses.add(
          client
              .describeTransactions(
                  List.of(options.transactionPrefix() + needs.group()),
                  new DescribeTransactionsOptions().timeoutMs(deadline.remainingMs()))
              .all());
    }
    return responses;
  }

  private Uni<Map<TopicPartition, WhenceException>> checkLeaders(
      Collection<TopicPartition> partitions, Deadline deadline, BrokerWait wait) {
    Map<TopicPartition, WhenceException> unavailable = new HashMap<>();
    if (partitions.isEmpty()) {
      return Uni.createFrom().item(unavailable);
    }
    List<String> names = partitions.stream().map(TopicPartition::topic).distinct().toList();
    var describeOptions = new DescribeTopicsOptions().timeoutMs(deadline.remainingMs());
    return AdminCalls.send(
            wait,
            deadline,
            () -> admin.client().describeTopics(names, describeOptions).topicNameValues(),
            topics -> topics.values().stream())
        .map(topics -> withLeader(partitions, topics, unavailable))
        .chain(led -> listOffsets(led, deadline, wait, unavailable))
        .replaceWith(unavailable);
  }

  private List<TopicPartition> withLeader(
      Collection<TopicPartition> partitions,
      Map<String, KafkaFuture<TopicDescription>> topics,
      Map<TopicPartition, WhenceException> unavailable) {
    List<TopicPartition> led = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      var response = Objects.requireNonNull(topics.get(partition.topic()));
      if (!response.isDone() || response.isCompletedExceptionally()) {
        unavailability(response, e -> failures.ofTopic(e, partition.topic()))
            .ifPresent(failure -> unavailable.put(partition, failure));
        continue;
      }
      TopicDescription topic = AdminFutures.result(response);
      if (TopicChecks.hasNoLeader(topic, partition.partition())) {
        unavailable.put(partition, failures.noLeader(partition));
      } else if (partition.partition() < topic.partitions().size()) {
        led.add(partition);
      }
    }
    return led;
  }

  /** A crashed leader stays in the metadata until its session expires. */
  private Uni<?> listOffsets(
      List<TopicPartition> partitions,
      Deadline deadline,
      BrokerWait wait,
      Map<TopicPartition, WhenceException> unavailable) {
    if (partitions.isEmpty()) {
      return Uni.createFrom().voidItem();
    }
    Map<org.apache.kafka.common.TopicPartition, OffsetSpec> specs = new HashMap<>();
    partitions.forEach(partition -> specs.put(KafkaTypes.toKafka(partition), OffsetSpec.latest()));
    var listOptions = new ListOffsetsOptions().timeoutMs(deadline.remainingMs());
    return AdminCalls.send(
            wait,
            deadline,
            () -> admin.client().listOffsets(specs, listOptions),
            result -> Stream.of(result.all()))
        .invoke(
            result -> {
              for (TopicPartition partition : partitions) {
                unavailability(
                        result.partitionResult(KafkaTypes.toKafka(partition)),
                        e -> failures.ofPartition(e, partition))
                    .ifPresent(failure -> unavailable.put(partition, failure));
              }
            });
  }

  private static Optional<WhenceException> unavailability(
      KafkaFuture<?> response, Function<KafkaException, WhenceException> convert) {
    try {
      AdminFutures.result(response);
      return Optional.empty();
    } catch (KafkaException e) {
      return Optional.of(convert.apply(e))
          .filter(failure -> failure.reason() == ErrorReason.LEADER_UNAVAILABLE);
    }
  }

  /** Ends the waits at their next step. */
  @Override
  public void close() {
    closed = true;
  }
}
