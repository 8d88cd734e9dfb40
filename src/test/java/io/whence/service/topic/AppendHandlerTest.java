package io.whence.service.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.grpc.GrpcCalls;
import io.whence.model.ErrorReason;
import io.whence.model.OffsetRange;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallLimits;
import io.whence.service.call.CallListener;
import io.whence.service.call.CallScope;
import io.whence.service.call.OpenSources;
import io.whence.source.SourceCatalog;
import io.whence.source.WritableLogSource;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResponse;
import io.whence.v1.AppendResult;
import io.whence.v1.RecordData;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Tests that metrics count the result of each entry, because a failed entry does not fail the call.
 */
class AppendHandlerTest {
  private static final WhenceException FULL =
      WhenceException.of(ErrorReason.STORAGE_FULL, "the disk is full", "path", "/d");

  private final Map<String, Integer> countsByResult = new HashMap<>();

  @Test
  void successfulAndFailedAppends_areCountedInMetricsByOutcome() {
    CompletableFuture<OffsetRange> disk = new CompletableFuture<>();
    CompletableFuture<AppendResponse> response =
        append(
            partition ->
                switch (partition.partition()) {
                  case 0 -> CompletableFuture.completedFuture(new OffsetRange(5, 6));
                  case 1 -> throw WhenceException.of(ErrorReason.UNKNOWN_PARTITION, "none");
                  default -> disk;
                });
    assertThat(response).isNotDone();
    assertThat(countsByResult).isEqualTo(Map.of("appended", 1, "unknown_partition", 1));

    disk.completeExceptionally(FULL);

    assertThat(response.join().getResultsList())
        .extracting(AppendResult::hasError)
        .containsExactly(false, true, true, true);
    assertThat(response.join().getResults(3).getError().getReason())
        .isEqualTo(io.whence.v1.ErrorReason.ERROR_REASON_STORAGE_FULL);
    assertThat(countsByResult)
        .isEqualTo(Map.of("appended", 1, "unknown_partition", 1, "storage_full", 2));
  }

  @Test
  void unexpectedExceptionInAnAppend_isCountedAsAnInternalError() {
    append(
            partition -> {
              throw new IllegalStateException("a secret");
            })
        .join();

    assertThat(countsByResult).isEqualTo(Map.of("internal", 4));
  }

  /** Appends a record to each of four partitions. */
  private CompletableFuture<AppendResponse> append(
      Function<TopicPartition, CompletionStage<OffsetRange>> disk) {
    AppendRequest.Builder request = AppendRequest.newBuilder();
    for (int i = 0; i < 4; i++) {
      request.addEntries(
          AppendEntry.newBuilder()
              .setTopic("t")
              .setPartition(i)
              .addRecords(RecordData.newBuilder().setTimestampMs(1)));
    }
    return AppendHandler.append(request.build(), scope(disk)).subscribeAsCompletionStage();
  }

  private CallScope scope(Function<TopicPartition, CompletionStage<OffsetRange>> disk) {
    CallListener counting =
        new CallListener() {
          @Override
          public void onAppends(String result, int count) {
            countsByResult.merge(result, count, Integer::sum);
          }
        };
    CallLimits limits = new CallLimits(100, 100, 100, 1, 1, Duration.ofSeconds(10));
    return GrpcCalls.scope(
        "Append",
        1,
        new OpenSources(new SourceCatalog(List.of(source(disk))), Map.of()),
        limits,
        counting);
  }

  private static WritableLogSource source(
      Function<TopicPartition, CompletionStage<OffsetRange>> disk) {
    return (WritableLogSource)
        Proxy.newProxyInstance(
            AppendHandlerTest.class.getClassLoader(),
            new Class<?>[] {WritableLogSource.class},
            (proxy, method, args) ->
                switch (method.getName()) {
                  case "writer" -> Optional.of(proxy);
                  case "name" -> "only";
                  case "isFollower" -> false;
                  case "isReady" -> true;
                  case "throttleTimeMs" -> 0L;
                  case "append" -> disk.apply((TopicPartition) args[0]);
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }
}
