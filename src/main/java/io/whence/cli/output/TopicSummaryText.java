package io.whence.cli.output;

import io.whence.v1.TopicSummary;

/** Formats topic summaries. */
public final class TopicSummaryText {
  private TopicSummaryText() {}

  /** Returns a topic's name, partition count, source and ID. */
  public static String of(TopicSummary topic) {
    String summary =
        topic.getTopic()
            + ": "
            + Plurals.count(topic.getPartitionCount(), "partition")
            + ", source "
            + topic.getSource()
            + (topic.getTopicId().isEmpty() ? "" : ", id " + topic.getTopicId());
    return DisplayText.printable(summary);
  }
}
