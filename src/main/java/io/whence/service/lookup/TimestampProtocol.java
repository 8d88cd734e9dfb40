package io.whence.service.lookup;

import com.google.common.collect.Lists;
import com.google.protobuf.BytesValue;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whence.cluster.Member;
import io.whence.service.peer.HedgedRequests;
import io.whence.service.peer.Peer;
import io.whence.service.peer.PeerMethod;
import io.whence.service.routing.PeerProtos;
import io.whence.source.TopicInfo;
import io.whence.v1.IndexedError;
import io.whence.v1.Outcome;
import io.whence.v1.PartitionError;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.TimestampColumns;
import io.whence.v1.peer.ForwardedTimestamps;
import io.whence.v1.peer.TopicRef;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Forwards part of a timestamp request to another Whence node (a peer). Relative times are
 * converted to absolute timestamps before forwarding. The peer is asked for a columnar response,
 * which has one array per result field.
 */
record TimestampProtocol(ResolveTimestampRequest original)
    implements HedgedRequests.Protocol<
        TimestampProtocol.Partition, List<TimestampProtocol.PeerRowResult>> {
  /**
   * A row is the result of one query for one partition. {@code number} is the row's index in this
   * node's {@link TimestampResults}.
   */
  record Row(QueryRows query, int number) {}

  /**
   * All rows of a partition. They are sent to the same peer, so that their results come from the
   * same log snapshot.
   */
  record Partition(TopicInfo topic, int number, List<Member> replicas, List<Row> rows) {}

  /** The peer's result for one row. Its fields are stored at {@code index} in the column arrays. */
  record PeerRowResult(TimestampColumns columns, int index) {
    boolean isFailed() {
      return columns.getOutcomeValue(index) == Outcome.OUTCOME_FAILED_VALUE;
    }

    PartitionError error() {
      List<Integer> failedIndexes =
          Lists.transform(columns.getErrorsList(), IndexedError::getIndex);
      return columns.getErrors(Collections.binarySearch(failedIndexes, index)).getError();
    }
  }

  @Override
  public List<Member> replicas(Partition partition) {
    return partition.replicas();
  }

  @Override
  public CompletableFuture<List<List<PeerRowResult>>> send(
      Peer peer, List<Partition> partitions, Duration timeout) {
    ResolveTimestampRequest.Builder request =
        original.toBuilder()
            .clearQueries()
            .clearScan()
            .clearSource()
            .setColumnar(true)
            .setAllowUnusualTime(true);
    Set<TopicRef> topics = new HashSet<>();
    IdentityHashMap<QueryRows, Integer> queryIndexes = new IdentityHashMap<>();
    for (Partition partition : partitions) {
      for (Row row : partition.rows()) {
        Integer index = queryIndexes.get(row.query());
        if (index == null) {
          index = queryIndexes.size();
          queryIndexes.put(row.query(), index);
          topics.add(PeerProtos.topic(partition.topic()));
          request
              .addQueriesBuilder()
              .setTopic(partition.topic().name())
              .setPosition(position(row.query()));
        }
        request.getQueriesBuilder(index).addPartitions(partition.number());
      }
    }
    return peer.call(
            PeerMethod.TIMESTAMPS,
            ForwardedTimestamps.newBuilder().addAllTopics(topics).setRequest(request).build(),
            timeout)
        .thenApply(bytes -> splitByPartition(parse(bytes), partitions, queryIndexes));
  }

  private static Position position(QueryRows query) {
    return query.target().timed()
        ? PeerProtos.position(query.target().position())
        : query.query().getPosition();
  }

  private static ResolveTimestampResponse parse(BytesValue bytes) {
    try {
      return ResolveTimestampResponse.parseFrom(bytes.getValue());
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<List<PeerRowResult>> splitByPartition(
      ResolveTimestampResponse response,
      List<Partition> partitions,
      IdentityHashMap<QueryRows, Integer> queryIndexes) {
    int[] nextIndexByQuery = new int[queryIndexes.size()];
    List<List<PeerRowResult>> resultsByPartition = new ArrayList<>(partitions.size());
    for (Partition partition : partitions) {
      List<PeerRowResult> peerResults = new ArrayList<>(partition.rows().size());
      for (Row row : partition.rows()) {
        int query = Objects.requireNonNull(queryIndexes.get(row.query()));
        TimestampColumns columns = response.getResults(query).getColumns();
        peerResults.add(
            new PeerRowResult(
                columns, Objects.checkIndex(nextIndexByQuery[query]++, columns.getOutcomeCount())));
      }
      resultsByPartition.add(peerResults);
    }
    return resultsByPartition;
  }

  @Override
  public boolean isComplete(List<PeerRowResult> peerResults) {
    for (PeerRowResult peerResult : peerResults) {
      if (peerResult.isFailed()) {
        return false;
      }
    }
    return true;
  }
}
