package io.whence.cli.output;

import io.grpc.StatusRuntimeException;

/**
 * Thrown when an entire RPC fails, as opposed to individual partitions in its response. Includes
 * the address of the server.
 */
public final class CallFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String server;
  private final StatusRuntimeException failure;

  public CallFailedException(String server, StatusRuntimeException failure) {
    super(failure);
    this.server = server;
    this.failure = failure;
  }

  /** Returns the server as HOST:PORT. */
  public String server() {
    return server;
  }

  public StatusRuntimeException failure() {
    return failure;
  }
}
