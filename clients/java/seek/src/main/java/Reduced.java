import io.whence.client.PartitionId;
import io.whence.client.SeekOnce;
import io.whence.client.StartOffsets;
import io.whence.client.WhenceClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The Java side of clients/conformance/reduced_offsets.py, which documents it. */
public final class Reduced {
  private static final Instant TIME = Instant.parse("2024-03-09T02:00:30Z");

  public static void main(String[] args) throws IOException {
    String topic = args[2];
    var topics = List.of(topic);
    try (var client = WhenceClient.connect(args[0])) {
      var start = client.startOffsets(topics, TIME).partitions();
      for (String warning : client.planReset(topic, topics, TIME).warnings()) {
        System.out.println("warning " + warning);
      }
      System.out.println("resolved " + start.size());
      System.in.read();
      System.out.println("resolved " + client.startOffsets(topics, TIME).partitions().size());
      var first = new PartitionId(topic, 0);
      consume(args[1], topic, SeekOnce.to(new StartOffsets(Map.of(first, start.get(first)))));
    }
  }

  private static void consume(String bootstrap, String topic, SeekOnce seek) {
    Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", topic);
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of(topic), seek.listener(consumer));
      while (true) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          System.out.println("record " + record.partition() + " " + record.offset());
        }
      }
    }
  }
}
