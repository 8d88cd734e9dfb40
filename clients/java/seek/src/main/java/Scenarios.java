import io.whence.client.CallException;
import io.whence.client.CommitException;
import io.whence.client.Filter;
import io.whence.client.Guards;
import io.whence.client.LookupException;
import io.whence.client.PartitionId;
import io.whence.client.RecordsOmittedException;
import io.whence.client.Scan;
import io.whence.client.SeekOnce;
import io.whence.client.WhenceClient;
import io.whence.client.Window;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Scanner;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The Java side of clients/conformance/scenarios.py, which documents the commands. */
public final class Scenarios {
  private static final Instant TIME = Instant.parse("2024-03-09T02:00:30Z");
  private static final Map<String, Window> WINDOWS = new TreeMap<>();

  public static void main(String[] args) throws IOException {
    try (var client = WhenceClient.connect(args[0])) {
      switch (args[1]) {
        case "consume" ->
            consume(client, args[2], args[3], args[4], List.of(args).subList(5, args.length));
        case "records" -> records(client, args[2]);
        case "reset" -> reset(client, args[2], args[3]);
        case "queries" -> queries(client);
        default -> failures(client, args[2], args[3]);
      }
    }
  }

  private static void consume(
      WhenceClient client, String bootstrap, String group, String mode, List<String> topics)
      throws IOException {
    var start = client.startOffsets(topics, TIME);
    var seek = mode.equals("keep") ? SeekOnce.keepingProgress(start) : SeekOnce.to(start);
    if (mode.equals("wait")) {
      System.out.println("resolved offsets");
      System.in.read();
    }
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            bootstrap,
            "group.id",
            group,
            "heartbeat.interval.ms",
            100,
            "enable.auto.commit",
            false);
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(topics, seek.listener(consumer));
      Set<?> assignment = Set.of();
      while (System.in.available() == 0) {
        var records = consumer.poll(Duration.ofMillis(100));
        if (!consumer.assignment().equals(assignment)) {
          assignment = consumer.assignment();
          System.out.println("assigned " + assignment.size());
        }
        if (!records.isEmpty()) {
          consumer.commitSync();
          records.forEach(each -> print(each.topic(), each.partition(), each.offset()));
        }
      }
    }
  }

  private static void print(String topic, int partition, long offset) {
    System.out.println("record " + topic + " " + partition + " " + offset);
  }

  private static void records(WhenceClient connection, String topic) throws IOException {
    var client = connection.withTimeouts(Duration.ofMinutes(2), Duration.ofMinutes(2));
    var window = client.boundedWindow(List.of(topic), TIME, TIME.plusSeconds(3600));
    boolean marked = window.partitions().get(new PartitionId(topic, 0)).marks().bounded();
    System.out.println("bounded " + (marked && window.count().isEmpty()));
    boolean first = true;
    for (var record : client.records(window, Filter.ALL)) {
      print(record.topic(), record.partition(), record.offset());
      if (first) {
        System.in.read();
      }
      first = false;
    }
  }

  private static void reset(WhenceClient client, String relay, String group) throws IOException {
    try (var lossy = WhenceClient.connect(relay)) {
      var applied = lossy.applyReset(client.planReset(group, List.of("orders"), TIME));
      System.out.print("applied");
      applied.offsets().values().forEach(offset -> System.out.print(" " + offset));
      System.out.println();
    }
  }

  private static void failures(WhenceClient client, String unreachable, String group)
      throws IOException {
    var partition = new PartitionId("orders", 0);
    client.commit(
        group, Map.of(partition, 5L), new Guards(false, Map.of(partition, OptionalLong.empty())));
    var expectFour = new Guards(false, Map.of(partition, OptionalLong.of(4)));
    printReason(() -> client.commit(group, Map.of(partition, 6L), expectFour));
    printReason(() -> client.startOffsets(List.of("orders", "missing"), TIME));
    printReason(() -> client.lag("missing"));
    printReason(
        () ->
            client.applyReset(
                client.planReset(group, List.of("orders"), TIME.plusSeconds(86_400))));
    var trimmed = client.startOffsets(List.of("trimmed"), TIME).partitions();
    System.out.println(
        "deleted " + trimmed.get(new PartitionId("trimmed", 0)).marks().deletedRecords());
    var window = client.window(List.of("trimmed"), TIME, TIME.plusSeconds(3600));
    try {
      client.records(window, Filter.ALL.where("/a", "1")).forEach(System.out::println);
    } catch (RecordsOmittedException e) {
      System.out.println(e.getMessage());
    }
    try (var other = WhenceClient.connect(unreachable)) {
      other.withTimeouts(Duration.ofMillis(200), Duration.ofMinutes(10)).lag(group);
    } catch (CallException e) {
      System.out.println(e.getMessage());
    }
  }

  private static void queries(WhenceClient connection) {
    var lines = new Scanner(System.in);
    for (String line = lines.nextLine(); !line.isEmpty(); line = lines.nextLine()) {
      var words = List.of(line.split(" "));
      Map<String, String> options = new TreeMap<>();
      words.stream()
          .skip(1)
          .forEach(word -> options.put(word.split("=")[0], word.replaceFirst(".*=", "")));
      var named = connection.withSource(options.getOrDefault("source", ""));
      var chained = options.containsKey("committed") ? named.withReadCommitted() : named;
      var client =
          (options.containsKey("uncommitted") ? chained.withReadUncommitted() : chained)
              .withTimeouts(Duration.ofMinutes(2), Duration.ofMinutes(2));
      printReason(() -> describe(client, words.get(0), options));
    }
  }

  private static void describe(WhenceClient client, String topic, Map<String, String> options) {
    var start = TIME.plusSeconds(Long.parseLong(options.getOrDefault("from", "0")));
    if (options.containsKey("start")) {
      var first =
          client.startOffsets(List.of(topic), start).partitions().get(new PartitionId(topic, 0));
      printResult("offset=" + first.offset(), Map.of("future", first.marks().futureTimestamp()));
      return;
    }
    var scan = Scan.EXACT;
    var filter = Filter.ALL;
    var reader = client;
    for (var option : options.entrySet()) {
      String value = option.getValue();
      switch (option.getKey()) {
        case "lateness" -> scan = scan.maxLateness(Duration.ofSeconds(Long.parseLong(value)));
        case "bytes" -> scan = scan.bytes(Long.parseLong(value));
        case "contains" -> filter = filter.contains(value);
        case "where" -> filter = filter.where(value, "1");
        case "committed-reader" -> reader = client.withReadCommitted();
        default -> {}
      }
    }
    var end = start.plusSeconds(Long.parseLong(options.getOrDefault("for", "10")));
    var window = client.window(List.of(topic), start, end, scan);
    if (options.containsKey("saved")) {
      WINDOWS.putIfAbsent(topic, window);
      window = WINDOWS.get(topic);
    }
    printRecords(reader, window, filter);
  }

  private static void printRecords(WhenceClient reader, Window window, Filter filter) {
    var marks = window.partitions().values().iterator().next().marks();
    var found = reader.records(window, filter);
    printResult(
        "records=" + StreamSupport.stream(found.spliterator(), false).count(),
        Map.of(
            "bounded",
            window.count().isEmpty(),
            "deleted",
            window.deletedRecords(),
            "open-window",
            window.openTransaction(),
            "open-records",
            found.openTransaction(),
            "untimed",
            marks.untimedRecords() > 0,
            "compacted",
            marks.compactionCheckAge().isPresent(),
            "as-bytes",
            found.searchedAsBytes() > 0,
            "absent",
            !found.absentFields().isEmpty()));
  }

  private static void printResult(String result, Map<String, Boolean> marks) {
    var names = marks.keySet().stream().filter(marks::get).sorted();
    System.out.println(names.reduce("result " + result, (line, name) -> line + " " + name));
  }

  private static void printReason(Runnable call) {
    try {
      call.run();
    } catch (CallException e) {
      System.out.println("reason " + e.reason());
    } catch (CommitException e) {
      System.out.println("reason " + e.reason());
    } catch (LookupException e) {
      System.out.println("reason " + e.reason());
    }
  }
}
