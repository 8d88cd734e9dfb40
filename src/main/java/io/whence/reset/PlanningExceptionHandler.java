package io.whence.reset;

import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;

/** Handles unexpected exceptions thrown while planning the offset reset of a partition. */
@FunctionalInterface
public interface PlanningExceptionHandler {
  /** Reports the exception on the server, and returns the error to send to the client. */
  WhenceException report(TopicPartition partition, RuntimeException exception);
}
