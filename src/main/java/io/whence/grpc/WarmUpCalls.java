package io.whence.grpc;

import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.LatestPosition;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import java.util.List;
import java.util.Random;

/**
 * Builds the calls of the startup warm-up. Their size, position and options vary, because the JIT
 * compiler discards code that takes a branch that it has not profiled. Thread-safe.
 */
public final class WarmUpCalls {
  private static final int MAX_TOPICS = 4;

  /** The server rejects much smaller and much larger times, which look like another unit. */
  private static final long MIN_TIME_MS = 1_000_000_000_000L;

  private final String source;
  private final List<Topic> topics;
  private final int maxPartitions;
  private final Random random = new Random(0);

  /**
   * The partitions of a topic to query, and roughly the time range of their records.
   *
   * @param isWhole whether the topic has no other partitions
   */
  public record Topic(
      String name, List<Integer> partitions, boolean isWhole, long oldestMs, long newestMs) {}

  public WarmUpCalls(String source, List<Topic> topics, int maxPartitions) {
    this.source = source;
    this.topics = topics;
    this.maxPartitions = maxPartitions;
  }

  /** Sends one ResolveTimestamp call. */
  public void resolve(WarmUpServer.Client client) {
    var request = ResolveTimestampRequest.newBuilder().setColumnar(oneIn(3));
    int kind = random.nextInt(8);
    for (Topic topic : someTopics()) {
      Position.Builder position =
          switch (kind) {
            case 0 -> Position.newBuilder().setLatest(LatestPosition.getDefaultInstance());
            case 1, 2, 3 -> Position.newBuilder().setAtOrBefore(time(topic));
            default -> Position.newBuilder().setAtOrAfter(time(topic));
          };
      request
          .addQueriesBuilder()
          .setTopic(topic.name)
          .addAllPartitions(partitions(topic))
          .setPosition(position);
    }
    if (oneIn(4)) {
      request.setAcceptStalenessMs(1_000);
    }
    request.setSource(oneIn(3) ? source : "");
    client.call(ResolverServiceGrpc.getResolveTimestampMethod(), request.build());
  }

  /** Sends one ResolveWindow call. */
  public void window(WarmUpServer.Client client) {
    var request = ResolveWindowRequest.newBuilder();
    for (Topic topic : someTopics()) {
      TimePoint.Builder from = time(topic);
      request
          .addQueriesBuilder()
          .setTopic(topic.name)
          .addAllPartitions(partitions(topic))
          .setFrom(from)
          .setTo(TimePoint.newBuilder().setEpochMs(from.getEpochMs() + distanceMs()));
    }
    client.call(ResolverServiceGrpc.getResolveWindowMethod(), request.build());
  }

  /** Commits offsets of invented topics, each of which has {@code partitions} partitions. */
  public void commit(WarmUpServer.Client client, int partitions) {
    var request = CommitOffsetRequest.newBuilder().setGroup("warm-up-" + random.nextInt(8));
    int entries = 1 + random.nextInt(Math.min(maxPartitions, 2 * partitions));
    // Some topics are new, because the first commit to a topic takes another path.
    int firstTopic = oneIn(4) ? random.nextInt(1_000) : 0;
    boolean allowRewind = oneIn(4);
    request.setRequestId(oneIn(2) ? Long.toString(random.nextLong()) : "");
    for (int i = 0; i < entries; i++) {
      request
          .addEntriesBuilder()
          .setTopic("warm-up-" + (firstTopic + i / partitions))
          .setPartition(i % partitions)
          .setNextOffset(partitions + distanceMs())
          .setAllowRewind(allowRewind);
    }
    client.call(GroupOffsetsServiceGrpc.getCommitOffsetMethod(), request.build());
  }

  /** Prefers the first topics, because each further one costs a metadata request. */
  private List<Topic> someTopics() {
    int first = random.nextInt(oneIn(8) ? topics.size() : Math.min(topics.size(), MAX_TOPICS));
    int count = 1 + random.nextInt(Math.min(MAX_TOPICS, maxPartitions));
    return topics.subList(first, Math.min(first + count, topics.size()));
  }

  /** Most queries are small, so that more calls fit into the time. None means the whole topic. */
  private List<Integer> partitions(Topic topic) {
    int limit = Math.max(1, Math.min(maxPartitions / MAX_TOPICS, 1 << random.nextInt(9)));
    int count = topic.partitions.size();
    return topic.isWhole && count <= limit
        ? List.of()
        : topic.partitions.subList(0, Math.min(count, limit));
  }

  /** Returns a time near either end of the log, because they use different index code. */
  private TimePoint.Builder time(Topic topic) {
    long ms = oneIn(2) ? topic.newestMs + 2 - distanceMs() : topic.oldestMs - 2 + distanceMs();
    return TimePoint.newBuilder().setEpochMs(Math.max(MIN_TIME_MS, Math.min(ms, 10 * MIN_TIME_MS)));
  }

  private long distanceMs() {
    return 1L << random.nextInt(17);
  }

  private boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }
}
