package io.whence.cli.replay;

import com.google.protobuf.MessageLite;
import io.whence.v1.ExportRange;
import io.whence.v1.RecordData;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * First-in, first-out queues of records that share a memory budget. When it is exceeded, each queue
 * moves its records to a block of one temporary file, which is unlinked as soon as it is open. Not
 * thread-safe.
 */
final class RecordSpool implements Closeable {
  /** The estimated heap overhead of a record or header, in addition to its serialized size. */
  private static final int OBJECT_OVERHEAD_BYTES = 256;

  private static final int WRITE_BUFFER_BYTES = 64 << 10;

  private final long memoryBytes;
  private final List<Fifo> queues = new ArrayList<>();
  private long bufferedBytes;
  private @Nullable FileChannel file;

  /** The arguments of {@link ReplayInput.Sink#add}, and the time that the record is ordered by. */
  record Entry(long timeMs, ReplayRecord copy, ExportRange range, long offset) {
    long heapBytes() {
      RecordData data = copy.data();
      return data.getSerializedSize() + (1L + data.getHeadersCount()) * OBJECT_OVERHEAD_BYTES;
    }
  }

  /** Consecutive entries of one queue in the file. */
  private record Block(long position, int entries) {}

  RecordSpool(long memoryBytes) {
    this.memoryBytes = memoryBytes;
  }

  Fifo newQueue() {
    Fifo queue = new Fifo();
    queues.add(queue);
    return queue;
  }

  /**
   * One queue. The time and offset of its first entry are known without loading the record, so that
   * many queues of large records need little memory.
   */
  final class Fifo {
    private final Queue<Block> blocks = new ArrayDeque<>();

    /** The entries after those in the blocks. */
    private final Queue<Entry> buffer = new ArrayDeque<>();

    /** Reads the first block. Between calls, it is positioned after the head's time and offset. */
    private @Nullable DataInputStream reader;

    private int unreadInBlock;
    private ExportRange lastReadRange = ExportRange.getDefaultInstance();
    private long headTimeMs;
    private long headOffset;

    boolean isEmpty() {
      return blocks.isEmpty() && buffer.isEmpty();
    }

    long headTimeMs() {
      return headTimeMs;
    }

    long headOffset() {
      return headOffset;
    }

    void add(Entry entry) throws IOException {
      buffer.add(entry);
      if (blocks.isEmpty() && buffer.size() == 1) {
        loadHead();
      }
      bufferedBytes += entry.heapBytes();
      if (bufferedBytes > memoryBytes) {
        spill();
      }
    }

    Entry remove() throws IOException {
      Entry entry;
      if (blocks.isEmpty()) {
        entry = buffer.remove();
        bufferedBytes -= entry.heapBytes();
      } else {
        if (reader == null) {
          loadHead();
        }
        entry = read(Objects.requireNonNull(reader));
        if (--unreadInBlock == 0) {
          blocks.remove();
          reader = null;
        }
      }
      loadHead();
      return entry;
    }

    private void loadHead() throws IOException {
      if (!blocks.isEmpty()) {
        if (reader == null) {
          reader = new DataInputStream(new BufferedInputStream(inputAt(blocks.element().position)));
          unreadInBlock = blocks.element().entries;
        }
        headTimeMs = reader.readLong();
        headOffset = reader.readLong();
      } else if (!buffer.isEmpty()) {
        headTimeMs = buffer.element().timeMs;
        headOffset = buffer.element().offset;
      }
    }

    private Entry read(DataInputStream in) throws IOException {
      if (in.readBoolean()) {
        lastReadRange = ExportRange.parseFrom(readMessage(in));
      }
      ReplayRecord copy =
          new ReplayRecord(in.readInt(), RecordData.parseFrom(readMessage(in)), in.readUTF());
      return new Entry(headTimeMs, copy, lastReadRange, headOffset);
    }

    /**
     * Writes the buffer as a block. Each entry has its time and offset, a flag for whether a new
     * range follows, and the record's partition, data and location.
     */
    private void writeBlock(FileChannel channel, DataOutputStream out) throws IOException {
      blocks.add(new Block(channel.position(), buffer.size()));
      ExportRange lastRange = null;
      for (Entry entry : buffer) {
        out.writeLong(entry.timeMs);
        out.writeLong(entry.offset);
        boolean newRange = !entry.range.equals(lastRange);
        out.writeBoolean(newRange);
        if (newRange) {
          writeMessage(entry.range, out);
          lastRange = entry.range;
        }
        out.writeInt(entry.copy.partition());
        writeMessage(entry.copy.data(), out);
        out.writeUTF(entry.copy.location());
      }
      out.flush();
      buffer.clear();
    }
  }

  private static void writeMessage(MessageLite message, DataOutputStream out) throws IOException {
    out.writeInt(message.getSerializedSize());
    out.write(message.toByteArray());
  }

  private static byte[] readMessage(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    return bytes;
  }

  private void spill() throws IOException {
    try {
      if (file == null) {
        file =
            FileChannel.open(
                Files.createTempFile("whence-merge", ""),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      DataOutputStream out =
          new DataOutputStream(
              new BufferedOutputStream(Channels.newOutputStream(file), WRITE_BUFFER_BYTES));
      for (Fifo queue : queues) {
        if (!queue.buffer.isEmpty()) {
          queue.writeBlock(file, out);
        }
      }
      bufferedBytes = 0;
    } catch (IOException e) {
      throw new IOException(
          "cannot write a temporary file to merge the partitions ("
              + e.getMessage()
              + "); set TMPDIR to a directory with enough space, or replay a shorter window",
          e);
    }
  }

  /** Returns a stream that reads the file without moving the position at which it is written. */
  private InputStream inputAt(long start) {
    FileChannel channel = Objects.requireNonNull(file);
    return new InputStream() {
      private long position = start;

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int count = channel.read(ByteBuffer.wrap(bytes, offset, length), position);
        position += Math.max(0, count);
        return count;
      }

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }
    };
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
