package io.whence.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A process's statistics from Linux's {@code /proc}. Thread safety: immutable.
 *
 * @param majorFaults page faults that required a disk read, since the process started
 * @param readCalls read system calls since the process started, including those on sockets
 * @param readBytes the bytes that those calls returned, whether or not the page cache held them
 * @param storageBytes bytes read from disk since the process started
 * @param residentBytes the current resident set size
 */
public record ProcessStats(
    long majorFaults, long readCalls, long readBytes, long storageBytes, long residentBytes) {
  private static final int MAJOR_FAULTS_AFTER_NAME = 9;

  public static ProcessStats of(long pid) throws IOException {
    Path directory = Path.of("/proc", String.valueOf(pid));
    String stat = Files.readString(directory.resolve("stat"));
    // The command name, in parentheses, may contain spaces.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    List<String> io = Files.readAllLines(directory.resolve("io"));
    List<String> status = Files.readAllLines(directory.resolve("status"));
    return new ProcessStats(
        Long.parseLong(fields[MAJOR_FAULTS_AFTER_NAME]),
        number(io, "syscr:"),
        number(io, "rchar:"),
        number(io, "read_bytes:"),
        number(status, "VmRSS:") * 1024);
  }

  /** Returns the largest resident set size since the process started. */
  public static long peakResidentBytes(long pid) throws IOException {
    return number(Files.readAllLines(Path.of("/proc", String.valueOf(pid), "status")), "VmHWM:")
        * 1024;
  }

  private static long number(List<String> lines, String name) {
    for (String line : lines) {
      if (line.startsWith(name)) {
        return Long.parseLong(line.substring(name.length()).replace("kB", "").strip());
      }
    }
    throw new IllegalStateException("no " + name + " in " + lines);
  }

  /** Returns the change since an earlier reading of the same process. */
  public ProcessStats since(ProcessStats before) {
    return new ProcessStats(
        majorFaults - before.majorFaults,
        readCalls - before.readCalls,
        readBytes - before.readBytes,
        storageBytes - before.storageBytes,
        residentBytes - before.residentBytes);
  }
}
