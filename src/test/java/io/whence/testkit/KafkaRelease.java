package io.whence.testkit;

import java.lang.module.ModuleDescriptor;
import java.util.List;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/** A broker release and configuration of the compatibility matrix. */
public record KafkaRelease(String version, Setup setup) {
  public static final List<KafkaRelease> MATRIX =
      List.of(
          new KafkaRelease("2.8.2", Setup.ZOOKEEPER),
          new KafkaRelease("2.8.2", Setup.NO_TRANSACTIONS),
          new KafkaRelease("3.2.3", Setup.ZOOKEEPER),
          new KafkaRelease("3.2.3", Setup.NO_TOPIC_IDS),
          new KafkaRelease("3.9.1", Setup.TIERED),
          new KafkaRelease(AppInfoParser.getVersion(), Setup.KRAFT));

  /** How the broker is configured. */
  public enum Setup {
    ZOOKEEPER("ZooKeeper"),
    /** ZooKeeper with inter-broker protocol 2.7. */
    NO_TOPIC_IDS("without topic IDs"),
    /** The early-access KRaft mode of Kafka 2.8, which lacks the transaction APIs. */
    NO_TRANSACTIONS("without transactions"),
    TIERED("tiered storage"),
    KRAFT("KRaft");

    private final String label;

    Setup(String label) {
      this.label = label;
    }
  }

  public boolean isBefore(String other) {
    return ModuleDescriptor.Version.parse(version).compareTo(ModuleDescriptor.Version.parse(other))
        < 0;
  }

  boolean usesZooKeeper() {
    return setup == Setup.ZOOKEEPER || setup == Setup.NO_TOPIC_IDS;
  }

  @Override
  public String toString() {
    return version + " " + setup.label;
  }
}
