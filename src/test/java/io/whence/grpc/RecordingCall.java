package io.whence.grpc;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The server side of a call whose client reads only when the test allows it. Thread safety:
 * thread-safe.
 */
public final class RecordingCall<R> extends FakeCall<R> {
  private final List<R> messages = new ArrayList<>();
  private int remainingCapacity = Integer.MAX_VALUE;
  private boolean completed;
  private Throwable failure;

  public synchronized List<R> messages() {
    return List.copyOf(messages);
  }

  public synchronized boolean isCompleted() {
    return completed;
  }

  public synchronized Optional<StatusRuntimeException> failure() {
    return Optional.ofNullable((StatusRuntimeException) failure);
  }

  public synchronized Optional<Status.Code> failureCode() {
    return failure().map(status -> status.getStatus().getCode());
  }

  /** Lets the client read more messages, and signals readiness. */
  public void take(int messageCount) {
    synchronized (this) {
      remainingCapacity = messageCount;
    }
    onReady.run();
  }

  /** Signals that the client has received all responses. */
  void close() {
    onClose.run();
  }

  /** Signals that the client cancelled the call. */
  public void cancel() {
    onCancel.run();
  }

  @Override
  public synchronized void onNext(R message) {
    messages.add(message);
    remainingCapacity--;
  }

  @Override
  public synchronized void onError(Throwable thrown) {
    failure = thrown;
  }

  @Override
  public synchronized void onCompleted() {
    completed = true;
  }

  @Override
  public synchronized boolean isReady() {
    return remainingCapacity > 0;
  }
}
