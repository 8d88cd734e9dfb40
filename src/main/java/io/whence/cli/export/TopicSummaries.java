package io.whence.cli.export;

import io.whence.cli.options.Client;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.TopicSummary;

/**
 * Requests topic summaries. Each DescribeTopic call names only partition 0, which keeps the
 * response small.
 */
final class TopicSummaries {
  private TopicSummaries() {}

  static DescribeTopicRequest.Builder request(String source, String topic) {
    return DescribeTopicRequest.newBuilder().setSource(source).setTopic(topic).addPartitions(0);
  }

  static TopicSummary of(Client client, String source, String topic) {
    return client.log(log -> log.describeTopic(request(source, topic).build())).getTopic();
  }
}
