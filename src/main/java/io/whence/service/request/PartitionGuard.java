package io.whence.service.request;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.service.call.CallErrors;
import io.whence.service.call.CallScope;
import io.whence.v1.PartitionError;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/** Keeps the failure of one partition or consumer group from failing the whole call. Stateless. */
public final class PartitionGuard {
  private static final Logger LOG = Logger.getLogger("io.whence.grpc.PartitionGuard");

  private PartitionGuard() {}

  /**
   * Runs {@code work} and converts its failure into a result for the partition. Only {@code
   * DEADLINE_EXCEEDED} fails the whole call.
   */
  public static <A> A isolate(
      CallScope scope,
      String topic,
      int partition,
      Supplier<A> work,
      Function<PartitionError, A> toErrorResult) {
    try {
      return work.get();
    } catch (RuntimeException e) {
      return toErrorResult.apply(errorUnlessDeadlineExceeded(scope, topic, partition, e));
    }
  }

  /** Like {@link #error}, but rethrows {@code DEADLINE_EXCEEDED}. */
  public static PartitionError errorUnlessDeadlineExceeded(
      CallScope scope, String topic, int partition, RuntimeException failure) {
    if (failure instanceof WhenceException whenceException
        && whenceException.reason() == ErrorReason.DEADLINE_EXCEEDED) {
      throw failure;
    }
    return error(scope, topic, partition, failure);
  }

  /**
   * Converts a query's failure into an error for the response, or rethrows the failure if it
   * applies to the whole call.
   */
  public static PartitionError queryError(WhenceException failure) {
    return switch (failure.reason()) {
      case DEADLINE_EXCEEDED, LIMIT_EXCEEDED, NOT_READY -> throw failure;
      default -> CallErrors.partitionError(failure);
    };
  }

  /**
   * Runs {@code work} and converts its failure into a result for the consumer group. A failure that
   * applies to the whole call is rethrown.
   */
  public static <A> A isolateGroup(
      CallScope scope, String group, Supplier<A> work, Function<PartitionError, A> toErrorResult) {
    try {
      return work.get();
    } catch (WhenceException e) {
      return toErrorResult.apply(queryError(e));
    } catch (RuntimeException e) {
      scope.listener().onInternalError(scope.rpc());
      LOG.errorf(e, "group failed: rpc=%s group=%s", scope.rpc(), group);
      return toErrorResult.apply(CallErrors.partitionError(CallErrors.internal()));
    }
  }

  /** Returns the error for the client, and logs unexpected exceptions. */
  public static PartitionError error(
      CallScope scope, String topic, int partition, Throwable failure) {
    if (failure instanceof WhenceException whenceException) {
      return CallErrors.partitionError(whenceException);
    }
    scope.listener().onInternalError(scope.rpc());
    LOG.errorf(
        failure, "partition failed: rpc=%s topic=%s partition=%d", scope.rpc(), topic, partition);
    return CallErrors.partitionError(CallErrors.internal());
  }
}
