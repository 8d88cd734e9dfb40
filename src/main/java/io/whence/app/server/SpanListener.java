package io.whence.app.server;

import io.whence.service.call.CallListener;

/**
 * Forwards the events of a gRPC call to another listener, and records the partition and outcome
 * counts in the call's tracing span. Thread-safe.
 */
final class SpanListener implements CallListener {
  private final CallSpan span;
  private final CallListener listener;

  SpanListener(CallSpan span, CallListener listener) {
    this.span = span;
    this.listener = listener;
  }

  @Override
  public void onResults(String rpc, String position, String outcome, long count) {
    span.outcomes(outcome, count);
    listener.onResults(rpc, position, outcome, count);
  }

  @Override
  public void onLookups(String rpc, String path, long count) {
    listener.onLookups(rpc, path, count);
  }

  @Override
  public void onPartitions(String rpc, int count) {
    span.partitions(count);
    listener.onPartitions(rpc, count);
  }

  @Override
  public void onCommits(String result, int count) {
    span.outcomes(result, count);
    listener.onCommits(result, count);
  }

  @Override
  public void onAppends(String result, int count) {
    span.outcomes(result, count);
    listener.onAppends(result, count);
  }

  @Override
  public void onOverload(String rpc) {
    listener.onOverload(rpc);
  }

  @Override
  public void onAbandoned(String rpc) {
    listener.onAbandoned(rpc);
  }

  @Override
  public void onInternalError(String rpc) {
    listener.onInternalError(rpc);
  }
}
