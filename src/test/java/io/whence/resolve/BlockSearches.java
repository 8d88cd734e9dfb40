package io.whence.resolve;

import io.whence.log.LogSnapshot;
import io.whence.model.Cancellation;
import io.whence.model.IsolationLevel;
import io.whence.model.Position;
import io.whence.model.Resolution;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;

/** Resolves lookups from the log alone, as for a segment whose timeline file is unusable. */
final class BlockSearches {
  private BlockSearches() {}

  static Resolution resolve(LogSnapshot log, Position position, IsolationLevel isolation) {
    return new PositionResolver(new IndexSearch(log, isolation, Cancellation.NONE))
        .resolve(position);
  }

  static WindowResolution resolve(LogSnapshot log, TimeWindow window, IsolationLevel isolation) {
    return new WindowResolver(new IndexSearch(log, isolation, Cancellation.NONE), window).resolve();
  }
}
