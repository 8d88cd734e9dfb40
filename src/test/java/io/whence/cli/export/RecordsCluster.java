package io.whence.cli.export;

import static org.awaitility.Awaitility.await;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaProducers;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.SlowLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * A Kafka broker with unlimited retention, and helpers that write and read it with Kafka's own
 * clients.
 */
public final class RecordsCluster implements AutoCloseable {
  private final KafkaBroker broker;
  public final Admin admin;

  public RecordsCluster() {
    this(SharedBroker.borrow());
  }

  private RecordsCluster(KafkaBroker broker) {
    this.broker = broker;
    admin = broker.admin();
  }

  /** Starts a broker that allows everything except what {@link #deny} forbids. */
  public static RecordsCluster withAcls() {
    return new RecordsCluster(
        KafkaBroker.start(
            Map.of(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found", "true")));
  }

  /**
   * Starts a broker that advertises the link's port, so that the link can count all downloaded
   * bytes.
   */
  public RecordsCluster(SlowLink link) {
    broker =
        KafkaBroker.start(
            Map.of(
                "log.retention.ms",
                "-1",
                "advertised.listeners",
                "PLAINTEXT://127.0.0.1:" + link.port()));
    link.forwardTo(Utils.getPort(address()));
    admin = broker.admin();
  }

  public String address() {
    return broker.bootstrapServers();
  }

  public void create(String topic, int partitions, Map<String, String> config) {
    KafkaTopics.create(admin, new NewTopic(topic, partitions, (short) 1).configs(config));
  }

  /** Forbids one operation on a topic for all clients. */
  public void deny(String topic, AclOperation operation) throws Exception {
    ResourcePattern resource = new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL);
    AclBinding allow =
        new AclBinding(
            resource,
            new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW));
    AclBinding deny =
        new AclBinding(
            resource, new AccessControlEntry("User:*", "*", operation, AclPermissionType.DENY));
    admin.createAcls(List.of(allow, deny)).all().get();
    await()
        .until(
            () ->
                admin
                    .describeAcls(AclBindingFilter.ANY)
                    .values()
                    .get()
                    .containsAll(List.of(allow, deny)));
  }

  /** Replaces a topic with an empty one of one partition. */
  public void recreate(String topic) throws Exception {
    admin.deleteTopics(List.of(topic)).all().get();
    await().until(() -> !admin.listTopics().names().get().contains(topic));
    create(topic, 1, Map.of());
  }

  public KafkaProducer<byte[], byte[]> producer(Map<String, Object> extra) {
    Map<String, Object> settings = new HashMap<>(extra);
    settings.put("bootstrap.servers", address());
    return KafkaProducers.create(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  public void send(List<ProducerRecord<byte[], byte[]>> records) {
    try (var producer = producer(Map.of())) {
      records.forEach(producer::send);
    }
  }

  /** Returns the committed records, by partition and offset. */
  public List<ConsumerRecord<byte[], byte[]>> read(String topic) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            address(),
            "isolation.level",
            "read_committed",
            "fetch.max.wait.ms",
            10,
            "auto.offset.reset",
            "earliest");
    List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
    try (var consumer =
        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(
          consumer.partitionsFor(topic).stream()
              .map(partition -> new TopicPartition(topic, partition.partition()))
              .toList());
      consumer
          .endOffsets(consumer.assignment())
          .forEach(
              (partition, end) -> {
                while (consumer.position(partition) < end) {
                  consumer.poll(Duration.ofMillis(50)).forEach(records::add);
                }
              });
    }
    records.sort(Comparator.comparingInt(ConsumerRecord::partition));
    return records;
  }

  @Override
  public void close() {
    admin.close();
    broker.close();
  }
}
