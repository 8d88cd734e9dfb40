package io.whence.commit.rules;

import io.whence.commit.CommitEntry;
import io.whence.commit.CommitRequest;
import io.whence.commit.CommitResult;
import io.whence.commit.Group;
import io.whence.commit.format.StoredResponse;
import io.whence.model.TopicId;
import io.whence.model.WhenceException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Exposes the rules for validating offset commits, so that commits to a Kafka cluster are validated
 * in the same way as commits to Whence's own offset store. Stateless.
 */
public final class CommitRules {
  private CommitRules() {}

  /**
   * Runs the checks that depend on neither the committed offsets nor the log.
   *
   * @param id the topic's current ID; null if it has none
   * @param metadataMaxChars the maximum metadata length, in UTF-16 characters
   * @throws WhenceException {@code STALE_TOPIC} or {@code METADATA_TOO_LARGE}
   */
  public static void check(CommitEntry entry, @Nullable TopicId id, int metadataMaxChars) {
    EntryChecks.requireTopicId(entry, id);
    EntryChecks.requireMetadataLength(entry, metadataMaxChars);
  }

  /**
   * Validates a request without writing anything.
   *
   * @param prechecks the result of the topic and partition checks for each entry of the request
   * @param before the group's current state
   * @param nowMs the current time, in epoch milliseconds
   * @return one result per entry, in order; the caller writes the entries whose result is {@code
   *     COMMITTED}
   */
  public static List<CommitResult> validate(
      CommitRequest request, List<EntryPrecheck> prechecks, Group before, long nowMs) {
    return List.copyOf(CommitValidation.of(request, prechecks, before, nowMs, 0).results());
  }

  /** Returns a hash of the request's contents that is stable across processes. */
  public static long fingerprint(CommitRequest request) {
    return StoredResponse.fingerprintOf(request);
  }
}
