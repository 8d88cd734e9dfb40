package io.whence.cli.export;

import io.grpc.Status;
import io.whence.cli.options.Client;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.ExportChunk;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordInfo;
import java.io.Flushable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Reads offset ranges with the ExportRecords RPC. A call can be interrupted when its deadline
 * expires, when the connection reaches its maximum age, or when the server restarts. The reader
 * then starts a new call at the first unread offset of each range. It passes the leader epoch of
 * that position, so the call fails if Kafka has replaced records that were already read. Not
 * thread-safe.
 */
public final class ExportReader {
  private static final Set<Status.Code> RESUMABLE =
      EnumSet.of(
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.UNAVAILABLE,
          Status.Code.CANCELLED,
          Status.Code.RESOURCE_EXHAUSTED);
  private static final long BACKOFF_MS = 500;

  private final Client client;
  private final RecordSink sink;
  private final Flushable output;
  private final ExportProgress progress;
  private final long limit;
  private final List<ExportRange> unreadRanges = new ArrayList<>();

  /** The end of the last completed range of each partition, as an empty range with its epoch. */
  private final Map<ExportRange, ExportRange> positions = new HashMap<>();

  private final ExportTally tally = new ExportTally();
  private long records;
  private long responses;
  private long lastResponseNanos;
  private double totalOffsets;
  private double offsetsRead;

  public ExportReader(
      Client client, RecordSink sink, Flushable output, ExportProgress progress, long limit) {
    this.client = client;
    this.sink = sink;
    this.output = output;
    this.progress = progress;
    this.limit = limit;
  }

  public long records() {
    return records;
  }

  ExportTally tally() {
    return tally;
  }

  /** Warns about records to which a filter could not be applied, or that had no event time. */
  public void reportOmissions(ExportRecordsRequest baseRequest, OutputOptions warnings) {
    tally.reportOmissions(baseRequest, warnings);
  }

  public boolean reachedLimit() {
    return records >= limit;
  }

  /** Passes each matching record of the ranges to the sink exactly once, up to the limit. */
  public void read(ExportRecordsRequest baseRequest, List<ExportRange> ranges)
      throws IOException, InterruptedException {
    ranges.stream().map(this::continued).forEach(unreadRanges::add);
    totalOffsets =
        ranges.stream()
            .mapToDouble(range -> (double) (range.getEndOffset() - range.getStartOffset()))
            .sum();
    offsetsRead = 0;
    try {
      while (!unreadRanges.isEmpty() && !reachedLimit()) {
        call(baseRequest.toBuilder().addAllRanges(unreadRanges).setLimit(limit - records).build());
        unreadRanges.removeIf(range -> range.getStartOffset() == range.getEndOffset());
      }
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    } finally {
      progress.erase();
    }
  }

  /** Adds the epoch to a range that starts where an earlier range of its partition ended. */
  private ExportRange continued(ExportRange range) {
    ExportRange reached = positions.get(ExportPlan.partitionKey(range));
    return reached != null && reached.getStartOffset() == range.getStartOffset()
        ? reached.toBuilder().setEndOffset(range.getEndOffset()).build()
        : range;
  }

  private void call(ExportRecordsRequest request) throws IOException, InterruptedException {
    long responsesBefore = responses;
    try {
      client.export(request, response -> receive(request, response));
      if (responses == responsesBefore) {
        throw new IOException("the server ended the stream early; retry the export");
      }
    } catch (CallFailedException e) {
      boolean stalled =
          responses == 0 || System.nanoTime() - lastResponseNanos >= client.timeout().toNanos();
      if (stalled || !RESUMABLE.contains(e.failure().getStatus().getCode())) {
        throw e;
      }
      if (responses == responsesBefore) {
        Thread.sleep(BACKOFF_MS);
      }
    }
  }

  /** Throws if the server is too old for a field of the request, and has ignored it. */
  private static void requireApplied(ExportRecordsRequest request, ExportRecordsResponse response) {
    if (request.hasDecodeSettings() && !response.getDecodeSettingsApplied()) {
      throw DecodeOptions.unsupportedByServer(request.getDecodeSettings());
    }
    if (request.getDecode() && !response.getDecoded()) {
      throw DecodeOptions.unsupportedByServer("--decode");
    }
    if (request.getHeadersCount() > 0 && !response.getHeadersFiltered()) {
      throw DecodeOptions.unsupportedByServer("--header");
    }
    if (!request.getEventTime().isEmpty() && !response.getEventTimeApplied()) {
      throw DecodeOptions.unsupportedByServer("--event-time");
    }
    if (request.getWhereCount() > 0 && !response.hasCounts()) {
      throw DecodeOptions.unsupportedByServer("--where");
    }
  }

  private void receive(ExportRecordsRequest request, ExportRecordsResponse response) {
    requireApplied(request, response);
    tally.add(request, response);
    try {
      for (ExportChunk chunk : response.getChunksList()) {
        deliver(chunk);
      }
      output.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    responses++;
    lastResponseNanos = System.nanoTime();
    if (response.getThrottledMs() > 0) {
      progress.reportThrottling(response.getThrottledMs());
    }
    progress.show(records, offsetsRead / totalOffsets);
  }

  private void deliver(ExportChunk chunk) throws IOException {
    ExportRange range = unreadRanges.get(chunk.getRangeIndex());
    for (ReadRecord record : chunk.getRecordsList()) {
      RecordInfo info = record.getInfo();
      range =
          withEpoch(
              range, chunk.hasLastLeaderEpoch() && info.hasLeaderEpoch(), info.getLeaderEpoch());
      sink.accept(range, record);
    }
    range = withEpoch(range, chunk.hasLastLeaderEpoch(), chunk.getLastLeaderEpoch());
    sink.advance(range, chunk.getNextOffset());
    records += chunk.getRecordsCount();
    offsetsRead += (double) (chunk.getNextOffset() - range.getStartOffset());
    ExportRange rest = range.toBuilder().setStartOffset(chunk.getNextOffset()).build();
    unreadRanges.set(chunk.getRangeIndex(), rest);
    if (rest.getStartOffset() == rest.getEndOffset()) {
      positions.put(ExportPlan.partitionKey(rest), rest);
    }
  }

  private static ExportRange withEpoch(ExportRange range, boolean known, int epoch) {
    if (!known) {
      return range.hasLastLeaderEpoch() ? range.toBuilder().clearLastLeaderEpoch().build() : range;
    }
    return range.hasLastLeaderEpoch() && range.getLastLeaderEpoch() == epoch
        ? range
        : range.toBuilder().setLastLeaderEpoch(epoch).build();
  }
}
