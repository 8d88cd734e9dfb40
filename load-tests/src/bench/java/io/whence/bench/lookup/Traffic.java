package io.whence.bench.lookup;

import com.google.common.util.concurrent.Futures;
import io.whence.bench.data.LogPlan;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * Produces records at a fixed rate, round-robin over topics and partitions, until closed. It sends
 * bare requests, because a KafkaProducer spends half a core on scanning 5,000 partitions.
 */
public final class Traffic implements AutoCloseable {
  private static final int TICK_MS = 10;
  private static final short VERSION = 9;
  private static final byte[] VALUE = new byte[100];

  private final List<LogPlan> topics;
  private final KafkaSocket socket;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Future<?> task;
  private int sent;

  public Traffic(int brokerPort, List<LogPlan> topics, int recordsPerSecond) {
    this.topics = topics;
    socket = new KafkaSocket(brokerPort, List.of());
    task =
        timer.scheduleAtFixedRate(
            () -> send(recordsPerSecond * TICK_MS / 1_000), 0, TICK_MS, TimeUnit.MILLISECONDS);
  }

  private void send(int records) {
    Map<String, TopicProduceData> byTopic = new HashMap<>();
    for (int i = 0; i < records; i++, sent++) {
      LogPlan topic = topics.get(sent % topics.size());
      SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), VALUE);
      byTopic
          .computeIfAbsent(topic.topic(), name -> new TopicProduceData().setName(name))
          .partitionData()
          .add(
              new PartitionProduceData()
                  .setIndex(sent / topics.size() % topic.partitions())
                  .setRecords(MemoryRecords.withRecords(Compression.NONE, record)));
    }
    ProduceRequestData request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(30_000);
    request.topicData().addAll(byTopic.values());
    socket
        .exchange(new ProduceRequest(request, VERSION))
        .errorCounts()
        .keySet()
        .forEach(Errors::maybeThrow);
  }

  /** Throws if producing has failed. */
  @Override
  public void close() {
    try (socket) {
      if (!task.cancel(false)) {
        Futures.getUnchecked(task);
      }
    } finally {
      timer.shutdownNow();
    }
  }
}
