package io.whence.service.topic;

import io.smallrye.mutiny.Uni;
import io.whence.auth.Resource;
import io.whence.log.StoredRecord;
import io.whence.model.ErrorReason;
import io.whence.model.HeapShare;
import io.whence.model.IsolationLevel;
import io.whence.model.LogBounds;
import io.whence.model.ReadErrors;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import io.whence.service.call.CallScope;
import io.whence.service.request.BadRequests;
import io.whence.service.request.FieldPath;
import io.whence.service.request.Protos;
import io.whence.service.request.QueryChecks;
import io.whence.service.request.TopicIdCheck;
import io.whence.source.LogSource;
import io.whence.source.ReadRange;
import io.whence.v1.ReadRecord;
import io.whence.v1.ReadRequest;
import io.whence.v1.ReadResponse;
import java.util.List;
import java.util.Optional;

/** Handles the Read RPC, which returns records from one partition, starting at an offset. */
public final class ReadHandler {
  private static final int DEFAULT_RECORDS = 10;
  private static final int MAX_RECORDS = 10_000;
  private static final int DEFAULT_BYTES = 1 << 20;
  private static final int MAX_BYTES = 16 << 20;

  private ReadHandler() {}

  public static Uni<ReadResponse> read(ReadRequest request, CallScope scope) {
    int maxRecords = request.hasMaxRecords() ? request.getMaxRecords() : DEFAULT_RECORDS;
    int maxBytes = request.hasMaxBytes() ? request.getMaxBytes() : DEFAULT_BYTES;
    validate(request, maxRecords, maxBytes);
    IsolationLevel isolation =
        Protos.isolation(request.getIsolationLevel(), request.getIsolationLevelValue());
    LogSource source = scope.source(request.getSource());
    TopicPartition partition = new TopicPartition(request.getTopic(), request.getPartition());
    Optional<TopicId> topicId = source.topic(request.getTopic()).topicId();
    RecordMapper mapper = mapper(request, source, scope);
    EventTimes eventTimes =
        new EventTimes(
            request.getEventTime(), List.of(partition.topic()), source, scope, mapper.decoder());
    return ReadYourWrites.awaitCatchUp(
            source, partition.topic(), List.of(partition.partition()), scope.brokerWait())
        .invoke(outcome -> outcome.requireCaughtUp(partition))
        .chain(() -> source.snapshotForRead(partition, scope.brokerWait()))
        .chain(
            log -> {
              LogBounds bounds = log.bounds(isolation);
              long offset = offset(request, partition, bounds);
              ReadRange range =
                  new ReadRange(
                      partition,
                      offset,
                      maxRecords,
                      Math.min(maxBytes, HeapShare.scanBytes()),
                      isolation);
              return TopicIdCheck.read(
                      source,
                      partition.topic(),
                      topicId,
                      () -> source.readWhenAvailable(log, range, scope.brokerWait()))
                  .invoke(records -> audit(source, range, records.size(), scope))
                  .map(records -> response(records, bounds, mapper, eventTimes, range, scope))
                  .onFailure(WhenceException.class)
                  .transform(failure -> ReadErrors.in(partition, failure));
            })
        .map(response -> response.setDecodeSettingsApplied(request.hasDecodeSettings()).build());
  }

  private static RecordMapper mapper(ReadRequest request, LogSource source, CallScope scope) {
    return RecordMapper.of(
        request.getDecode(), request.getKeepRawKeys(), request.getDecodeSettings(), source, scope);
  }

  private static void validate(ReadRequest request, int maxRecords, int maxBytes) {
    if (request.getTopic().isEmpty()) {
      throw BadRequests.missing(FieldPath.of("topic"), "specify a topic name");
    }
    QueryChecks.requirePartition(request.getPartition(), FieldPath.of("partition"));
    QueryChecks.requireOffset(request.getOffset(), FieldPath.of("offset"));
    QueryChecks.requirePositiveAtMost(MAX_RECORDS, maxRecords, FieldPath.of("max_records"));
    QueryChecks.requirePositiveAtMost(MAX_BYTES, maxBytes, FieldPath.of("max_bytes"));
  }

  private static void audit(LogSource source, ReadRange range, int records, CallScope scope) {
    scope
        .access()
        .audit("read", Resource.topic(source.name(), range.partition().topic()))
        .with("partition", range.partition().partition())
        .with("offset", range.offset())
        .with("records", records)
        .write();
  }

  private static long offset(ReadRequest request, TopicPartition partition, LogBounds bounds) {
    if (!request.hasOffset()) {
      return bounds.logStartOffset();
    }
    long offset = request.getOffset();
    if (offset < bounds.logStartOffset() || offset > bounds.endOffset()) {
      throw WhenceException.of(
          ErrorReason.OFFSET_OUT_OF_RANGE,
          "offset: "
              + offset
              + " is not between the log start "
              + bounds.logStartOffset()
              + " and the end "
              + bounds.endOffset()
              + " of "
              + partition
              + "; use an offset in that range",
          "topic",
          partition.topic(),
          "partition",
          partition.partition(),
          "offset",
          offset,
          "log_start_offset",
          bounds.logStartOffset(),
          "end_offset",
          bounds.endOffset());
    }
    return offset;
  }

  private static ReadResponse.Builder response(
      List<StoredRecord> records,
      LogBounds bounds,
      RecordMapper mapper,
      EventTimes eventTimes,
      ReadRange range,
      CallScope scope) {
    String topic = range.partition().topic();
    ReadResponse.Builder response =
        ReadResponse.newBuilder()
            .setBounds(Protos.bounds(bounds))
            .setNextOffset(bounds.endOffset())
            .setDecoded(mapper.decodes())
            .setEventTime(eventTimes.field(topic));
    long bytes = 0;
    for (StoredRecord stored : records) {
      scope.cancellation().check();
      ReadRecord record =
          RecordMapper.message(
              stored,
              mapper.key(topic, stored),
              mapper.value(topic, stored),
              eventTimes.of(topic, stored));
      bytes += record.getSerializedSize();
      if (mapper.decodes() && bytes > range.maxBytes() && response.getRecordsCount() > 0) {
        break;
      }
      response.addRecords(record).setNextOffset(stored.stamp().offset() + 1);
    }
    return response;
  }
}
