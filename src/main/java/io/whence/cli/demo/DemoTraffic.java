package io.whence.cli.demo;

import com.google.protobuf.ByteString;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendRequest;
import io.whence.v1.Compression;
import io.whence.v1.RecordData;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/**
 * Generates four days of order records for a fictional shop in Shanghai. Traffic is low at night
 * and peaks in the afternoon, and some records arrive out of timestamp order. The output is
 * deterministic for a given current time, and no timestamp is in the future. Not thread-safe.
 */
final class DemoTraffic {
  static final int PARTITIONS = 12;

  /** A partition without records in the last 60 hours. */
  static final int IDLE_PARTITION = 9;

  /** A partition that receives records only at night. */
  static final int NIGHTLY_PARTITION = 10;

  /** A partition without any records. */
  static final int EMPTY_PARTITION = 11;

  private static final ZoneId ZONE = ZoneId.of("Asia/Shanghai");
  private static final Duration TOTAL_DURATION = Duration.ofDays(4);
  private static final Duration IDLE_DURATION = Duration.ofHours(60);
  private static final long SEED = 20_240_309L;
  private static final int BATCH_RECORDS = 500;
  // Orders per minute, for each hour of the day.
  private static final int[] ORDERS_PER_MINUTE = {
    2, 1, 1, 0, 0, 1, 2, 4, 8, 11, 13, 14, 12, 10, 11, 13, 12, 11, 12, 14, 15, 12, 8, 4
  };
  private static final int RUSH_HOUR = 15;
  private static final int RUSH_FACTOR = 5;

  private record Order(long arrivalMs, long timestampMs, int partition, int number) {}

  private final Random random = new Random(SEED);
  private final Instant now;

  DemoTraffic(Instant now) {
    this.now = now;
  }

  /** Returns the Append requests for all records, in the order in which they must be sent. */
  List<AppendRequest> requests(String source, String topic) {
    List<List<AppendEntry>> batches = new ArrayList<>();
    for (List<Order> orders : byPartition(orders())) {
      batches.add(batches(topic, orders));
    }
    List<AppendRequest> requests = new ArrayList<>();
    for (int round = 0; ; round++) {
      AppendRequest.Builder request = AppendRequest.newBuilder().setSource(source);
      for (List<AppendEntry> partitionBatches : batches) {
        if (round < partitionBatches.size()) {
          request.addEntries(partitionBatches.get(round));
        }
      }
      if (request.getEntriesCount() == 0) {
        return requests;
      }
      requests.add(request.build());
    }
  }

  private List<Order> orders() {
    List<Order> orders = new ArrayList<>();
    Instant start = now.minus(TOTAL_DURATION);
    for (Instant minute = start; minute.isBefore(now); minute = minute.plusSeconds(60)) {
      ZonedDateTime local = minute.atZone(ZONE);
      for (int i = random.nextInt(2 * rate(local) + 1); i > 0; i--) {
        add(
            orders,
            minute.toEpochMilli() + random.nextInt(60_000),
            random.nextInt(IDLE_PARTITION + 1));
      }
      if (local.getHour() == 2 && local.getMinute() < 20) {
        add(orders, minute.toEpochMilli() + random.nextInt(1_000), NIGHTLY_PARTITION);
      }
    }
    orders.sort(Comparator.comparingLong(Order::arrivalMs));
    return orders;
  }

  private static int rate(ZonedDateTime local) {
    int rate = ORDERS_PER_MINUTE[local.getHour()];
    boolean rush =
        local.getHour() == RUSH_HOUR && local.getMinute() >= 20 && local.getMinute() < 35;
    return rush ? rate * RUSH_FACTOR : rate;
  }

  private void add(List<Order> orders, long timestampMs, int partition) {
    long arrivalMs = timestampMs + delayMs();
    boolean idle =
        partition == IDLE_PARTITION && timestampMs > now.minus(IDLE_DURATION).toEpochMilli();
    if (arrivalMs < now.toEpochMilli() && !idle) {
      orders.add(new Order(arrivalMs, timestampMs, partition, random.nextInt(1_000_000)));
    }
  }

  /**
   * Returns a random arrival delay. Most orders arrive almost immediately, 10% are delayed by up to
   * 20 seconds, and 1% by up to 15 minutes.
   */
  private long delayMs() {
    int percentile = random.nextInt(100);
    if (percentile == 0) {
      return random.nextInt(15 * 60_000);
    }
    return percentile <= 10 ? random.nextInt(20_000) : random.nextInt(300);
  }

  private static List<List<Order>> byPartition(List<Order> orders) {
    List<List<Order>> byPartition = new ArrayList<>();
    for (int i = 0; i < PARTITIONS; i++) {
      byPartition.add(new ArrayList<>());
    }
    orders.forEach(order -> byPartition.get(order.partition()).add(order));
    return byPartition;
  }

  private static List<AppendEntry> batches(String topic, List<Order> orders) {
    List<AppendEntry> batches = new ArrayList<>();
    for (int from = 0; from < orders.size(); from += BATCH_RECORDS) {
      AppendEntry.Builder batch =
          AppendEntry.newBuilder()
              .setTopic(topic)
              .setPartition(orders.get(from).partition())
              .setCompression(Compression.COMPRESSION_LZ4);
      orders
          .subList(from, Math.min(orders.size(), from + BATCH_RECORDS))
          .forEach(order -> batch.addRecords(record(order)));
      batches.add(batch.build());
    }
    return batches;
  }

  private static RecordData record(Order order) {
    String value =
        "{\"order\":" + order.number() + ",\"yuan\":" + (order.number() % 900 + 100) / 10.0 + "}";
    return RecordData.newBuilder()
        .setKey(ByteString.copyFromUtf8("customer-" + order.number() % 5_000))
        .setValue(ByteString.copyFromUtf8(value))
        .setTimestampMs(order.timestampMs())
        .build();
  }
}
