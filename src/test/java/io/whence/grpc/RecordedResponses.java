package io.whence.grpc;

import io.grpc.Drainable;
import io.grpc.Status;
import io.whence.service.encoding.EncodedMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the responses of a call as its client would receive them. Thread safety: single-writer.
 */
public final class RecordedResponses extends FakeCall<EncodedMessage> {
  public final List<byte[]> messages = new ArrayList<>();
  int requested;
  boolean ready = true;
  public boolean completed;
  public @Nullable Throwable failure;

  /** Returns the name of the call's status code, or null if the call is still open. */
  public @Nullable String status() {
    if (completed) {
      return "OK";
    }
    return failure == null ? null : Status.fromThrowable(failure).getCode().name();
  }

  @Override
  public void onNext(EncodedMessage message) {
    if (status() != null) {
      throw new IllegalStateException("the call has ended: " + status());
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (InputStream stream = GrpcCalls.bytes(message)) {
      ((Drainable) stream).drainTo(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    messages.add(bytes.toByteArray());
  }

  @Override
  public void onError(Throwable error) {
    if (status() != null) {
      throw new IllegalStateException("the call has ended: " + status());
    }
    failure = error;
  }

  @Override
  public void onCompleted() {
    if (status() != null) {
      throw new IllegalStateException("the call has ended: " + status());
    }
    completed = true;
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public void request(int count) {
    requested += count;
  }
}
