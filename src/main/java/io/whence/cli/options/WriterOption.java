package io.whence.cli.options;

import java.net.InetAddress;
import java.net.UnknownHostException;
import picocli.CommandLine.Option;

/**
 * The {@code --writer} option, which names the author of an offset commit. The name is stored in
 * the group's history of committed offsets. Populated by picocli.
 */
public final class WriterOption {
  /** The maximum length of {@code CommitOffsetRequest.writer}. */
  private static final int MAX_CHARACTERS = 255;

  @Option(
      names = "--writer",
      paramLabel = "NAME",
      description = "Name to record in the offset history. Default: user@host.")
  private String writer = "";

  /**
   * Returns the value of {@code --writer}. The default is user@host, truncated to the maximum
   * length.
   */
  public String name() {
    if (!writer.isBlank()) {
      return writer.strip();
    }
    String name = System.getProperty("user.name", "unknown") + "@" + host();
    return name.substring(0, Math.min(name.length(), MAX_CHARACTERS));
  }

  private static String host() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      // An unresolvable host name must not prevent a commit.
      return "localhost";
    }
  }
}
