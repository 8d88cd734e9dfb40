package io.whence.cli.replay;

import io.whence.cli.output.OutputOptions;
import io.whence.v1.ExportRange;
import io.whence.v1.RecordData;
import java.io.IOException;
import java.util.List;

/**
 * Merges the original partitions of an exported file by timestamp, if the replay needs that. The
 * records are then numbered in merged order, so a resumed replay merges the whole file again and
 * skips what it has copied. Not thread-safe.
 */
record MergedFileInput(ReplayInput file, OutputOptions output) implements ReplayInput {
  @Override
  public String fingerprint() throws IOException {
    return file.fingerprint();
  }

  @Override
  public ReplayState plan(ReplayState.Identity identity, Destination destination)
      throws IOException, InterruptedException {
    return file.plan(identity, destination);
  }

  @Override
  public void read(ReplayState state, Sink sink) throws IOException, InterruptedException {
    if (!state.isMerged() || state.remaining().isEmpty()) {
      file.read(state, sink);
      return;
    }
    ExportRange remaining = state.remaining().get(0);
    Sink numbering =
        new Sink() {
          private long number;

          @Override
          public void add(ReplayRecord copy, ExportRange range, long line) throws IOException {
            if (number >= remaining.getStartOffset()) {
              sink.add(copy, remaining, number);
            }
            number++;
          }
        };
    try (TimestampMerge merge =
        new TimestampMerge(
            List.of(), numbering, TimestampMerge.DEFAULT_MEMORY_BYTES, output::warn)) {
      file.read(
          state.withRanges(List.of(remaining.toBuilder().clearStartOffset().build())),
          splitByOrigin(merge));
      merge.finish();
    }
  }

  /** A record without a timestamp, such as one that was added by hand, follows all earlier ones. */
  private static Sink splitByOrigin(TimestampMerge merge) {
    return new Sink() {
      private long maxTimeMs;

      @Override
      public void add(ReplayRecord copy, ExportRange range, long index) throws IOException {
        RecordData data = copy.data();
        long timeMs = data.hasTimestampMs() ? data.getTimestampMs() : maxTimeMs;
        maxTimeMs = Math.max(maxTimeMs, timeMs);
        merge.add(new RecordSpool.Entry(timeMs, copy, originalPartition(copy), index));
      }
    };
  }

  private static ExportRange originalPartition(ReplayRecord copy) {
    RecordData data = copy.data();
    String origin = data.getHeaders(data.getHeadersCount() - 1).getValue().toStringUtf8();
    return ExportRange.newBuilder()
        .setTopic(origin.substring(0, Math.max(0, origin.indexOf(':'))))
        .setPartition(copy.partition())
        .setEndOffset(Long.MAX_VALUE)
        .build();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
