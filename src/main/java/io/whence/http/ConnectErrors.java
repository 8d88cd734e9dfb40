package io.whence.http;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.grpc.protobuf.StatusProto;
import io.vertx.core.http.HttpServerResponse;
import io.whence.grpc.GrpcErrors;
import io.whence.model.WhenceException;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;

/**
 * Writes gRPC status codes and error details in the JSON error format of the Connect RPC protocol.
 */
final class ConnectErrors {
  private ConnectErrors() {}

  /**
   * Sends the error response of an RPC. A streaming RPC always has HTTP status 200, and reports its
   * error in the end-of-stream message.
   */
  static void send(HttpServerResponse response, Procedure procedure, WhenceException failure) {
    if (!procedure.isStream()) {
      send(response, failure);
      return;
    }
    if (!response.headWritten()) {
      response.putHeader("Content-Type", procedure.contentType());
    }
    response.end(Envelopes.failure(failure));
  }

  static void send(HttpServerResponse response, WhenceException failure) {
    send(response, httpStatus(failure), failure);
  }

  static void send(HttpServerResponse response, int status, WhenceException failure) {
    if (status == 401) {
      response.putHeader("WWW-Authenticate", "Bearer");
    }
    response
        .setStatusCode(status)
        .putHeader("Content-Type", "application/json")
        .end(json(failure).toString());
  }

  static JsonObject json(WhenceException failure) {
    var status = Objects.requireNonNull(StatusProto.fromThrowable(GrpcErrors.status(failure)));
    JsonArray details = new JsonArray();
    for (Any packed : status.getDetailsList()) {
      JsonObject detail = new JsonObject();
      detail.addProperty(
          "type", packed.getTypeUrl().substring(packed.getTypeUrl().indexOf('/') + 1));
      detail.addProperty(
          "value",
          Base64.getEncoder().withoutPadding().encodeToString(packed.getValue().toByteArray()));
      if (packed.is(ErrorInfo.class)) {
        JsonObject debug = new JsonObject();
        debug.addProperty("reason", failure.reason().name());
        detail.add("debug", debug);
      }
      details.add(detail);
    }
    JsonObject error = new JsonObject();
    error.addProperty("code", GrpcErrors.code(failure.reason()).name().toLowerCase(Locale.ROOT));
    error.addProperty("message", status.getMessage());
    error.add("details", details);
    return error;
  }

  private static int httpStatus(WhenceException failure) {
    return switch (GrpcErrors.code(failure.reason())) {
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case ALREADY_EXISTS, ABORTED -> 409;
      case RESOURCE_EXHAUSTED -> 429;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
      default -> 500;
    };
  }
}
