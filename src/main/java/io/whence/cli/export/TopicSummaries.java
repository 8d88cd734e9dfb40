package io.whence.cli.export;

import com.google.common.collect.Maps;
import io.whence.cli.options.Client;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.TopicSummary;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Requests topic summaries. Each DescribeTopic call names only a partition that cannot exist, which
 * keeps the response small and waits for no leader.
 */
public final class TopicSummaries {
  /** Concurrent calls share one request to Kafka. */
  private static final int MAX_CONCURRENT_CALLS = 32;

  private TopicSummaries() {}

  public static DescribeTopicRequest.Builder request(String source, String topic) {
    return DescribeTopicRequest.newBuilder()
        .setSource(source)
        .setTopic(topic)
        .addPartitions(Integer.MAX_VALUE);
  }

  public static TopicSummary of(Client client, String source, String topic) {
    return client.log(log -> log.describeTopic(request(source, topic).build())).getTopic();
  }

  /**
   * Returns the summaries of several topics by name, or throws the failure of the first bad one.
   */
  public static Map<String, TopicSummary> of(Client client, String source, List<String> topics) {
    client.localChannel().ifPresent(local -> local.expect(topics));
    ExecutorService threads = Executors.newFixedThreadPool(MAX_CONCURRENT_CALLS);
    try {
      Map<String, CompletableFuture<TopicSummary>> calls = new LinkedHashMap<>();
      for (String topic : new LinkedHashSet<>(topics)) {
        // The first call runs alone, because it connects.
        calls.put(
            topic,
            calls.isEmpty()
                ? CompletableFuture.completedFuture(of(client, source, topic))
                : CompletableFuture.supplyAsync(() -> of(client, source, topic), threads));
      }
      return new LinkedHashMap<>(Maps.transformValues(calls, CompletableFuture::join));
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw e;
    } finally {
      threads.shutdownNow();
    }
  }
}
