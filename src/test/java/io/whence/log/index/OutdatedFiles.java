package io.whence.log.index;

import io.whence.timeline.TimelineLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives timeline files the summary of format version 1 or 2, which is all that is read of those.
 * The compatibility tests have files that the releases really wrote.
 */
public final class OutdatedFiles {
  private static final int VERSION = 4;
  private static final int SUMMARY_SIZE = 8;
  private static final int FINGERPRINT = 12;
  private static final int INTERVAL = 20;
  private static final int ABORTS_HASH = 24;
  private static final int START_OFFSET = ABORTS_HASH + Long.BYTES + TimelineLayout.BYTES;

  private OutdatedFiles() {}

  /** Converts the timelines of a closed partition, at both isolation levels. */
  public static void downgrade(Path partition, int version) throws IOException {
    for (Path file : timelineFiles(partition)) {
      boolean isCommitted = file.toString().endsWith(".committed");
      Files.write(file, downgrade(Files.readAllBytes(file), version, isCommitted));
    }
  }

  public static List<Path> timelineFiles(Path partition) throws IOException {
    try (Stream<Path> all = Files.list(partition)) {
      return all.filter(file -> file.toString().matches(".*\\.(timeline|committed)"))
          .sorted()
          .toList();
    }
  }

  public static int versionOf(Path file) throws IOException {
    return ByteBuffer.wrap(Files.readAllBytes(file)).getInt(VERSION);
  }

  private static byte[] downgrade(byte[] current, int version, boolean isCommitted) {
    ByteBuffer in = ByteBuffer.wrap(current);
    int rest = START_OFFSET + Long.BYTES;
    ByteBuffer out = ByteBuffer.allocate(current.length);
    out.put(current, 0, ABORTS_HASH).putLong(0).putLong(in.getLong(START_OFFSET));
    out.position(out.position() + version * Long.BYTES);
    out.put(current, rest, in.getInt(SUMMARY_SIZE) - Integer.BYTES - rest);
    out.putInt(VERSION, version).putInt(SUMMARY_SIZE, out.position() + Integer.BYTES);
    if (isCommitted) {
      out.putLong(FINGERPRINT, in.getLong(ABORTS_HASH)).putInt(INTERVAL, 0);
    }
    return out.putInt(IndexBytes.crcOf(out.array(), 0, out.position())).array();
  }
}
