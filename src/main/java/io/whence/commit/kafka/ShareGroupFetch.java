package io.whence.commit.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.commit.FetchedShareGroups;
import io.whence.commit.ShareOffset;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.model.TopicPartition;
import io.whence.source.BrokerWait;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;

/** Reads the start offsets and lag of share groups with DescribeShareGroupOffsets. Immutable. */
record ShareGroupFetch(ReconnectingAdmin admin, GroupFailures failures) {
  private static final Comparator<TopicPartition> ORDER =
      Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

  Uni<FetchedShareGroups> run(Collection<String> groups, Deadline deadline, BrokerWait wait) {
    Map<String, ListShareGroupOffsetsSpec> specs = new HashMap<>();
    groups.forEach(group -> specs.put(group, new ListShareGroupOffsetsSpec()));
    var options = new ListShareGroupOffsetsOptions().timeoutMs(deadline.remainingMs());
    return AdminCalls.send(
            wait,
            deadline,
            () -> admin.client().listShareGroupOffsets(specs, options),
            responses -> groups.stream().map(responses::partitionsToOffsetInfo))
        .map(responses -> group -> read(responses, group));
  }

  private List<ShareOffset> read(ListShareGroupOffsetsResult responses, String group) {
    List<ShareOffset> offsets = new ArrayList<>();
    try {
      AdminFutures.result(responses.partitionsToOffsetInfo(group))
          .forEach(
              (partition, info) -> {
                // A partition that no member has fetched yet maps to null.
                if (info != null) {
                  OptionalLong lag = info.lag().map(OptionalLong::of).orElse(OptionalLong.empty());
                  offsets.add(
                      new ShareOffset(KafkaTypes.partition(partition), info.startOffset(), lag));
                }
              });
    } catch (RuntimeException e) {
      throw failures.ofGroup(e, group);
    }
    offsets.sort(Comparator.comparing(ShareOffset::partition, ORDER));
    return offsets;
  }
}
