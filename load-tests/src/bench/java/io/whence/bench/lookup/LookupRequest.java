package io.whence.bench.lookup;

import io.whence.bench.data.LogPlan;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQuery;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * An {@code at_or_after} lookup over consecutive partitions of a generated topic, whose correct
 * results are known. Thread safety: immutable.
 *
 * @param plan the topic
 * @param partitions the number of partitions, starting at {@code firstPartition}
 * @param timestampMs the target timestamp; every partition has a record at or after it
 */
public record LookupRequest(LogPlan plan, int firstPartition, int partitions, long timestampMs) {
  private static final long SEED = 9;

  /** Generates {@code count} random requests with the same partition count, from a fixed seed. */
  static List<LookupRequest> of(LogPlan plan, int partitions, int count) {
    Random random = new Random(SEED);
    List<LookupRequest> lookups = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int first = random.nextInt(plan.partitions() - partitions + 1);
      lookups.add(
          new LookupRequest(plan, first, partitions, plan.timestampMs(random.nextDouble())));
    }
    return lookups;
  }

  /** Returns the request for Whence. */
  public ResolveTimestampRequest request() {
    TimestampQuery.Builder query =
        TimestampQuery.newBuilder()
            .setTopic(plan.topic())
            .setPosition(
                Position.newBuilder().setAtOrAfter(TimePoint.newBuilder().setEpochMs(timestampMs)));
    for (int i = 0; i < partitions; i++) {
      query.addPartitions(firstPartition + i);
    }
    return ResolveTimestampRequest.newBuilder().addQueries(query).build();
  }

  /** Returns the request for Kafka. */
  Map<TopicPartition, OffsetSpec> kafkaRequest() {
    Map<TopicPartition, OffsetSpec> request = new HashMap<>();
    for (int i = 0; i < partitions; i++) {
      request.put(partition(i), OffsetSpec.forTimestamp(timestampMs));
    }
    return request;
  }

  /** Returns the partition at the given index within this request. */
  public TopicPartition partition(int number) {
    return new TopicPartition(plan.topic(), firstPartition + number);
  }

  /**
   * Throws {@link WrongResultException} unless all offsets are correct.
   *
   * @param offsets the returned offsets, in partition order
   */
  void check(long[] offsets, String systemName) {
    if (offsets.length != partitions) {
      throw new WrongResultException(systemName + ": " + offsets.length + " results for " + this);
    }
    for (int i = 0; i < partitions; i++) {
      long expected = plan.expectedOffset(firstPartition + i, timestampMs).orElseThrow();
      if (offsets[i] != expected) {
        throw new WrongResultException(
            "%s: returned %d instead of %d for %s of %s"
                .formatted(systemName, offsets[i], expected, partition(i), this));
      }
    }
  }
}
