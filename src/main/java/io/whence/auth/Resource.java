package io.whence.auth;

import java.util.Locale;

/**
 * A resource that is subject to access control: a source (a configured data source, such as a Kafka
 * cluster), or a topic or consumer group in that source.
 */
public record Resource(Type type, String source, String name) {
  /** The types of resource on which a policy can grant permissions. */
  public enum Type {
    SOURCE,
    TOPIC,
    GROUP;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static Resource source(String source) {
    return new Resource(Type.SOURCE, source, source);
  }

  public static Resource topic(String source, String topic) {
    return new Resource(Type.TOPIC, source, topic);
  }

  public static Resource group(String source, String group) {
    return new Resource(Type.GROUP, source, group);
  }
}
