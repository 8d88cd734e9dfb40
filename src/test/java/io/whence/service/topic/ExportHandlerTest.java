package io.whence.service.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.mutiny.helpers.test.AssertSubscriber;
import io.whence.grpc.GrpcCalls;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.resolve.LogResolver;
import io.whence.service.Operations;
import io.whence.service.call.ManualEventLoop;
import io.whence.testkit.ProbedSource;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Exports from an embedded source, while the test controls the stream's flow control and the worker
 * tasks.
 */
class ExportHandlerTest {
  private static final long NOW = 1_700_000_000_000L;
  private static final int RECORDS = 40_000;

  private final ManualEventLoop loop = new ManualEventLoop();
  private final Operations operations = GrpcCalls.operations(new LogResolver());
  private final ExportRecordsRequest.Builder request =
      ExportRecordsRequest.newBuilder()
          .addRanges(ExportRange.newBuilder().setTopic("t").setEndOffset(RECORDS));
  private ProbedSource source;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    source = new ProbedSource(directory, NOW);
    source.createTopic("t", 1);
    for (int i = 0; i < RECORDS; i += 10_000) {
      source.append("t", 0, LongStream.range(NOW + i, NOW + i + 10_000).toArray());
    }
  }

  @AfterEach
  void close() throws IOException {
    source.close();
  }

  @Test
  void timeRangeExport_sendsResponsesOnlyWhenTheClientRequestsThem() {
    request.setFromMs(NOW + 5).setToMs(NOW + RECORDS - 5);
    var stream = start().assertNotTerminated();
    assertThat(stream.getItems()).hasSize(1);

    assertThat(
            finish(stream).assertCompleted().getItems().stream()
                .flatMap(response -> response.getChunksList().stream())
                .flatMap(chunk -> chunk.getRecordsList().stream())
                .map(record -> record.getInfo().getOffset())
                .toList())
        .isEqualTo(LongStream.range(5, RECORDS - 5).boxed().toList());
  }

  @Test
  void unreadRecordsDeletedDuringAnExport_failsWithOffsetOutOfRange() {
    var stream = start();
    source.trim("t", 0, RECORDS - 1);
    assertFails(stream, ErrorReason.OFFSET_OUT_OF_RANGE);
  }

  @Test
  void topicRecreated_runningAndResumedExportsFailWithStaleTopicError() {
    request.getRangesBuilder(0).setTopicId(source.topic("t").id().toString());
    var stream = start();
    source.deleteTopic("t");
    source.createTopic("t", 1);
    assertFails(stream, ErrorReason.STALE_TOPIC);
    assertFails(start(), ErrorReason.STALE_TOPIC);
  }

  @Test
  void rangeBeyondTheLogEndOrDuplicatePartition_isRejected() {
    request.getRangesBuilder(0).setEndOffset(RECORDS + 1);
    assertFails(start(), ErrorReason.OFFSET_OUT_OF_RANGE);
    request.addRanges(request.getRanges(0));
    assertFails(start(), ErrorReason.INVALID_ARGUMENT);
  }

  @Test
  void exportBeyondTheConcurrencyLimit_isRejectedUntilAnotherEnds() {
    var running = Stream.generate(this::start).limit(ExportHandler.MAX_EXPORTS).toList();
    assertFails(start(), ErrorReason.OVERLOADED);
    running.get(0).cancel();
    loop.runAll();
    finish(start()).assertCompleted();
    finish(start()).assertCompleted();
  }

  private AssertSubscriber<ExportRecordsResponse> start() {
    var stream =
        GrpcCalls.dispatcher(loop, source).stream(
                operations.exportRecords, request.build(), GrpcCalls.context())
            .subscribe()
            .withSubscriber(AssertSubscriber.<ExportRecordsResponse>create(1));
    loop.runAll();
    return stream;
  }

  private AssertSubscriber<ExportRecordsResponse> finish(
      AssertSubscriber<ExportRecordsResponse> stream) {
    stream.request(RECORDS);
    loop.runAll();
    return stream;
  }

  private void assertFails(AssertSubscriber<ExportRecordsResponse> stream, ErrorReason reason) {
    assertThat(finish(stream).getFailure())
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }
}
