import io.whence.client.WhenceClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Usage: Seek WHENCE_SERVER BOOTSTRAP_SERVER TOPIC TIME */
public final class Seek {
  public static void main(String[] args) throws Exception {
    var text = new StringDeserializer();
    try (var whence = WhenceClient.connect(args[0]);
        var consumer = new KafkaConsumer<>(Map.of("bootstrap.servers", args[1]), text, text)) {
      Map<Integer, Long> offsets = whence.offsetsForTime(args[2], Instant.parse(args[3]));
      System.out.println("offsets: " + offsets);
      consumer.assign(offsets.keySet().stream().map(p -> new TopicPartition(args[2], p)).toList());
      consumer.assignment().forEach(p -> consumer.seek(p, offsets.get(p.partition())));
      var records = consumer.poll(Duration.ofSeconds(30)).iterator();
      System.out.println("first record: " + (records.hasNext() ? records.next().offset() : "none"));
    }
  }
}
