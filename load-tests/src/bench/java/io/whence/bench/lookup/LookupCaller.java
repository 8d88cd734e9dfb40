package io.whence.bench.lookup;

import io.whence.bench.Caller;
import java.util.BitSet;
import java.util.List;

/**
 * Sends the lookup requests in round-robin order, and verifies the first response to each. Thread
 * safety: single-writer.
 */
final class LookupCaller implements Caller {
  private final LookupClient client;
  private final List<LookupRequest> lookups;
  private final String systemName;
  private final BitSet checked = new BitSet();
  private int next;

  /**
   * Creates a caller.
   *
   * @param systemName the system under test, for error messages
   * @param start the starting index, so that concurrent callers send different requests
   */
  LookupCaller(LookupClient client, List<LookupRequest> lookups, String systemName, int start) {
    this.client = client;
    this.lookups = List.copyOf(lookups);
    this.systemName = systemName;
    this.next = start % lookups.size();
  }

  @Override
  public void prepare() {
    next = (next + 1) % lookups.size();
  }

  @Override
  public void call() throws Exception {
    client.send(next);
  }

  @Override
  public void check() {
    if (!checked.get(next)) {
      try {
        lookups.get(next).check(client.offsets(), systemName);
      } catch (WrongResultException e) {
        throw e;
      } catch (Exception e) {
        throw new WrongResultException(systemName + ": cannot parse the response: " + e);
      }
      checked.set(next);
    }
  }

  /** Throws unless at least one response was checked. */
  void requireChecked() {
    if (checked.isEmpty()) {
      throw new IllegalStateException(systemName + ": no response was checked");
    }
  }
}
