package io.whence.service.request;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import io.whence.service.call.CallScope;
import io.whence.v1.Origin;
import io.whence.v1.Outcome;
import io.whence.v1.PositionKind;
import java.util.Arrays;
import java.util.Locale;

/**
 * Counts a call's results without allocating, so that metrics are updated only once per call. Not
 * thread-safe.
 */
public final class ResultTally {
  /**
   * Metric labels, indexed by protobuf enum number. A position is the kind of lookup, such as
   * earliest, latest or at or after a timestamp.
   */
  private static final String[] POSITIONS = labels(PositionKind.getDescriptor(), "POSITION_KIND_");

  private static final String[] OUTCOMES = labels(Outcome.getDescriptor(), "OUTCOME_");

  private static final String[] ORIGINS = labels(Origin.getDescriptor(), "ORIGIN_");

  private final long[] counts = new long[POSITIONS.length * OUTCOMES.length];
  private final long[] lookups = new long[ORIGINS.length];

  /**
   * Counts a failed result. The result is left out of the per-origin lookup counts, because it has
   * no {@link Origin} (such as memory, a log scan or a broker).
   */
  public void countFailure(PositionKind position) {
    count(position, Outcome.OUTCOME_FAILED, Origin.ORIGIN_UNSPECIFIED);
  }

  public void count(PositionKind position, Outcome outcome, Origin origin) {
    lookups[origin.getNumber()]++;
    counts[position.getNumber() * OUTCOMES.length + outcome.getNumber()]++;
  }

  /**
   * Counts the results at indexes {@code [from, to)}. Both arrays contain protobuf enum numbers.
   */
  public void count(PositionKind position, byte[] outcomes, byte[] origins, int from, int to) {
    int next = from;
    while (next < to) {
      int first = next;
      do {
        next++;
      } while (next < to && outcomes[next] == outcomes[first] && origins[next] == origins[first]);
      lookups[origins[first]] += next - first;
      counts[position.getNumber() * OUTCOMES.length + outcomes[first]] += next - first;
    }
  }

  public void report(CallScope scope, int partitions) {
    scope.listener().onPartitions(scope.rpc(), partitions);
    for (int i = 0; i < counts.length; i++) {
      if (counts[i] > 0) {
        String position = POSITIONS[i / OUTCOMES.length];
        String outcome = OUTCOMES[i % OUTCOMES.length];
        scope.listener().onResults(scope.rpc(), position, outcome, counts[i]);
      }
    }
    for (int i = 0; i < lookups.length; i++) {
      if (lookups[i] > 0 && i != Origin.ORIGIN_UNSPECIFIED_VALUE) {
        scope.listener().onLookups(scope.rpc(), ORIGINS[i], lookups[i]);
      }
    }
  }

  public void clear() {
    Arrays.fill(lookups, 0);
    Arrays.fill(counts, 0);
  }

  private static String[] labels(EnumDescriptor type, String prefix) {
    String[] labels = new String[type.getValues().size()];
    for (EnumValueDescriptor value : type.getValues()) {
      labels[value.getNumber()] =
          value.getNumber() == 0
              ? "none"
              : value.getName().substring(prefix.length()).toLowerCase(Locale.ROOT);
    }
    return labels;
  }
}
