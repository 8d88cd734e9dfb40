package io.whence.bench.commit;

import io.whence.bench.Load;
import io.whence.bench.Rounds;
import io.whence.bench.Session;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Measures every system in every load configuration, in interleaved {@link Rounds}. Thread safety:
 * immutable.
 *
 * @param peers the systems to measure by role, in table order
 * @param progress receives progress messages
 */
record Run(Plan plan, Map<Result.Role, Peer> peers, Consumer<String> progress) {
  Run {
    peers = new EnumMap<>(peers);
  }

  Results measure() throws Exception {
    progress.accept("warming up");
    for (Peer peer : peers.values()) {
      try (Session session = peer.open(plan.warmUp())) {
        Load.run(session.callers(), plan.warmUpNanos());
      }
    }
    List<Result> results = new ArrayList<>();
    for (Cell cell : plan.cells()) {
      progress.accept("partitions: " + cell.partitions() + ", callers: " + cell.callers());
      results.addAll(measure(cell));
    }
    return new Results(results);
  }

  private List<Result> measure(Cell cell) throws Exception {
    Map<Result.Role, Session> sessions = new EnumMap<>(Result.Role.class);
    try {
      for (Map.Entry<Result.Role, Peer> peer : peers.entrySet()) {
        if (peer.getValue().fits(cell)) {
          sessions.put(peer.getKey(), peer.getValue().open(cell));
        }
      }
      Rounds rounds = new Rounds(plan.rounds(), plan.cellWarmUpNanos());
      List<Result> results = new ArrayList<>();
      rounds
          .measure(sessions, role -> plan.nanos(peers.get(role)))
          .forEach(
              (role, sample) ->
                  results.add(new Result(cell, role, peers.get(role).name(cell), sample)));
      return results;
    } finally {
      sessions.values().forEach(Session::close);
    }
  }
}
