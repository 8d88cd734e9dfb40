package io.whence.cli.options;

import io.grpc.ManagedChannel;
import java.time.Duration;

/** Creates CLI clients on channels that a test has configured. */
public final class TestClients {
  private TestClients() {}

  /** Closing the client closes the channel. */
  public static Client on(ManagedChannel channel, Duration timeout) {
    return new Client(channel.authority(), timeout, channel, channel::shutdownNow);
  }
}
