package io.whence.lag;

/** Tracks whether a group has left a topic. Thread-safe. */
final class Subscription {
  private boolean unsubscribed;
  private boolean wasStuck;

  /**
   * A topic that the group has left stays so while the group rebalances or is stopped. A member
   * that was stuck has not left, but was evicted.
   */
  synchronized boolean isUnsubscribed(String topic, Assignments assignments) {
    return !assignments.topics().contains(topic)
        && !wasStuck
        && (assignments.isComplete() || unsubscribed);
  }

  synchronized void add(String topic, Assignments assignments, boolean isStuck) {
    wasStuck = isStuck && (wasStuck || assignments.topics().contains(topic));
    unsubscribed = isUnsubscribed(topic, assignments);
  }

  synchronized void addCommit() {
    unsubscribed = false;
  }
}
