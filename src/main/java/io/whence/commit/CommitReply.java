package io.whence.commit;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * The results of a commit request, which are final once they are durable. For offsets that Whence
 * stores itself, the results are computed before the fsync and are provisional until it completes.
 * For offsets stored in Kafka, the results are available only after the broker responds. Immutable.
 */
public final class CommitReply {
  private final CompletableFuture<List<CommitResult>> results;
  private final BooleanSupplier replayed;
  private final CompletionStage<Void> durable;

  private CommitReply(
      CompletableFuture<List<CommitResult>> results,
      BooleanSupplier replayed,
      CompletionStage<Void> durable) {
    this.results = results;
    this.replayed = replayed;
    this.durable = durable;
  }

  /**
   * Creates a reply whose results are already known, but may not be durable yet.
   *
   * @param results one per entry, in order
   * @param replayed whether this request is a retry, whose results were stored by an earlier
   *     request with the same request ID
   * @param durable completes when the commits are on disk
   */
  public CommitReply(List<CommitResult> results, boolean replayed, CompletionStage<Void> durable) {
    this(CompletableFuture.completedFuture(List.copyOf(results)), () -> replayed, durable);
  }

  /** Creates a reply whose results arrive when the commits are durable. */
  public static CommitReply deferred(
      CompletionStage<List<CommitResult>> results, boolean replayed) {
    return deferred(results, () -> replayed);
  }

  /**
   * Creates a reply whose results arrive when the commits are durable. The {@code replayed}
   * supplier must report, once the results are available, whether the request was a retry.
   */
  public static CommitReply deferred(
      CompletionStage<List<CommitResult>> results, BooleanSupplier replayed) {
    CompletableFuture<List<CommitResult>> future = results.toCompletableFuture();
    return new CommitReply(future, replayed, future.thenAccept(done -> {}));
  }

  /** Returns whether the results are available yet, which may be before they are durable. */
  public boolean hasResults() {
    return results.isDone() && !results.isCompletedExceptionally();
  }

  /**
   * Returns the results, one for each entry, in order.
   *
   * @throws IllegalStateException if they are not known yet
   */
  public List<CommitResult> results() {
    if (!hasResults()) {
      throw new IllegalStateException("results are unavailable until the commit is durable");
    }
    return results.join();
  }

  /**
   * Returns whether the results were replayed from an earlier request with the same request ID.
   * Call this only after the results are available.
   */
  public boolean replayed() {
    return replayed.getAsBoolean();
  }

  /**
   * Completes when the commits are on disk. The results must not be sent to a client before then.
   * Fails with a {@link io.whence.model.WhenceException} if the request is rejected. Despite a
   * failure, the commits may have taken effect in two cases: the broker timed out, or a disk write
   * failed and the process died before it could truncate that write from the log.
   */
  public CompletionStage<Void> durable() {
    return durable;
  }
}
