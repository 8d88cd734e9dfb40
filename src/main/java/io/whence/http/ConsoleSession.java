package io.whence.http;

import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import io.whence.auth.ConsoleClient;
import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.model.Failures;
import io.whence.model.WhenceException;
import io.whence.service.access.AccessControl;
import io.whence.service.access.AccessRequest;
import io.whence.service.access.CallerRights;
import java.util.ArrayList;
import java.util.List;

/**
 * Serves the web console's sign-in settings and the caller's access rights. Thread-safe; never
 * blocks.
 */
record ConsoleSession(AccessControl access, HttpContexts contexts) {
  /**
   * Responds with the console's public OAuth client settings, or with JSON null if the access
   * policy defines no such client.
   */
  void sendSignInSettings(RoutingContext route) {
    send(route, access.consoleClient().map(client -> json(client).encode()).orElse("null"));
  }

  /**
   * Responds with the caller's access rights. The response contains the principal name, and the
   * permissions that the caller is denied on the topics and groups named in the query parameters.
   */
  void sendAccessRights(RoutingContext route) {
    AccessRequest request =
        contexts
            .caller(route.request())
            .accessRequest("ConsoleRights", Permission.LOOKUP, AccessRequest.Kind.QUERY);
    List<Resource> resources = resources(route.request());
    Future.fromCompletionStage(access.rights(request), route.vertx().getOrCreateContext())
        .onSuccess(rights -> send(route, json(rights, resources).encode()))
        .onFailure(
            failure -> {
              if (Failures.unwrap(failure) instanceof WhenceException whenceError) {
                ConnectErrors.send(route.response(), whenceError);
              } else {
                route.fail(failure);
              }
            });
  }

  private static List<Resource> resources(HttpServerRequest request) {
    String source = request.getParam("source", "");
    List<Resource> resources = new ArrayList<>();
    request.params().getAll("group").forEach(name -> resources.add(Resource.group(source, name)));
    request.params().getAll("topic").forEach(name -> resources.add(Resource.topic(source, name)));
    return resources;
  }

  private static JsonObject json(ConsoleClient client) {
    return new JsonObject()
        .put("issuer", client.issuer())
        .put("clientId", client.clientId())
        .put("scope", client.scope())
        .put("audience", client.audience())
        .put("usesIdToken", client.usesIdToken())
        .put("tokenEndpoint", client.tokenEndpoint());
  }

  private static JsonObject json(CallerRights rights, List<Resource> resources) {
    JsonObject denials = new JsonObject();
    for (Permission permission : Permission.values()) {
      rights
          .denial(permission, resources)
          .ifPresent(reason -> denials.put(permission.label(), reason));
    }
    return new JsonObject()
        .put("principal", rights.principal())
        .put("readOnly", rights.isReadOnly())
        .put("denials", denials);
  }

  private static void send(RoutingContext route, String json) {
    route.response().putHeader("Content-Type", "application/json").end(json);
  }
}
