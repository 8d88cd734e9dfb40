package io.whence.auth;

import java.util.Locale;

/** A source, or a topic or group within it. */
public record Resource(Type type, String source, String name) {
  /** The kinds of resource that a grant lists. */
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
