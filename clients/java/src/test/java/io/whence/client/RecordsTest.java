package io.whence.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.ExportServiceGrpc;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolveWindowResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class RecordsTest {
  @Test
  void resumedCall_carriesTheLeaderEpoch() throws IOException {
    InterruptedExport export = new InterruptedExport();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(ExportServiceGrpc.bindService(export))
            .build()
            .start();
    try (WhenceClient whence = WhenceClient.connect("127.0.0.1:" + server.getPort());
        Records records = whence.records(window(), Filter.ALL)) {
      assertFalse(records.iterator().hasNext());
    } finally {
      server.shutdownNow();
    }

    assertEquals(2, export.ranges.size());
    assertFalse(export.ranges.get(0).hasLastLeaderEpoch());
    assertEquals(4, export.ranges.get(1).getStartOffset());
    assertEquals(7, export.ranges.get(1).getLastLeaderEpoch());
  }

  private static Window window() {
    var response = ResolveWindowResponse.newBuilder();
    var result = response.addResultsBuilder().setTopic("orders");
    result.addAnswersBuilder().getRangeBuilder().setEndOffset(10);
    return new Window(
        response.build(), Map.of("orders", ""), ResolveWindowRequest.getDefaultInstance());
  }

  /** Fails after the first chunk, and ends the second call at once. */
  private static final class InterruptedExport implements ExportServiceGrpc.AsyncService {
    final List<ExportRange> ranges = new CopyOnWriteArrayList<>();

    @Override
    public void exportRecords(
        ExportRecordsRequest request, StreamObserver<ExportRecordsResponse> observer) {
      ranges.add(request.getRanges(0));
      if (ranges.size() > 1) {
        observer.onCompleted();
        return;
      }
      var response = ExportRecordsResponse.newBuilder();
      response.addChunksBuilder().setNextOffset(4).setLastLeaderEpoch(7);
      observer.onNext(response.build());
      observer.onError(Status.UNAVAILABLE.asRuntimeException());
    }
  }
}
