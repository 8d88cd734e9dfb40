package io.whence.bench.commit;

import io.grpc.Channel;
import io.whence.bench.Caller;
import io.whence.model.TopicPartition;
import io.whence.v1.CommitEntry;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.CommitOutcome;
import io.whence.v1.CommitResult;
import io.whence.v1.FetchOffsetRequest;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.GroupOffsetsServiceGrpc.GroupOffsetsServiceBlockingStub;
import io.whence.v1.GroupQuery;
import io.whence.v1.OffsetResult;
import io.whence.v1.TopicPartitions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Commits increasing offsets for the same groups and partitions. Thread safety: single-writer. */
final class CommitCaller implements Caller {
  private final GroupOffsetsServiceBlockingStub stub;
  private final Map<String, List<TopicPartition>> groups;
  private final long endOffset;
  private final boolean allowRewind;
  private CommitOffsetRequest request = CommitOffsetRequest.getDefaultInstance();
  private CommitOffsetResponse response = CommitOffsetResponse.getDefaultInstance();
  private long offset;
  private boolean repeated;

  /** At {@code endOffset}, the caller repeats that offset, which costs the same write. */
  CommitCaller(
      Channel channel, Map<String, List<TopicPartition>> groups, long endOffset, boolean guarded) {
    stub = GroupOffsetsServiceGrpc.newBlockingStub(channel);
    this.groups = groups;
    this.endOffset = endOffset;
    allowRewind = !guarded;
  }

  @Override
  public void prepare() {
    repeated = offset == endOffset;
    offset += repeated ? 0 : 1;
    CommitOffsetRequest.Builder next = CommitOffsetRequest.newBuilder();
    for (var group : groups.entrySet()) {
      for (TopicPartition partition : group.getValue()) {
        next.addEntries(
            CommitEntry.newBuilder()
                .setGroup(group.getKey())
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setNextOffset(offset)
                .setAllowRewind(allowRewind));
      }
    }
    request = next.build();
  }

  @Override
  public void call() {
    response = stub().commitOffset(request);
  }

  private GroupOffsetsServiceBlockingStub stub() {
    return stub.withDeadlineAfter(30, TimeUnit.SECONDS);
  }

  @Override
  public void check() {
    // A warning indicates a fallback to commits without a transaction.
    require(response.getWarningsCount() == 0, response);
    require(response.getResultsCount() == request.getEntriesCount(), response);
    for (CommitResult result : response.getResultsList()) {
      require(
          result.getOutcome()
              == (repeated
                  ? CommitOutcome.COMMIT_OUTCOME_UNCHANGED
                  : CommitOutcome.COMMIT_OUTCOME_COMMITTED),
          result);
    }
  }

  /** Fetches the committed offsets and compares them with the last commit. */
  void verify() {
    groups.forEach(this::verify);
  }

  private void verify(String group, List<TopicPartition> partitions) {
    GroupQuery.Builder query = GroupQuery.newBuilder().setGroup(group);
    byTopic(partitions).values().forEach(query::addTopics);
    List<OffsetResult> actual =
        stub()
            .fetchOffset(FetchOffsetRequest.newBuilder().addQueries(query).build())
            .getResults(0)
            .getOffsetsList();
    require(actual.size() == partitions.size(), actual);
    for (int i = 0; i < actual.size(); i++) {
      OffsetResult result = actual.get(i);
      TopicPartition partition = new TopicPartition(result.getTopic(), result.getPartition());
      require(partition.equals(partitions.get(i)), result);
      require(result.hasCommitted() && result.getCommitted().getNextOffset() == offset, result);
    }
  }

  private static Map<String, TopicPartitions.Builder> byTopic(List<TopicPartition> partitions) {
    Map<String, TopicPartitions.Builder> topics = new LinkedHashMap<>();
    for (TopicPartition partition : partitions) {
      topics
          .computeIfAbsent(partition.topic(), t -> TopicPartitions.newBuilder().setTopic(t))
          .addPartitions(partition.partition());
    }
    return topics;
  }

  private void require(boolean condition, Object actual) {
    if (!condition) {
      throw new IllegalStateException(
          "groups " + groups.keySet() + ", offset " + offset + " was sent; response: " + actual);
    }
  }
}
