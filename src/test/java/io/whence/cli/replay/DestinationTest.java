package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import io.grpc.okhttp.OkHttpChannelBuilder;
import io.whence.cli.FakeServer;
import io.whence.cli.options.Client;
import io.whence.cli.options.TestClients;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.ExportChunk;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.PartitionDescription;
import io.whence.v1.ReadRecord;
import io.whence.v1.TopicSummary;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DestinationTest {
  @Test
  void overloadedServer_sampleRepeatsTheExport() throws IOException {
    try (FakeServer server = FakeServer.start()) {
      server
          .answer(topicWithRecordAt(0))
          .fail(FakeServer.failure(Code.RESOURCE_EXHAUSTED, "OVERLOADED", "busy", Map.of()));

      assertThat(startOffsetsOfCompleteSample(server)).containsExactly(0L, 0L);
    }
  }

  @Test
  void recordsDeletedBeforeTheSample_sampleUsesTheNewBounds() throws IOException {
    try (FakeServer server = FakeServer.start()) {
      server
          .answer(topicWithRecordAt(0))
          .fail(FakeServer.failure(Code.OUT_OF_RANGE, "OFFSET_OUT_OF_RANGE", "deleted", Map.of()))
          .answer(topicWithRecordAt(7));

      assertThat(startOffsetsOfCompleteSample(server)).containsExactly(0L, 7L);
    }
  }

  private static DescribeTopicResponse topicWithRecordAt(long offset) {
    return DescribeTopicResponse.newBuilder()
        .setTopic(TopicSummary.newBuilder().setTopic("orders").setPartitionCount(1))
        .putConfig("cleanup.policy", "delete")
        .addPartitions(
            PartitionDescription.newBuilder()
                .setLogStartOffset(offset)
                .setHighWatermark(offset + 1))
        .build();
  }

  private static List<Long> startOffsetsOfCompleteSample(FakeServer server) {
    ByteString key = ByteString.copyFromUtf8("key");
    server.answer(
        ExportRecordsResponse.newBuilder()
            .addChunks(ExportChunk.newBuilder().addRecords(ReadRecord.newBuilder().setKey(key)))
            .build());
    Client client =
        TestClients.on(
            OkHttpChannelBuilder.forTarget(server.address()).usePlaintext().build(),
            Duration.ofMinutes(1));
    try (Destination destination =
        Destination.open(client, "", new DestinationOptions(), new OutputOptions())) {
      assertThat(destination.sample().problem()).isEmpty();
      assertThat(destination.sample().partitionsOf(key)).containsExactly(0);
    }
    return server.requests(ExportRecordsRequest.class).stream()
        .map(request -> request.getRanges(0).getStartOffset())
        .toList();
  }
}
