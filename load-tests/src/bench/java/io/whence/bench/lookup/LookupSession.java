package io.whence.bench.lookup;

import io.whence.bench.Session;
import java.util.List;

/**
 * The concurrent callers of one system under test. Thread safety: immutable.
 *
 * @param release closes their connections
 */
record LookupSession(List<LookupCaller> callers, Runnable release) implements Session {
  LookupSession {
    callers = List.copyOf(callers);
  }

  @Override
  public void verify() {
    callers.forEach(LookupCaller::requireChecked);
  }

  @Override
  public void close() {
    release.run();
  }
}
