package io.whence.timeline;

import java.nio.ByteBuffer;

/**
 * Locates a timeline's directory in its file, and states the memory that the timeline needs.
 *
 * @param memoryBytes the memory of the timeline with all its pages
 * @param directoryMemoryBytes the memory of the timeline whose pages stay in the file
 */
public record TimelineLayout(
    long directoryPosition,
    int directoryBytes,
    int directoryCrc,
    long memoryBytes,
    long directoryMemoryBytes) {
  /** The size of the fields, which are written in their declared order. */
  public static final int BYTES = 3 * Long.BYTES + 2 * Integer.BYTES;

  public void put(ByteBuffer out) {
    out.putLong(directoryPosition).putInt(directoryBytes).putInt(directoryCrc);
    out.putLong(memoryBytes).putLong(directoryMemoryBytes);
  }

  public static TimelineLayout get(ByteBuffer in) {
    return new TimelineLayout(in.getLong(), in.getInt(), in.getInt(), in.getLong(), in.getLong());
  }
}
