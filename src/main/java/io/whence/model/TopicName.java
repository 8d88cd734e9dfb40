package io.whence.model;

/**
 * Topic name rules. They match Kafka's, so that Kafka and Whence can both open the same log
 * directories.
 */
public final class TopicName {
  public static final int MAX_LENGTH = 249;

  public static final String GROUP_OFFSETS = "__consumer_offsets";

  public static final String TRANSACTION_STATE = "__transaction_state";

  private TopicName() {}

  /** Returns whether only the server may write to the topic, as in Kafka. */
  public static boolean isInternal(String name) {
    return name.equals(GROUP_OFFSETS) || name.equals(TRANSACTION_STATE);
  }

  /**
   * Rejects names that Kafka would reject.
   *
   * @throws IllegalArgumentException with a message that states the violated rule
   */
  public static void requireValid(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the topic name is empty");
    }
    if (name.length() > MAX_LENGTH) {
      throw new IllegalArgumentException(
          "the name has " + name.length() + " characters; the maximum is " + MAX_LENGTH);
    }
    if (name.equals(".") || name.equals("..")) {
      throw new IllegalArgumentException("'" + name + "' is not a legal topic name");
    }
    for (int i = 0; i < name.length(); i++) {
      if (!isAllowed(name.charAt(i))) {
        throw new IllegalArgumentException(
            "'" + name + "' has a character outside [a-zA-Z0-9._-] at index " + i);
      }
    }
  }

  private static boolean isAllowed(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '.'
        || c == '_'
        || c == '-';
  }
}
