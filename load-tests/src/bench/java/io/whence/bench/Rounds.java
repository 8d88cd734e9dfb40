package io.whence.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Measures several systems in interleaved rounds, so that a disk or machine that slows down affects
 * all of them equally. Thread safety: immutable.
 *
 * @param count the number of rounds
 * @param warmUpNanos how long each system runs before the first round
 */
public record Rounds(int count, long warmUpNanos) {
  /**
   * Runs all rounds, and then verifies each session.
   *
   * @param sessions the session of each system, in execution order
   * @param nanos the duration of one round for a system
   * @return the medians over the rounds, in the same order
   */
  public <P> Map<P, Sample> measure(Map<P, ? extends Session> sessions, ToLongFunction<P> nanos)
      throws Exception {
    for (Session session : sessions.values()) {
      Load.run(session.callers(), warmUpNanos);
    }
    Map<P, List<Sample>> samples = new LinkedHashMap<>();
    for (int round = 0; round < count; round++) {
      for (Map.Entry<P, ? extends Session> session : sessions.entrySet()) {
        samples
            .computeIfAbsent(session.getKey(), peer -> new ArrayList<>())
            .add(Load.run(session.getValue().callers(), nanos.applyAsLong(session.getKey())));
      }
    }
    for (Session session : sessions.values()) {
      session.verify();
    }
    Map<P, Sample> medians = new LinkedHashMap<>();
    samples.forEach((peer, rounds) -> medians.put(peer, Sample.median(rounds)));
    return medians;
  }
}
