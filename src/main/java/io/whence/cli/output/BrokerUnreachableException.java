package io.whence.cli.output;

import java.util.Map;

/**
 * Thrown when a command that connects directly to Kafka cannot get metadata from any bootstrap
 * broker.
 */
public final class BrokerUnreachableException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String hint;

  public BrokerUnreachableException(String message, String hint) {
    super(message);
    this.hint = hint;
  }

  Failure failure() {
    return new Failure(
        ExitCode.UNREACHABLE, "UNAVAILABLE", "", String.valueOf(getMessage()), Map.of(), hint);
  }
}
