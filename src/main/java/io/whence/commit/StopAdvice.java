package io.whence.commit;

import java.util.List;

/** Explains why an application that seems to have stopped can still be a member of its group. */
public final class StopAdvice {
  private StopAdvice() {}

  /** Returns sentences to append to a message about active members. The list may be empty. */
  public static String of(List<Membership.Member> members) {
    return ". Pausing a consumer or a Connect sink is not enough. Kafka Streams can stay a member"
        + " after it exits, until its session ends; reset --wait waits for that"
        + Membership.staticMemberAdvice(members);
  }
}
