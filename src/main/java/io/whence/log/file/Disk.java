package io.whence.log.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * The I/O operations on .log files, and the reads of timeline pages. Tests substitute an
 * implementation to inject failures and count reads. Thread-safe.
 */
public interface Disk {
  Disk REAL = new Disk() {};

  /** Returns the number of bytes read, or a negative number at the end of the file. */
  default int read(FileChannel file, ByteBuffer target, long position) throws IOException {
    return file.read(target, position);
  }

  /** Returns the number of bytes written. */
  default int write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
    return file.write(bytes, position);
  }

  default void truncate(FileChannel file, long size) throws IOException {
    file.truncate(size);
  }

  /** Makes all earlier writes durable. */
  default void force(FileChannel file) throws IOException {
    file.force(false);
  }
}
