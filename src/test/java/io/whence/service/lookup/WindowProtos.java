package io.whence.service.lookup;

import io.whence.model.OffsetRange;
import io.whence.model.RecordStamp;
import io.whence.model.WindowResolution;
import io.whence.remote.Bounded;
import io.whence.service.request.Protos;
import io.whence.service.request.ScanProtos;
import io.whence.v1.WindowAnswer;

/** Builds window results with the generated classes, as a reference for the encoder. */
final class WindowProtos {
  private WindowProtos() {}

  static WindowAnswer answer(int partition, Bounded<WindowResolution> result, long stalenessMs) {
    WindowResolution resolution = result.value();
    WindowAnswer.Builder answer =
        WindowAnswer.newBuilder()
            .setPartition(partition)
            .setOutcome(Protos.outcome(resolution.outcome()))
            .setRecordCount(resolution.recordCount())
            .setOutsideCount(resolution.outsideCount())
            .setBounds(Protos.bounds(resolution.bounds()))
            .setStartCut(resolution.affectedByDeletion())
            .setOrigin(Protos.origin(resolution.origin()))
            .setStalenessMs(stalenessMs);
    OffsetRange range = resolution.range();
    if (range != null) {
      answer.setRange(Protos.range(range));
    }
    RecordStamp first = resolution.firstRecord();
    if (first != null) {
      answer.setFirstRecord(Protos.record(first));
    }
    RecordStamp last = resolution.lastRecord();
    if (last != null) {
      answer.setLastRecord(Protos.record(last));
    }
    ScanProtos.bounded(result).ifPresent(answer::setBounded);
    return answer.build();
  }
}
