package io.whence.client;

import io.grpc.StatusRuntimeException;

/** A whole call failed, or the server could not be reached. The message names the server. */
public final class CallException extends StatusRuntimeException {
  private static final long serialVersionUID = 1L;

  private final String server;

  CallException(String server, StatusRuntimeException error) {
    super(error.getStatus(), error.getTrailers());
    this.server = server;
  }

  /** Returns the server's reason, such as GROUP_ACTIVE; empty if gRPC itself failed the call. */
  public String reason() {
    return Failure.of(this).reason();
  }

  @Override
  public String getMessage() {
    String cause = getCause() == null ? "" : " (" + getCause().getMessage() + ")";
    return "Whence at " + server + ": " + Failure.of(this) + cause;
  }
}
