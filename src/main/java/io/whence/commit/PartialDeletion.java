package io.whence.commit;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Handles an OffsetDelete request that failed for only some partitions. The offsets that were
 * deleted are attached to the error, so that the caller can still report them.
 */
public final class PartialDeletion {
  private static final String KEY = "deleted_offsets";

  private PartialDeletion() {}

  /** Adds the deleted offsets, keyed by {@code topic-partition}, to a failure. */
  public static WhenceException annotate(WhenceException failure, Map<String, Long> deleted) {
    if (deleted.isEmpty()) {
      return failure;
    }
    List<String> metadata =
        new ArrayList<>(List.of(KEY, Joiner.on(',').withKeyValueSeparator('=').join(deleted)));
    failure.metadata().forEach((key, value) -> metadata.addAll(List.of(key, value)));
    return WhenceException.of(
        failure.reason(),
        failure.getMessage() + "; " + deleted.size() + " other offsets were deleted",
        metadata.toArray());
  }

  /** Returns the offsets that {@link #annotate} added, if any. */
  public static Map<String, Long> deletedOffsets(WhenceException failure) {
    String text = failure.metadata().get(KEY);
    return text == null
        ? Map.of()
        : Maps.transformValues(
            Splitter.on(',').withKeyValueSeparator('=').split(text), Long::valueOf);
  }
}
