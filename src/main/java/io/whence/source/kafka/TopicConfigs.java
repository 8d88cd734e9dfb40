package io.whence.source.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.kafka.ReconnectingAdmin;
import io.whence.source.BrokerWait;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Implements {@link io.whence.source.LogSource#topicConfigs} with DescribeConfigs. */
final class TopicConfigs {
  /**
   * The maximum time to wait for a broker. It is short, because callers can proceed without the
   * topic configs.
   */
  private static final long MAX_WAIT_MS = 2_000;

  /** Limits the wait to a quarter of the caller's timeout. */
  private static final int TIMEOUT_DIVISOR = 4;

  private TopicConfigs() {}

  static Uni<Map<String, Map<String, String>>> describe(
      ReconnectingAdmin admin, Collection<String> topics, Duration timeout, BrokerWait wait) {
    int waitMs = (int) Math.min(MAX_WAIT_MS, timeout.toMillis() / TIMEOUT_DIVISOR);
    return wait.await(Duration.ofMillis(waitMs), () -> send(admin, topics, waitMs), Map::values)
        .map(TopicConfigs::successfulResponses)
        .onFailure(BrokerWait::isOverloaded)
        .recoverWithItem(Map.of());
  }

  private static Map<String, CompletableFuture<Map<String, String>>> send(
      ReconnectingAdmin admin, Collection<String> topics, int timeoutMs) {
    List<ConfigResource> resources =
        topics.stream().map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic)).toList();
    Map<String, CompletableFuture<Map<String, String>>> responses = new HashMap<>();
    admin
        .client()
        .describeConfigs(resources, new DescribeConfigsOptions().timeoutMs(timeoutMs))
        .values()
        .forEach(
            (resource, response) ->
                responses.put(
                    resource.name(),
                    response
                        .toCompletionStage()
                        .thenApply(TopicConfigs::configValues)
                        .exceptionallyCompose(TopicConfigs::emptyIfRejected)
                        .toCompletableFuture()));
    return responses;
  }

  private static Map<String, String> configValues(Config config) {
    Map<String, String> values = new HashMap<>();
    config.entries().stream()
        .filter(entry -> entry.value() != null)
        .forEach(entry -> values.put(entry.name(), entry.value()));
    return values;
  }

  private static CompletableFuture<Map<String, String>> emptyIfRejected(Throwable failure) {
    return failure.getCause() instanceof AuthorizationException
            || failure.getCause() instanceof UnsupportedVersionException
        ? CompletableFuture.completedFuture(Map.of())
        : CompletableFuture.failedFuture(failure);
  }

  private static Map<String, Map<String, String>> successfulResponses(
      Map<String, CompletableFuture<Map<String, String>>> responses) {
    Map<String, Map<String, String>> configs = new HashMap<>();
    responses.forEach(
        (topic, response) -> {
          if (response.isDone() && !response.isCompletedExceptionally()) {
            configs.put(topic, response.join());
          }
        });
    return configs;
  }
}
