package io.whence.commit.kafka;

import io.whence.kafka.Deadline;
import io.whence.kafka.KafkaErrors;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedForMessageFormatException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether guarded (compare-and-set) commits can use transactions. After the brokers reject a
 * transaction, Whence tries transactions again once a minute, so that it notices newly granted ACLs
 * and broker upgrades. Thread-safe.
 */
final class TransactionSupport {
  private static final Logger LOG = Logger.getLogger("io.whence");
  private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);
  private static final String CONSEQUENCE_TEXT =
      ", so a guarded commit can overwrite a concurrent commit and an atomic commit can apply"
          + " partially";

  private final String source;
  private final String prefix;

  /**
   * When to try transactions again; null unless the brokers rejected the most recent transaction.
   */
  private volatile @Nullable Deadline retryAt;

  private volatile Deadline warnUntil = Deadline.in(Duration.ZERO);
  private volatile String warning;

  /**
   * Creates a tracker. {@code prefix} is the transactional ID prefix; an empty prefix disables
   * transactions.
   */
  TransactionSupport(String source, String prefix) {
    this.source = source;
    this.prefix = prefix;
    warning = "source '" + source + "': transactions are disabled" + CONSEQUENCE_TEXT;
  }

  /**
   * Returns whether a failure means that the brokers deny or do not support transactional commits.
   */
  static boolean isRejection(KafkaException failure) {
    Throwable cause = KafkaErrors.cause(failure);
    return cause instanceof TransactionalIdAuthorizationException
        || cause instanceof UnsupportedVersionException
        || cause instanceof UnsupportedForMessageFormatException;
  }

  boolean isAvailable() {
    Deadline retry = retryAt;
    return !prefix.isEmpty() && (retry == null || retry.isExpired());
  }

  void recordRejection(KafkaException failure) {
    Throwable cause = KafkaErrors.cause(failure);
    String problem =
        cause instanceof TransactionalIdAuthorizationException
            ? "not authorized to use transactional IDs with prefix '"
                + prefix
                + "'"
                + CONSEQUENCE_TEXT
                + "; grant WRITE on these transactional IDs"
            : "the brokers do not support transactional offset commits"
                + CONSEQUENCE_TEXT
                + " ("
                + cause.getMessage()
                + ")";
    String previous = warning;
    warning = "source '" + source + "': " + problem;
    retryAt = Deadline.in(RETRY_INTERVAL);
    if (!warning.equals(previous)) {
      LOG.warn(warning);
    }
  }

  void requireEnabled() {
    if (prefix.isEmpty()) {
      throw transactionsRequiredError(
          ErrorReason.UNSUPPORTED, "set whence.kafka." + source + ".transactions=true");
    }
  }

  /**
   * Returns the client error for a transaction that the brokers rejected while Whence runs as a
   * cluster. In that mode, Whence never falls back to non-transactional commits.
   */
  WhenceException transactionsRequiredError(KafkaException failure) {
    return failure instanceof TransactionalIdAuthorizationException
        ? transactionsRequiredError(
            ErrorReason.NOT_AUTHORIZED,
            "grant Write on transactional IDs with prefix '" + prefix + "'")
        : transactionsRequiredError(
            ErrorReason.UNSUPPORTED,
            "the brokers do not support them ("
                + failure.getMessage()
                + "), so use a server without --cluster, which falls back to non-atomic commits");
  }

  private WhenceException transactionsRequiredError(ErrorReason reason, String remedy) {
    return WhenceException.of(
        reason,
        "source '"
            + source
            + "': in cluster mode, resets, guarded commits and request IDs require transactions; "
            + remedy,
        "source",
        source);
  }

  void recordSuccess() {
    retryAt = null;
  }

  /**
   * Records that a guarded commit ran without a transaction. The warning stays active for a minute,
   * so that the commit's response includes it even if another group's transaction succeeds in the
   * meantime.
   */
  void recordFallback() {
    warnUntil = Deadline.in(RETRY_INTERVAL);
  }

  List<String> warnings() {
    return prefix.isEmpty() || retryAt != null || !warnUntil.isExpired()
        ? List.of(warning)
        : List.of();
  }
}
