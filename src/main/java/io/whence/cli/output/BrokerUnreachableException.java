package io.whence.cli.output;

import java.util.Map;

/** A serverless command could not get metadata from any bootstrap broker. */
public final class BrokerUnreachableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public BrokerUnreachableException(String message) {
    super(message);
  }

  Failure failure() {
    return new Failure(
        ExitCode.UNREACHABLE,
        "UNAVAILABLE",
        "",
        String.valueOf(getMessage()),
        Map.of(),
        "Check --bootstrap-server. A TLS or SASL listener also needs --command-config FILE.");
  }
}
