package io.whence.source.archive;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.Outcome;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.resolve.LogResolver;
import io.whence.testkit.BrokerOnCopiedLogs;
import io.whence.testkit.Fixture;
import io.whence.testkit.Fixture.Partition;
import io.whence.testkit.Fixture.Query;
import io.whence.testkit.Fixture.Stamp;
import io.whence.testkit.Fixtures;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.Tags;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts a real broker on a copy of an archive and checks that it returns the same offsets as
 * Whence, except where Kafka's lookup is known to differ.
 */
@Tag(Tags.ENDURANCE)
class ArchiveBrokerIT {
  private static final Stamp NO_MATCH = new Stamp(-1, -1, -1);

  @TempDir private Path archive;

  /** A pending ListOffsets request. */
  private record Request(
      Partition partition,
      Position position,
      io.whence.model.IsolationLevel isolation,
      boolean differs,
      KafkaFuture<ListOffsetsResultInfo> result) {}

  @ParameterizedTest
  @ValueSource(strings = {"transactions", "disordered", "kill9-intact"})
  void listOffsetsOnRealBroker_matchesArchiveLookupsExceptKnownDifferences(String name)
      throws Exception {
    Fixtures.unpack(name, archive);
    ArchiveSource source = Archives.load(archive);

    int same = 0;
    int different = 0;
    try (KafkaBroker broker = BrokerOnCopiedLogs.start(archive, Map.of());
        Admin admin = broker.admin()) {
      for (Request request : send(admin, Fixtures.load(name))) {
        LogSnapshot log = source.snapshot(request.partition().topicPartition());
        Stamp brokerResult = brokerResult(request);
        Stamp whenceResult = whenceResult(log, request);
        if (request.differs()) {
          assertThat(brokerResult).as("%s", request).isNotEqualTo(whenceResult);
          different++;
        } else {
          assertThat(brokerResult).as("%s", request).isEqualTo(whenceResult);
          same++;
        }
      }
    }

    assertThat(same).isGreaterThan(250);
    assertThat(different > 0).isEqualTo(name.equals("transactions"));
  }

  private static List<Request> send(Admin admin, Fixture fixture) {
    List<Request> requests = new ArrayList<>();
    for (Partition partition : fixture.partitions()) {
      if (partition.topicPartition().topic().startsWith("__")) {
        continue; // The broker has its own internal topics.
      }
      for (var isolation : io.whence.model.IsolationLevel.values()) {
        requests.add(send(admin, partition, new Position.Earliest(), isolation, false));
        requests.add(send(admin, partition, new Position.Latest(), isolation, false));
        for (Query query : partition.queries()) {
          // ListOffsets reserves negative timestamps for symbolic positions.
          if (query.timestampMs() >= 0) {
            Position position = new Position.AtOrAfter(query.timestampMs());
            boolean differs = query.kafkaDiffers().containsKey(isolation);
            requests.add(send(admin, partition, position, isolation, differs));
          }
        }
      }
    }
    return requests;
  }

  private static Request send(
      Admin admin,
      Partition partition,
      Position position,
      io.whence.model.IsolationLevel isolation,
      boolean differs) {
    TopicPartition topicPartition =
        new TopicPartition(
            partition.topicPartition().topic(), partition.topicPartition().partition());
    OffsetSpec spec = OffsetSpec.latest();
    if (position instanceof Position.Earliest) {
      spec = OffsetSpec.earliest();
    } else if (position instanceof Position.AtOrAfter p) {
      spec = OffsetSpec.forTimestamp(p.targetTimestampMs());
    }
    ListOffsetsOptions options = new ListOffsetsOptions(IsolationLevel.valueOf(isolation.name()));
    KafkaFuture<ListOffsetsResultInfo> result =
        admin.listOffsets(Map.of(topicPartition, spec), options).partitionResult(topicPartition);
    return new Request(partition, position, isolation, differs, result);
  }

  private static Stamp brokerResult(Request request) throws Exception {
    ListOffsetsResultInfo info = request.result().get(60, SECONDS);
    // For symbolic positions, the broker returns its current leader epoch.
    return request.position() instanceof Position.AtOrAfter
        ? new Stamp(info.offset(), info.timestamp(), info.leaderEpoch().orElse(-1))
        : new Stamp(info.offset(), -1, -1);
  }

  private static Stamp whenceResult(LogSnapshot log, Request request) {
    Resolution result =
        new LogResolver().resolve(log, request.position(), request.isolation(), Cancellation.NONE);
    if (result.outcome() != Outcome.FOUND) {
      return NO_MATCH;
    }
    if (!(request.position() instanceof Position.AtOrAfter) || result.record() == null) {
      return new Stamp(result.offset(), -1, -1);
    }
    return new Stamp(
        result.offset(), result.record().timestampMs(), result.record().partitionLeaderEpoch());
  }
}
