package io.whence.log;

import io.whence.record.RecordBatch;
import io.whence.record.RecordCursor;

/** A {@link RecordVisitor} that also receives the outcome of each record's transaction. */
@FunctionalInterface
public interface OutcomeVisitor {
  /** Visits a record, and returns whether to continue. */
  boolean visit(RecordBatch batch, RecordCursor record, TransactionOutcome outcome);
}
