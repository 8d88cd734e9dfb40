package io.whence.reset;

import io.whence.commit.format.BytesReader;
import io.whence.commit.format.BytesWriter;
import io.whence.commit.format.CommitCodec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * An offset reset plan in the form in which the nodes of a Whence cluster share it. The serialized
 * form omits the fields that are only shown to the user and are not needed to apply the plan: the
 * log bounds, the effects of the reset and the warnings. See docs/storage-formats.md for the
 * layout.
 *
 * @param applied the result, once the plan has been applied
 */
public record StoredPlan(ResetPlan plan, Optional<List<AppliedReset>> applied) {
  byte[] toBytes() {
    return new BytesWriter(1024)
        .writeCompactString(plan.id())
        .writeCompactString(plan.source())
        .writeCompactString(plan.group())
        .writeLong(plan.expiresAtMs())
        .writeList(plan.partitions(), StoredPlan::writePlanned)
        .writeNullable(
            applied.orElse(null), (list, out) -> out.writeList(list, StoredPlan::writeApplied))
        .writeList(List.copyOf(plan.wholeTopics()), (topic, out) -> out.writeCompactString(topic))
        .toBytes();
  }

  static StoredPlan parse(byte[] bytes) {
    BytesReader in = new BytesReader(bytes, "reset plan");
    String id = in.readCompactString();
    String source = in.readCompactString();
    String group = in.readCompactString();
    long expiresAtMs = in.readLong();
    List<PlannedReset> partitions = in.readList(StoredPlan::readPlanned);
    List<AppliedReset> applied = in.readNullable(list -> list.readList(StoredPlan::readApplied));
    // The last field lists the topics that were selected without a partition list. Earlier
    // releases neither write nor read it, so it may be absent.
    byte[] rest = in.readRemaining();
    List<String> wholeTopics =
        rest.length == 0
            ? List.of()
            : new BytesReader(rest, "reset plan").readList(BytesReader::readCompactString);
    return new StoredPlan(
        new ResetPlan(id, source, group, expiresAtMs, partitions, Set.copyOf(wholeTopics)),
        Optional.ofNullable(applied));
  }

  private static void writePlanned(PlannedReset reset, BytesWriter out) {
    CommitCodec.writePartition(reset.partition(), out);
    out.writeNullable(reset.start().topicId(), CommitCodec::writeTopicId)
        .writeNullable(reset.start().storedOffset(), CommitCodec::writeOffset)
        .writeCompactString(reset.outcome().name())
        .writeNullable(reset.target(), StoredPlan::writeTarget)
        .writeCompactString(reset.reason())
        .writeNullable(reset.error(), CommitCodec::writeFailure);
  }

  private static PlannedReset readPlanned(BytesReader in) {
    return new PlannedReset(
        new PreResetState(
            CommitCodec.readPartition(in),
            in.readNullable(CommitCodec::readTopicId),
            in.readNullable(CommitCodec::readOffset)),
        PlanOutcome.valueOf(in.readCompactString()),
        null,
        in.readNullable(StoredPlan::readTarget),
        null,
        in.readCompactString(),
        List.of(),
        in.readNullable(CommitCodec::readFailure));
  }

  private static void writeTarget(PlannedOffset target, BytesWriter out) {
    out.writeLong(target.offset()).writeInt(target.leaderEpoch());
  }

  private static PlannedOffset readTarget(BytesReader in) {
    return new PlannedOffset(in.readLong(), null, in.readInt());
  }

  private static void writeApplied(AppliedReset reset, BytesWriter out) {
    CommitCodec.writePartition(reset.partition(), out);
    out.writeLong(reset.before()).writeLong(reset.after());
  }

  private static AppliedReset readApplied(BytesReader in) {
    return new AppliedReset(CommitCodec.readPartition(in), in.readLong(), in.readLong());
  }
}
