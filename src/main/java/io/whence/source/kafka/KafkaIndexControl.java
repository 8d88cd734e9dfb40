package io.whence.source.kafka;

import io.smallrye.mutiny.Uni;
import io.whence.log.file.StorageFailures;
import io.whence.model.OffsetRange;
import io.whence.source.BrokerWait;
import io.whence.source.ExpectedDownload;
import io.whence.source.OnDemandIndex;
import io.whence.source.kafka.index.OnDemandTopics;
import io.whence.source.kafka.replica.FollowedTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Implements {@link OnDemandIndex} for a Kafka source, by resolving topic names and delegating to
 * {@link OnDemandTopics} and {@link DownloadForecast}. Thread-safe.
 */
record KafkaIndexControl(
    ServedTopics servedTopics,
    KafkaTopicCache topics,
    OnDemandTopics onDemand,
    DownloadForecast forecast,
    ReportThreads threads,
    Path directory)
    implements OnDemandIndex {
  @Override
  public State state(String topic) {
    return onDemand.state(servedTopics.require(topic).id());
  }

  @Override
  public Uni<Optional<ExpectedDownload>> estimate(
      String topic, long fromMs, Map<Integer, OffsetRange> indexed, BrokerWait wait) {
    FollowedTopic servedTopic = servedTopics.require(topic);
    return threads.await(
        wait, () -> threads.submit(() -> forecast.estimate(servedTopic, fromMs, indexed)));
  }

  @Override
  public void start(String topic, long fromMs) {
    try {
      onDemand.start(servedTopics.require(topic), fromMs);
    } catch (IOException e) {
      throw StorageFailures.of(e, "store the index start time of topic '" + topic + "'", directory);
    }
  }

  @Override
  public void drop(String topic) {
    try {
      onDemand.drop(servedTopics.require(topic));
    } catch (IOException e) {
      throw StorageFailures.of(e, "drop the index of topic '" + topic + "'", directory);
    }
  }

  @Override
  public List<Notice> drainNotices() {
    return onDemand.queries().takeNotices();
  }

  @Override
  public void receive(Notice notice) {
    topics
        .find(notice.topic())
        .ifPresent(servedTopic -> onDemand.queries().receive(servedTopic, notice));
  }
}
