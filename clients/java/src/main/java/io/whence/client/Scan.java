package io.whence.client;

import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ScanOptions;
import java.time.Duration;

/** Limits what a window downloads from offsets that the server has not indexed. Immutable. */
public final class Scan {
  /** Fails beyond the scan budget. */
  public static final Scan EXACT = new Scan(ResolveWindowRequest.newBuilder());

  /** Marks a range as bounded if it exceeds the scan budget. */
  public static final Scan BOUNDED =
      new Scan(EXACT.request().setScan(ScanOptions.newBuilder().setAllowBounded(true)));

  private final ResolveWindowRequest request;

  private Scan(ResolveWindowRequest.Builder request) {
    this.request = request.build();
  }

  /**
   * Ends the search for late records that far past the window, also for its records. Implies {@link
   * #BOUNDED}.
   */
  public Scan maxLateness(Duration lateness) {
    return new Scan(request().setMaxLatenessMs(lateness.toMillis()));
  }

  /** Replaces the server's scan budget. */
  public Scan bytes(long budget) {
    return new Scan(request().setScan(request.getScan().toBuilder().setMaxBytes(budget)));
  }

  ResolveWindowRequest.Builder request() {
    return request.toBuilder();
  }
}
