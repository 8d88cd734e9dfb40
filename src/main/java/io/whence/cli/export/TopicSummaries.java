package io.whence.cli.export;

import io.whence.cli.options.Client;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.TopicSummary;

/**
 * Requests topic summaries. Each DescribeTopic call names only a partition that cannot exist, which
 * keeps the response small and waits for no leader.
 */
public final class TopicSummaries {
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
}
