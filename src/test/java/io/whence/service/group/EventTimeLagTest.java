package io.whence.service.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.commit.Commits;
import io.whence.decode.EventTimeSetting;
import io.whence.decode.EventTimeSpec;
import io.whence.grpc.GrpcCalls;
import io.whence.lag.LagMonitors;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.OpenSources;
import io.whence.source.ExcludedTopic;
import io.whence.source.PartitionLogs;
import io.whence.source.SourceCatalog;
import io.whence.testkit.StubLogSource;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupQuery;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which topics GetGroupLag reports as using event time. */
class EventTimeLagTest {
  private static final String SPEC = "header:at";

  /** An event-time source whose filter excludes the topic "excluded". */
  private static final class FilteredSource extends StubLogSource {
    FilteredSource() {
      super("events");
    }

    @Override
    public Optional<EventTimeSetting> eventTime() {
      return Optional.of(new EventTimeSetting(EventTimeSpec.parse(SPEC), Map.of()));
    }

    @Override
    public PartitionLogs logs(String topic) {
      return switch (topic) {
        case "excluded" -> throw ExcludedTopic.error(name(), topic, "not in topics");
        case "deleted" -> throw WhenceException.of(ErrorReason.UNKNOWN_TOPIC, "no such topic");
        default ->
            partitions(
                0,
                partition -> {
                  throw WhenceException.of(ErrorReason.UNKNOWN_PARTITION, "no such partition");
                });
      };
    }
  }

  @Test
  void lagResponse_omitsEventTimeSettingsOfExcludedAndDeletedTopics() {
    FilteredSource source = new FilteredSource();
    KnownGroups groups = new KnownGroups();
    List.of("served", "excluded", "deleted")
        .forEach(topic -> groups.commit("g", topic, 0, Commits.offset(0)));
    var scope =
        GrpcCalls.scope(
            "GetGroupLag",
            0,
            new OpenSources(new SourceCatalog(List.of(source)), Map.of(source.name(), groups)),
            new CallLimits(10, 1, 1, 1, 1, Duration.ofHours(1)),
            CallListener.NOOP);
    var request = GetGroupLagRequest.newBuilder().addQueries(GroupQuery.newBuilder().setGroup("g"));

    var response =
        new LagHandler(new LagMonitors(InstantSource.system()))
            .handle(request.build(), scope)
            .await()
            .indefinitely();

    assertThat(response.getResults(0).getPartitionsCount()).isEqualTo(3);
    assertThat(response.getEventTimesMap()).isEqualTo(Map.of("served", SPEC));
  }
}
