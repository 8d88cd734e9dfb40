package io.whence.client;

import io.grpc.ManagedChannel;
import io.whence.v1.IsolationLevel;
import io.whence.v1.PartitionError;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampColumns;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/** A connection to Whence. Thread-safe. */
public final class WhenceClient implements AutoCloseable {
  private final ManagedChannel channel;

  /** Takes ownership of a channel, usually from {@link Connection#open()}. */
  public WhenceClient(ManagedChannel channel) {
    this.channel = channel;
  }

  /** Connects to {@code HOST:PORT} without TLS. */
  public static WhenceClient connect(String server) throws IOException {
    return new WhenceClient(new Connection(server, false, null, null, null).open());
  }

  /** Returns the channel, for use with the stubs in {@code io.whence.v1}. */
  public ManagedChannel channel() {
    return channel;
  }

  /** Queries the server's only source, with read uncommitted isolation and a 30-second timeout. */
  public Map<Integer, Long> offsetsForTime(String topic, Instant time) {
    return offsetsForTime(
        "", topic, time, IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED, Duration.ofSeconds(30));
  }

  /**
   * Returns each partition's first offset at or after the time, or its end offset if there is none.
   *
   * @throws LookupException if the topic or a partition fails
   * @throws io.grpc.StatusRuntimeException if the call fails
   */
  public Map<Integer, Long> offsetsForTime(
      String source, String topic, Instant time, IsolationLevel isolation, Duration timeout) {
    var request = ResolveTimestampRequest.newBuilder().setSource(source).setColumnar(true);
    var query = request.setIsolationLevel(isolation).addQueriesBuilder().setTopic(topic);
    query.getPositionBuilder().getAtOrAfterBuilder().setRfc3339(time.toString());
    var result =
        ResolverServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeout)
            .resolveTimestamp(request.build())
            .getResults(0);
    if (result.hasError()) {
      throw new LookupException(topic, result.getError());
    }
    Map<Integer, Long> offsets = new TreeMap<>();
    TimestampColumns columns = result.getColumns();
    for (int i = 0; i < columns.getPartitionCount(); i++) {
      offsets.put(columns.getPartition(i), startOffset(topic, columns, i));
    }
    // Older servers ignore columnar.
    for (TimestampAnswer answer : result.getAnswersList()) {
      offsets.put(answer.getPartition(), startOffset(topic, answer));
    }
    return offsets;
  }

  private static long startOffset(String topic, TimestampColumns columns, int index) {
    return switch (columns.getOutcome(index)) {
      case OUTCOME_FOUND -> columns.getOffset(index);
      case OUTCOME_AFTER_END, OUTCOME_EMPTY -> columns.getEndOffset(index);
      default -> {
        boolean failed = columns.getErrorsCount() > 0 && columns.getErrors(0).getIndex() == index;
        var error = failed ? columns.getErrors(0).getError() : PartitionError.getDefaultInstance();
        throw new LookupException(topic + "-" + columns.getPartition(index), error);
      }
    };
  }

  private static long startOffset(String topic, TimestampAnswer answer) {
    return switch (answer.getOutcome()) {
      case OUTCOME_FOUND -> answer.getOffset();
      case OUTCOME_AFTER_END, OUTCOME_EMPTY -> answer.getBounds().getEndOffset();
      default -> throw new LookupException(topic + "-" + answer.getPartition(), answer.getError());
    };
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
