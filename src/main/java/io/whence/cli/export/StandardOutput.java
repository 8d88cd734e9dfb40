package io.whence.cli.export;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;

/** Standard output that reports write errors, unlike {@code System.out}. */
final class StandardOutput extends FileOutputStream {
  /** The exit code that shells report for a process that was terminated by SIGPIPE. */
  static final int CLOSED_PIPE_EXIT_CODE = 141;

  /** Thrown when the process that reads from the pipe, such as {@code head}, has exited. */
  static final class ClosedPipeException extends IOException {
    private static final long serialVersionUID = 1L;
  }

  StandardOutput() {
    super(FileDescriptor.out);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      super.write(bytes, offset, length);
    } catch (IOException e) {
      throw isPipe()
          ? new ClosedPipeException()
          : new IOException("cannot write to standard output: " + e.getMessage(), e);
    }
  }

  /**
   * Returns whether standard output is a pipe, by testing whether it is seekable. The write error
   * itself cannot identify a closed pipe, because Java does not expose EPIPE and the exception's
   * message is localized.
   */
  private boolean isPipe() {
    try {
      getChannel().position();
      return false;
    } catch (IOException e) {
      return true;
    }
  }
}
