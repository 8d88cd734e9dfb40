package io.whence.cli.export;

import com.google.common.collect.Maps;
import io.whence.cli.options.Client;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.TopicSummary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Requests topic summaries. Each DescribeTopic call names only a partition that cannot exist, which
 * keeps the response small and waits for no leader.
 */
public final class TopicSummaries {
  /** Beyond this many topics, listing all topics takes fewer round trips. */
  private static final int MAX_DESCRIBED = 2;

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

  /** Returns the summaries of several topics by name, in a fixed number of round trips. */
  public static Map<String, TopicSummary> of(Client client, String source, List<String> topics) {
    client.localChannel().ifPresent(local -> local.expect(topics));
    Map<String, TopicSummary> listed = new HashMap<>();
    if (Set.copyOf(topics).size() > MAX_DESCRIBED) {
      // A command without a server has only just listed the topics.
      var request =
          ListTopicsRequest.newBuilder()
              .setSource(source)
              .setRefresh(client.localChannel().isEmpty())
              .build();
      ListTopicsResponse response = client.log(log -> log.listTopics(request));
      if (response.getSourcesCount() == 1) {
        response.getTopicsList().forEach(topic -> listed.put(topic.getTopic(), topic));
      }
    }
    // DescribeTopic explains why a topic is not listed.
    return Maps.toMap(
        topics, topic -> listed.computeIfAbsent(topic, name -> of(client, source, name)));
  }
}
