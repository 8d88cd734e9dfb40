package io.whence.cli.output;

import io.whence.v1.TopicSummary;

/** Formats topic summaries and counts. */
public final class TopicSummaryText {
  private TopicSummaryText() {}

  /** Returns a topic's name, partition count, source and ID. */
  public static String of(TopicSummary topic) {
    String summary =
        topic.getTopic()
            + ": "
            + count(topic.getPartitionCount(), "partition")
            + ", source "
            + topic.getSource()
            + (topic.getTopicId().isEmpty() ? "" : ", id " + topic.getTopicId());
    return DisplayText.printable(summary);
  }

  /** Formats a count followed by a singular or plural noun, such as "1 record" or "3 records". */
  public static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
