package io.whence.grpc;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.whence.v1.AppendRequest;
import io.whence.v1.CommitOffsetRequest;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.ListNodesRequest;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import io.whence.v1.TimestampQueryResult;
import java.util.List;

/**
 * Loads protobuf descriptors at startup. Loading takes seconds on a busy machine, and would
 * otherwise block the event loop that handles the first call. Immutable.
 */
public final class ProtoWarmUp {
  private ProtoWarmUp() {}

  /** Returns the loaded files. */
  public static List<FileDescriptor> run() {
    ResolveTimestampRequest request =
        ResolveTimestampRequest.newBuilder()
            .addQueries(
                TimestampQuery.newBuilder()
                    .setTopic("warm-up")
                    .addPartitions(0)
                    .setPosition(
                        Position.newBuilder().setAtOrAfter(TimePoint.newBuilder().setEpochMs(0))))
            .build();
    ResolveTimestampResponse response =
        ResolveTimestampResponse.newBuilder()
            .addResults(TimestampQueryResult.newBuilder().addAnswers(TimestampAnswer.newBuilder()))
            .build();
    try {
      ResolveTimestampRequest parsedRequest =
          ResolveTimestampRequest.parseFrom(request.toByteString());
      return List.of(
          parsedRequest.getDescriptorForType().getFile(),
          response.getDescriptorForType().getFile(),
          GetHistogramRequest.getDescriptor().getFile(),
          ListNodesRequest.getDescriptor().getFile(),
          AppendRequest.getDescriptor().getFile(),
          ExportRecordsRequest.getDescriptor().getFile(),
          CommitOffsetRequest.getDescriptor().getFile());

    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot parse the warm-up request", e);
    }
  }
}
