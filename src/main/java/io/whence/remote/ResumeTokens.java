package io.whence.remote;

import io.whence.model.IsolationLevel;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes resume tokens. A token records how far the scans of a partition's log have
 * progressed. The client sends it with its next request to continue those scans, so the server does
 * not have to keep any state. Not thread-safe.
 */
public final class ResumeTokens {
  private static final byte VERSION = 1;
  private static final int MAX_ENCODED_BYTES_PER_SCAN = 160;

  private final Map<Key, Progress> savedProgress = new HashMap<>();

  private record Key(
      UUID topicId,
      int topicHash,
      int partition,
      boolean readCommitted,
      long from,
      TimeFilter filter) {
    static Key of(Brokers.Target target, Scan.Spec spec) {
      return new Key(
          target.topicId().uuid(),
          target.partition().topic().hashCode(),
          target.partition().partition(),
          target.isolation() == IsolationLevel.READ_COMMITTED,
          spec.from(),
          spec.filter());
    }
  }

  private record Progress(long position, RecordSummary summary) {}

  /** Decodes a token and saves the scan progress in it. Returns false if the token is malformed. */
  public boolean add(ByteBuffer token) {
    int end = token.remaining() - Integer.BYTES;
    ByteBuffer in = token.slice();
    if (end < 1 || in.getInt(end) != checksum(in, end) || in.get() != VERSION) {
      return false;
    }
    in.limit(end);
    try {
      while (in.hasRemaining()) {
        Key key =
            new Key(
                new UUID(in.getLong(), in.getLong()),
                in.getInt(),
                in.getInt(),
                in.get() == 1,
                in.getLong(),
                new TimeFilter(in.getLong(), in.getLong()));
        Progress progress = new Progress(in.getLong(), new RecordSummary());
        progress.summary().read(in);
        savedProgress.put(key, progress);
      }
      return true;
    } catch (BufferUnderflowException e) {
      return false;
    }
  }

  /** Starts a scan, at its saved position if there is one. */
  Scan start(Brokers.Target target, Scan.Spec spec) {
    boolean resumable = spec.purpose() == Scan.Purpose.SEARCH && spec.from() < spec.to();
    Progress progress = resumable ? savedProgress.remove(Key.of(target, spec)) : null;
    return progress == null || progress.position() < spec.from() || progress.position() > spec.to()
        ? new Scan(spec, spec.from(), new RecordSummary())
        : new Scan(spec, progress.position(), progress.summary());
  }

  static ByteBuffer encode(Brokers.Target target, List<Scan> scans) {
    ByteBuffer out =
        ByteBuffer.allocate(1 + scans.size() * MAX_ENCODED_BYTES_PER_SCAN + Integer.BYTES)
            .put(VERSION);
    for (Scan scan : scans) {
      Key key = Key.of(target, scan.spec());
      out.putLong(key.topicId().getMostSignificantBits())
          .putLong(key.topicId().getLeastSignificantBits());
      out.putInt(key.topicHash()).putInt(key.partition()).put((byte) (key.readCommitted() ? 1 : 0));
      out.putLong(key.from()).putLong(key.filter().minMs()).putLong(key.filter().maxMs());
      out.putLong(scan.position());
      scan.summary().write(out);
    }
    return out.putInt(checksum(out, out.position())).flip();
  }

  private static int checksum(ByteBuffer bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(0, length));
    return (int) crc.getValue();
  }
}
