package io.whence.commit.format;

import io.whence.commit.ChangeCause;
import io.whence.commit.CommitEntry;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.CommittedOffset;
import io.whence.commit.Expected;
import io.whence.model.ErrorReason;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Serializes and deserializes offset commit requests, results and their fields. The binary format
 * is used to store commit results and offset reset plans, and to forward commits between Whence
 * nodes.
 */
public final class CommitCodec {
  private static final CommitOutcome[] OUTCOMES = CommitOutcome.values();

  private CommitCodec() {}

  public static void writeResult(CommitResult result, BytesWriter out) {
    out.writeByte(result.outcome().ordinal())
        .writeLong(result.previousOffset())
        .writeLong(result.currentOffset());
    result.failure().ifPresent(failure -> writeFailure(failure, out));
  }

  public static void writeFailure(WhenceException failure, BytesWriter out) {
    out.writeString(failure.reason().name().getBytes(StandardCharsets.UTF_8))
        .writeCompactString(failure.getMessage())
        .writeUnsignedVarint(failure.metadata().size());
    failure
        .metadata()
        .forEach((name, value) -> out.writeCompactString(name).writeCompactString(value));
  }

  public static CommitResult readResult(BytesReader in) {
    byte outcome = in.readByte();
    if (outcome < 0 || outcome >= OUTCOMES.length) {
      throw in.malformed("an outcome", Byte.toString(outcome));
    }
    long previousOffset = in.readLong();
    long currentOffset = in.readLong();
    boolean failed = OUTCOMES[outcome] == CommitOutcome.FAILED;
    return new CommitResult(
        OUTCOMES[outcome], previousOffset, currentOffset, failed ? readFailure(in) : null);
  }

  /** Encodes results in a few bytes each. This form is for memory only, so it may change. */
  public static byte[] pack(List<CommitResult> results) {
    return new BytesWriter(Long.BYTES * results.size())
        .writeList(
            results,
            (result, out) -> {
              out.writeByte(result.outcome().ordinal())
                  .writeVarlong(result.previousOffset())
                  .writeVarlong(result.currentOffset() - result.previousOffset());
              result.failure().ifPresent(failure -> writeFailure(failure, out));
            })
        .toBytes();
  }

  public static List<CommitResult> unpack(byte[] packed) {
    return new BytesReader(packed, "commit results")
        .readList(
            in -> {
              CommitOutcome outcome = OUTCOMES[in.readByte()];
              long previous = in.readVarlong();
              long current = previous + in.readVarlong();
              return new CommitResult(
                  outcome,
                  previous,
                  current,
                  outcome == CommitOutcome.FAILED ? readFailure(in) : null);
            });
  }

  private static ErrorReason reason(BytesReader in) {
    String name = in.readString();
    try {
      return ErrorReason.valueOf(name);
    } catch (IllegalArgumentException e) {
      throw in.malformed("an error reason", name);
    }
  }

  public static WhenceException readFailure(BytesReader in) {
    ErrorReason reason = reason(in);
    String message = in.readCompactString();
    List<Object> metadata = new ArrayList<>();
    int count = in.readUnsignedVarint();
    for (int i = 0; i < count; i++) {
      metadata.add(in.readCompactString());
      metadata.add(in.readCompactString());
    }
    return WhenceException.of(reason, message, metadata.toArray());
  }

  public static void writePartition(TopicPartition partition, BytesWriter out) {
    out.writeCompactString(partition.topic()).writeInt(partition.partition());
  }

  public static TopicPartition readPartition(BytesReader in) {
    return new TopicPartition(in.readCompactString(), in.readInt());
  }

  public static void writeTopicId(TopicId id, BytesWriter out) {
    out.writeUuid(id.uuid());
  }

  public static TopicId readTopicId(BytesReader in) {
    return new TopicId(in.readUuid());
  }

  public static void writeOffset(CommittedOffset offset, BytesWriter out) {
    out.writeLong(offset.nextOffset())
        .writeInt(offset.storedLeaderEpoch())
        .writeCompactString(offset.metadata())
        .writeLong(offset.commitTimeMs())
        .writeLong(offset.expiryMs())
        .writeNullable(offset.storedTopicId(), CommitCodec::writeTopicId)
        .writeLong(offset.highestWriterEpoch())
        .writeLong(offset.changePosition());
  }

  public static CommittedOffset readOffset(BytesReader in) {
    return new CommittedOffset(
        in.readLong(),
        in.readInt(),
        in.readCompactString(),
        in.readLong(),
        in.readLong(),
        in.readNullable(CommitCodec::readTopicId),
        in.readLong(),
        in.readLong());
  }

  public static void writeRequest(CommitRequest request, BytesWriter out) {
    out.writeCompactString(request.group())
        .writeList(request.entries(), CommitCodec::writeEntry)
        .writeCompactString(request.requestId())
        .writeBoolean(request.atomic())
        .writeBoolean(request.dryRun())
        .writeCompactString(request.writer())
        .writeCompactString(request.cause().name());
  }

  public static CommitRequest readRequest(BytesReader in) {
    return new CommitRequest(
        in.readCompactString(),
        in.readList(CommitCodec::readEntry),
        in.readCompactString(),
        in.readBoolean(),
        in.readBoolean(),
        in.readCompactString(),
        ChangeCause.valueOf(in.readCompactString()));
  }

  private static void writeEntry(CommitEntry entry, BytesWriter out) {
    writePartition(entry.partition(), out);
    out.writeLong(entry.nextOffset())
        .writeInt(entry.leaderEpoch())
        .writeCompactString(entry.metadata());
    writeExpected(entry.expected(), out);
    out.writeLong(entry.writerEpoch())
        .writeNullable(entry.topicId(), CommitCodec::writeTopicId)
        .writeBoolean(entry.allowRewind())
        .writeBoolean(entry.allowOutOfRange());
  }

  private static CommitEntry readEntry(BytesReader in) {
    return new CommitEntry(
        readPartition(in),
        in.readLong(),
        in.readInt(),
        in.readCompactString(),
        readExpected(in),
        in.readLong(),
        in.readNullable(CommitCodec::readTopicId),
        in.readBoolean(),
        in.readBoolean());
  }

  /** Writes a commit's compare-and-set condition, starting with a byte for its type. */
  private static void writeExpected(Expected expected, BytesWriter out) {
    if (expected instanceof Expected.Offset offset) {
      out.writeByte(1).writeLong(offset.offset());
    } else if (expected instanceof Expected.UnchangedSince change) {
      writeOffset(change.committed(), out.writeByte(2));
    } else {
      out.writeByte(expected instanceof Expected.Nothing ? 3 : 0);
    }
  }

  private static Expected readExpected(BytesReader in) {
    byte kind = in.readByte();
    return switch (kind) {
      case 0 -> Expected.ANYTHING;
      case 1 -> new Expected.Offset(in.readLong());
      case 2 -> new Expected.UnchangedSince(readOffset(in));
      case 3 -> Expected.NOTHING;
      default -> throw in.malformed("an expected-offset type from 0 to 3", Byte.toString(kind));
    };
  }
}
