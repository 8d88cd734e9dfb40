package io.whence.commit.format;

import io.whence.commit.ChangeCause;
import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitResult;
import io.whence.fuzz.FuzzTarget;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;
import io.whence.record.SourceRecord;
import io.whence.testkit.Fixtures;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Replays one offsets record: a key and a change note, each after a length byte, then the value.
 */
public record OffsetsFuzzTarget(Path scratch) implements FuzzTarget {
  @Override
  public List<byte[]> seeds() throws IOException {
    CommitResult result =
        new CommitResult(
            CommitOutcome.FAILED,
            1,
            1,
            WhenceException.of(ErrorReason.CONFLICT, "text", "topic", "t"));
    List<byte[]> seeds = new ArrayList<>();
    seeds.add(
        encode(
            OffsetsKey.request(new byte[] {'g'}, "id"),
            new StoredResponse(1, List.of(result)).toBytes()));
    try (Stream<Path> files =
        Files.walk(Fixtures.unpack("consumer-offsets", scratch.resolve("broker")))) {
      for (Path log :
          files.filter(file -> file.toString().matches(".*__consumer_offsets.*\\.log")).toList()) {
        addRecords(ByteBuffer.wrap(Files.readAllBytes(log)), seeds);
      }
    }
    return seeds;
  }

  private static void addRecords(ByteBuffer log, List<byte[]> seeds) {
    RecordBatch batch = new RecordBatch();
    RecordCursor records = new RecordCursor(1 << 20);
    for (int at = 0; at < log.limit(); at += (int) batch.sizeInBytes()) {
      records.reset(batch.wrap(log, at));
      while (!batch.isControl() && records.next()) {
        if (records.value() != null) {
          seeds.add(encode(records.key(), records.value()));
        }
      }
    }
    records.release();
  }

  private static byte[] encode(byte[] key, byte[] value) {
    byte[] note =
        new ChangeNote(ChangeCause.RESET, false, 1, 2, 3, "writer", "id").toHeader().value();
    return ByteBuffer.allocate(2 + key.length + note.length + value.length)
        .put((byte) key.length)
        .put(key)
        .put((byte) note.length)
        .put(note)
        .put(value)
        .array();
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    InputStream in = new ByteArrayInputStream(input);
    byte[] key = in.readNBytes(Math.max(0, in.read()));
    byte[] note = in.readNBytes(Math.max(0, in.read()));
    byte[] value = in.readAllBytes();
    try {
      OffsetsKey parsed = OffsetsKey.parse(key);
      if (parsed instanceof OffsetsKey.Request) {
        StoredResponse.parse(value);
      }
      GroupsBuilder builder = new GroupsBuilder();
      builder.add(0, parsed, value, List.of(new SourceRecord.Header(ChangeNote.HEADER, note)));
      builder.groups();
      return true;
    } catch (MalformedRecordException e) {
      return false;
    }
  }
}
