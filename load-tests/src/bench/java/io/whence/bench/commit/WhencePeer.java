package io.whence.bench.commit;

import io.whence.bench.Channels;
import io.whence.bench.Session;
import io.whence.model.TopicPartition;
import java.util.List;
import java.util.stream.IntStream;

/** CommitOffset over gRPC. Thread safety: immutable. */
record WhencePeer(CommitServer server, Kind kind) implements Peer {
  /** How callers map to groups, and whether they commit. */
  enum Kind {
    /** Each caller commits for a group of its own. */
    OWN_GROUPS("Whence: CommitOffset, one group per caller"),
    /** Like {@link #OWN_GROUPS}, with separate groups for the main table. */
    BULK("Whence: CommitOffset"),
    /** All callers commit for one group, each for partitions of its own. */
    ONE_GROUP("Whence: CommitOffset, one group for all callers"),
    /** Each caller sends dry runs for its own group. */
    DRY_RUN("no-op, same entries: CommitOffset with dry_run");

    private final String title;

    Kind(String title) {
      this.title = title;
    }
  }

  @Override
  public String name(Cell cell) {
    return kind.title;
  }

  @Override
  public boolean isBrief() {
    return kind == Kind.DRY_RUN;
  }

  @Override
  public boolean fits(Cell cell) {
    // With one caller, ONE_GROUP would duplicate OWN_GROUPS.
    return kind != Kind.ONE_GROUP
        || cell.callers() > 1 && cell.partitions() * cell.callers() <= server.partitionCount();
  }

  @Override
  public Session open(Cell cell) {
    Channels channels = Channels.open(server.port(), cell.callers());
    List<CommitCaller> callers =
        IntStream.range(0, cell.callers())
            .mapToObj(i -> new CommitCaller(channels.of(i), group(cell, i), partitions(cell, i)))
            .toList();
    if (kind == Kind.DRY_RUN) {
      callers.forEach(CommitCaller::useDryRun);
    } else {
      callers.forEach(caller -> caller.stayWithin(CommitServer.RECORDS, true));
    }
    return new CommitSession(channels, callers, kind != Kind.DRY_RUN);
  }

  private String group(Cell cell, int caller) {
    String name =
        (kind == Kind.BULK ? "bulk-" : "load-") + cell.partitions() + "-" + cell.callers();
    return kind == Kind.ONE_GROUP ? name : name + "-" + caller;
  }

  private List<TopicPartition> partitions(Cell cell, int caller) {
    int first = kind == Kind.ONE_GROUP ? cell.partitions() * caller : 0;
    return IntStream.range(first, first + cell.partitions()).mapToObj(server::partition).toList();
  }

  /** Callers over shared connections. Thread safety: immutable. */
  private record CommitSession(Channels channels, List<CommitCaller> callers, boolean commits)
      implements Session {
    @Override
    public void verify() {
      if (commits) {
        callers.forEach(CommitCaller::verify);
      }
    }

    @Override
    public void close() {
      channels.close();
    }
  }
}
