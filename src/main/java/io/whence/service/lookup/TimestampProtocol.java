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
 * Forwards part of a timestamp request to another Whence node (a peer). The forwarded request uses
 * absolute times and requests a columnar response.
 */
record TimestampProtocol(ResolveTimestampRequest original)
    implements HedgedRequests.Protocol<TimestampProtocol.Partition, List<TimestampProtocol.Cell>> {
  /** One query's result for one partition. {@code number} is its index in this node's results. */
  record Row(QueryRows query, int number) {}

  /**
   * All rows of a partition. They are sent to the same peer, so that their results come from the
   * same log snapshot.
   */
  record Partition(TopicInfo topic, int number, List<Member> replicas, List<Row> rows) {}

  /** A row's position in the peer's response. */
  record Cell(TimestampColumns columns, int index) {
    boolean isFailed() {
      return columns.getOutcomeValue(index) == Outcome.OUTCOME_FAILED_VALUE;
    }

    PartitionError error() {
      List<Integer> failed = Lists.transform(columns.getErrorsList(), IndexedError::getIndex);
      return columns.getErrors(Collections.binarySearch(failed, index)).getError();
    }
  }

  @Override
  public List<Member> replicas(Partition partition) {
    return partition.replicas();
  }

  @Override
  public CompletableFuture<List<List<Cell>>> send(
      Peer peer, List<Partition> partitions, Duration timeout) {
    ResolveTimestampRequest.Builder request =
        original.toBuilder()
            .clearQueries()
            .clearScan()
            .clearSource()
            .setColumnar(true)
            .setAllowUnusualTime(true);
    Set<TopicRef> topics = new HashSet<>();
    IdentityHashMap<QueryRows, Integer> indexes = new IdentityHashMap<>();
    for (Partition partition : partitions) {
      for (Row row : partition.rows()) {
        Integer index = indexes.get(row.query());
        if (index == null) {
          index = indexes.size();
          indexes.put(row.query(), index);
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
        .thenApply(bytes -> cells(parse(bytes), partitions, indexes));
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

  private static List<List<Cell>> cells(
      ResolveTimestampResponse response,
      List<Partition> partitions,
      IdentityHashMap<QueryRows, Integer> indexes) {
    int[] next = new int[indexes.size()];
    List<List<Cell>> all = new ArrayList<>(partitions.size());
    for (Partition partition : partitions) {
      List<Cell> cells = new ArrayList<>(partition.rows().size());
      for (Row row : partition.rows()) {
        int query = Objects.requireNonNull(indexes.get(row.query()));
        TimestampColumns columns = response.getResults(query).getColumns();
        cells.add(new Cell(columns, Objects.checkIndex(next[query]++, columns.getOutcomeCount())));
      }
      all.add(cells);
    }
    return all;
  }

  @Override
  public boolean isComplete(List<Cell> cells) {
    for (Cell cell : cells) {
      if (cell.isFailed()) {
        return false;
      }
    }
    return true;
  }
}
