package io.whence.bench.lag;

import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupLag;
import io.whence.v1.GroupOffsetsServiceGrpc.GroupOffsetsServiceBlockingStub;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Simulates consumer groups that work through a backlog at steady rates while records keep
 * arriving, and compares the estimated catch-up time with the actual one. Not thread-safe.
 */
final class CatchUpRun {
  private static final String TOPIC = "live";
  private static final int PRODUCED_PER_SECOND = 100;
  private static final long TICK_MS = 100;

  /** Records per second in the slower of the two partitions. */
  private static final List<Integer> RATES = List.of(200, 225, 250);

  private final Admin admin;
  private final GroupOffsetsServiceBlockingStub whence;
  private final int seconds;
  private final Map<Integer, Long> caughtUpAtMs = new TreeMap<>();
  private long produced;

  /**
   * The records are an hour old, because a group within two minutes already counts as keeping up.
   */
  private final long firstMs = System.currentTimeMillis() - 3_600_000;

  /**
   * One group's estimated and actual catch-up time. The estimate is negative if Whence gave none.
   */
  record Result(int rate, double estimatedSeconds, double actualSeconds) {
    double error() {
      return Math.abs(estimatedSeconds - actualSeconds) / actualSeconds;
    }
  }

  /**
   * Creates a run in which the slowest group catches up after {@code seconds}. The estimate is
   * taken after a quarter of that time.
   */
  CatchUpRun(Admin admin, GroupOffsetsServiceBlockingStub whence, int seconds) {
    this.admin = admin;
    this.whence = whence;
    this.seconds = seconds;
  }

  static void createTopic(Admin admin) {
    KafkaTopics.create(admin, TOPIC, 2);
  }

  List<Result> run(String bootstrap) throws ExecutionException, InterruptedException {
    try (var producer =
        KafkaProducers.create(
            Map.of("bootstrap.servers", bootstrap),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      produceUpTo(producer, backlog());
      long startMs = System.currentTimeMillis();
      tick(producer, 0);
      while (System.currentTimeMillis() - startMs < seconds * 1000L / 4) {
        tick(producer, System.currentTimeMillis() - startMs);
        var unused = query(); // The server finds the commits in successive samples.
      }
      long estimatedAtMs = System.currentTimeMillis() - startMs;
      List<GroupLag> estimates = query();
      while (caughtUpAtMs.size() < RATES.size()) {
        tick(producer, System.currentTimeMillis() - startMs);
      }
      return RATES.stream()
          .map(rate -> result(rate, estimates.get(RATES.indexOf(rate)), estimatedAtMs))
          .toList();
    }
  }

  private Result result(int rate, GroupLag lag, long estimatedAtMs) {
    return new Result(
        rate,
        lag.getSum().hasCatchUpMs() ? lag.getSum().getCatchUpMs() / 1000.0 : -1,
        (caughtUpAtMs.get(rate) - estimatedAtMs) / 1000.0);
  }

  private long backlog() {
    return (long) seconds * (RATES.get(0) - PRODUCED_PER_SECOND);
  }

  private void tick(KafkaProducer<byte[], byte[]> producer, long elapsedMs)
      throws ExecutionException, InterruptedException {
    produceUpTo(producer, backlog() + PRODUCED_PER_SECOND * elapsedMs / 1000);
    for (int rate : RATES) {
      long consumed = rate * elapsedMs / 1000;
      Map<TopicPartition, OffsetAndMetadata> offsets =
          Map.of(
              new TopicPartition(TOPIC, 0),
              new OffsetAndMetadata(Math.min(produced, consumed * 5 / 4)),
              new TopicPartition(TOPIC, 1),
              new OffsetAndMetadata(Math.min(produced, consumed)));
      admin.alterConsumerGroupOffsets(TOPIC + rate, offsets).all().get();
      if (consumed >= produced) {
        caughtUpAtMs.putIfAbsent(rate, elapsedMs);
      }
    }
    Thread.sleep(TICK_MS);
  }

  private void produceUpTo(KafkaProducer<byte[], byte[]> producer, long endOffset) {
    for (; produced < endOffset; produced++) {
      for (int partition = 0; partition < 2; partition++) {
        var unused =
            producer.send(
                new ProducerRecord<>(
                    TOPIC,
                    partition,
                    firstMs + produced * 1000 / PRODUCED_PER_SECOND,
                    null,
                    new byte[100]));
      }
    }
    producer.flush();
  }

  private List<GroupLag> query() {
    GetGroupLagRequest.Builder request = GetGroupLagRequest.newBuilder();
    RATES.forEach(rate -> request.addQueriesBuilder().setGroup(TOPIC + rate));
    return whence.getGroupLag(request.build()).getResultsList();
  }
}
