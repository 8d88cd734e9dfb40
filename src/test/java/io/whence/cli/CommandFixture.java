package io.whence.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Runs commands against a {@link FakeServer}. */
public abstract class CommandFixture {
  /** The system property that marks standard input as a terminal. */
  public static final String STDIN_IS_TERMINAL = "whence.asks";

  private final InputStream originalStdin = System.in;
  public final StringWriter out = new StringWriter();
  public final StringWriter err = new StringWriter();
  public FakeServer server;

  @BeforeEach
  void startServer() throws IOException {
    server = FakeServer.start();
  }

  @AfterEach
  void stopServer() {
    System.setIn(originalStdin);
    System.clearProperty(STDIN_IS_TERMINAL);
    server.close();
  }

  /** Runs a command against the fake server, and returns its exit code. */
  public int run(String... args) {
    return Invocation.run(server.address(), out, err, args);
  }
}
