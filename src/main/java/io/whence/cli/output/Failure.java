package io.whence.cli.output;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The failure of a whole command, printed as text or as one JSON document. Immutable.
 *
 * @param status the gRPC status name; empty if no call was made
 * @param reason the reason code from the server's ErrorInfo, such as {@code UNKNOWN_TOPIC}; empty
 *     if the server sent none
 * @param metadata the metadata of the server's ErrorInfo
 * @param hint a suggestion for fixing the problem; empty if there is none
 */
public record Failure(
    int exitCode,
    String status,
    String reason,
    String message,
    Map<String, String> metadata,
    String hint) {

  public Failure {
    metadata = Map.copyOf(metadata);
  }

  static Failure of(BadInputException e) {
    return new Failure(
        ExitCode.REJECTED, "", "", e.getMessage(), Map.of("field", e.optionName()), "");
  }

  /** Describes a command line that the parser rejected. */
  static Failure ofUsage(String message, String command) {
    return new Failure(
        ExitCode.REJECTED, "", "", message, Map.of(), "Run '" + command + " --help' for usage.");
  }

  public static Failure of(CallFailedException e) {
    Status status = e.failure().getStatus();
    ErrorInfo info = ErrorInfo.getDefaultInstance();
    RetryInfo retry = RetryInfo.getDefaultInstance();
    com.google.rpc.Status details = StatusProto.fromThrowable(e.failure());
    try {
      for (Any detail : details == null ? List.<Any>of() : details.getDetailsList()) {
        info = detail.is(ErrorInfo.class) ? detail.unpack(ErrorInfo.class) : info;
        retry = detail.is(RetryInfo.class) ? detail.unpack(RetryInfo.class) : retry;
      }
    } catch (InvalidProtocolBufferException malformed) {
      info = ErrorInfo.getDefaultInstance();
    }
    if (info.getReason().isEmpty() && status.getCode() == Status.Code.UNAVAILABLE) {
      return unreachable(e.server(), status);
    }
    String text =
        status.getDescription() == null ? status.getCode().name() : status.getDescription();
    if (info.getReason().isEmpty() && text.contains("invalid content-type")) {
      return notGrpc(e.server());
    }
    if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
        && text.contains("exceeds maximum size")) {
      return new Failure(
          ExitCode.REJECTED,
          status.getCode().name(),
          info.getReason(),
          text,
          info.getMetadataMap(),
          "Send or select less data. The server limits requests to whence.grpc.max-inbound-message-size.");
    }
    return new Failure(
        exitCode(status.getCode()),
        status.getCode().name(),
        info.getReason(),
        text,
        info.getMetadataMap(),
        hint(status.getCode(), info, retry));
  }

  /**
   * Describes a write whose outcome is unknown. The exit code must not suggest that the write was
   * rejected.
   */
  public static Failure of(OutcomeUnknownException e) {
    Failure lastAttempt = of(e.lastFailure());
    return new Failure(
        ExitCode.SERVER_FAILED,
        lastAttempt.status(),
        lastAttempt.reason(),
        e.advice(),
        lastAttempt.metadata(),
        "Last attempt: " + DisplayText.printable(lastAttempt.message()));
  }

  /**
   * Prints the failure to the command's standard error. Protobuf field names in the server's
   * message are replaced with the corresponding command-line options.
   */
  public void print(CommandSpec command) {
    PrintWriter err = command.commandLine().getErr();
    ServerMessages messages = new ServerMessages(command);
    err.println(
        "whence: "
            + DisplayText.printable(
                reason.isEmpty() ? message : messages.translate(message, reason, metadata)));
    if (!reason.isEmpty()) {
      err.println("  reason: " + DisplayText.printable(reason) + " (" + status + ")");
    }
    Map<String, String> details = new TreeMap<>(metadata);
    String field = details.remove("field");
    if (field != null) {
      Optional<String> option = status.isEmpty() ? Optional.of(field) : messages.option(field);
      details.put(option.isPresent() ? "argument" : "field", option.orElse(field));
    }
    details.computeIfPresent(
        "argument", (key, name) -> ServerMessages.hasUsageSyntax(name) ? "" : name);
    details.values().removeIf(String::isEmpty);
    details.forEach(
        (name, value) -> err.println("  " + DisplayText.printable(name + ": " + value)));
    if (!hint.isEmpty()) {
      err.println("  " + hint);
    }
    new ErrorAdvice(command)
        .connectionOptionsReminder(message + hint)
        .ifPresent(note -> err.println("  " + note));
  }

  Message toJsonDocument() {
    Struct.Builder metadataFields = Struct.newBuilder();
    new TreeMap<>(metadata).forEach((name, value) -> metadataFields.putFields(name, value(value)));
    Struct.Builder error =
        Struct.newBuilder()
            .putFields("status", value(status))
            .putFields("reason", value(reason))
            .putFields("message", value(message))
            .putFields("metadata", Value.newBuilder().setStructValue(metadataFields).build())
            .putFields("hint", value(hint));
    return Struct.newBuilder()
        .putFields("error", Value.newBuilder().setStructValue(error).build())
        .build();
  }

  private static Value value(String text) {
    return Value.newBuilder().setStringValue(text).build();
  }

  private static Failure notGrpc(String server) {
    return new Failure(
        ExitCode.UNREACHABLE,
        "UNAVAILABLE",
        "",
        server + " responded with HTTP, not gRPC",
        Map.of(),
        "Set --server to the gRPC port (9000 by default), not the port for health and metrics.");
  }

  private static Failure unreachable(String server, Status status) {
    boolean isLocalhost = server.startsWith("localhost:") || server.startsWith("127.");
    Throwable cause = status.getCause();
    boolean connectionRefused = cause instanceof ConnectException;
    String problem =
        connectionRefused
            ? "connection refused at " + server
            : "cannot connect to " + server + ": " + describe(status);
    String hint =
        isTlsFailure(cause)
            ? "Check the trusted CAs (--tls-ca FILE), the name in the server's"
                + " certificate (--tls-server-name NAME) and the client certificate"
                + " (--tls-cert FILE --tls-key FILE)."
            : !connectionRefused && wasClosedByServer(status)
                ? "Check that this is the gRPC port. If the server requires TLS, add"
                    + " --tls. For mutual TLS, add --tls-cert FILE --tls-key FILE."
                    + " For a Kafka broker, use --bootstrap-server instead of --server."
                : isLocalhost
                    ? "Select a server with --server HOST:PORT, Kafka brokers with --bootstrap-server HOST:PORT,"
                        + " or a saved connection with --profile NAME. To start a server, run 'whence serve'."
                    : "Check the address in --server or WHENCE_SERVER.";
    return new Failure(ExitCode.UNREACHABLE, "UNAVAILABLE", "", problem, Map.of(), hint);
  }

  private static boolean isTlsFailure(@Nullable Throwable cause) {
    return cause instanceof SSLException
        || (cause != null && cause.getCause() instanceof SSLException);
  }

  /**
   * Returns whether the server closed the connection, as it does if TLS or a client certificate is
   * missing.
   */
  private static boolean wasClosedByServer(Status status) {
    Throwable cause = status.getCause();
    return cause == null
        ? describe(status).startsWith("End of stream")
        : cause instanceof IOException && !(cause instanceof UnknownHostException);
  }

  private static String describe(Status status) {
    String description = status.getDescription() == null ? "" : status.getDescription();
    Throwable cause = status.getCause();
    String detail = cause == null || cause.getMessage() == null ? "" : cause.getMessage();
    return description.isEmpty() || detail.isEmpty() || description.contains(detail)
        ? description + detail
        : description + ": " + detail;
  }

  private static int exitCode(Status.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT,
          NOT_FOUND,
          ALREADY_EXISTS,
          FAILED_PRECONDITION,
          ABORTED,
          OUT_OF_RANGE,
          PERMISSION_DENIED,
          UNAUTHENTICATED,
          UNIMPLEMENTED ->
          ExitCode.REJECTED;
      default -> ExitCode.SERVER_FAILED;
    };
  }

  private static String hint(Status.Code code, ErrorInfo info, RetryInfo retry) {
    if (retry.hasRetryDelay()) {
      long ms =
          retry.getRetryDelay().getSeconds() * 1_000 + retry.getRetryDelay().getNanos() / 1_000_000;
      return "Retry after " + TimeDisplay.formatDuration(ms) + ".";
    }
    if (code == Status.Code.DEADLINE_EXCEEDED) {
      return "Increase --timeout, or query fewer partitions.";
    }
    return switch (info.getReason()) {
      case "UNAUTHENTICATED" -> "Pass a valid token in WHENCE_TOKEN or --token-file FILE.";
      case "UNKNOWN_TOPIC" -> "Run 'whence topics' to list the topics.";
      case "UNKNOWN_SOURCE" ->
          "Run 'whence topics' to list the sources, and select one with --source.";
      case "UNKNOWN_GROUP" -> "Run 'whence groups' to list the consumer groups.";
      case "UNKNOWN_PLAN" -> "Nothing was changed. Run the reset again and review the new plan.";
      case "PLAN_OUTDATED" ->
          "If the group is running, stop it first. Then repeat the reset and review the new plan.";
      case "FALLBACK_NOT_ACCEPTED" ->
          "Nothing was changed. Add --accept-fallbacks, --leave-out-fallbacks or"
              + " --accept-fallback TOPIC:PARTITION.";
      case "REQUEST_ID_REUSED" -> "Omit --request-id to generate a new ID.";
      case "INVALID_TIME" ->
          info.getMetadataOrDefault("field", "").endsWith("epoch_ms")
              ? "If the timestamp is not in milliseconds, specify its unit with --unit s|us|ns."
              : "Run 'whence resolve --help' for the time formats, --unit and --on-clock-change.";
      case "NOT_READY", "DRAINING", "OVERLOADED", "STORAGE_ERROR", "STORAGE_FULL" ->
          "This error may be temporary. Retry later.";
      default -> "";
    };
  }
}
