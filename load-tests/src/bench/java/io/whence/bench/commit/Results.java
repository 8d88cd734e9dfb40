package io.whence.bench.commit;

import java.util.List;
import java.util.Optional;

/** The rows of the results table, in order. Thread safety: immutable. */
record Results(List<Result> all) {
  Results {
    all = List.copyOf(all);
  }

  Optional<Result> find(Cell cell, Result.Role role) {
    return all.stream()
        .filter(result -> result.cell().equals(cell) && result.role() == role)
        .findFirst();
  }

  /** Returns the Whence row that the other rows of the load configuration are compared with. */
  Result whence(Cell cell) {
    return find(cell, Result.Role.WHENCE).orElseThrow();
  }

  /** Returns the minimum latency of a durable commit: one fsync plus a call that writes nothing. */
  double floorMs(Cell cell, Result.Role call) {
    return find(cell, Result.Role.FSYNC).orElseThrow().sample().p50Ms()
        + find(cell, call).orElseThrow().sample().p50Ms();
  }

  /** Returns Whence's median commit latency divided by {@link #floorMs}. */
  double timesFloor(Cell cell, Result.Role call) {
    return whence(cell).sample().p50Ms() / floorMs(cell, call);
  }
}
