package io.whence.cli.group;

import io.whence.v1.CommitEntry;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options that set a commit's preconditions (guards) and metadata. Not thread-safe. */
final class CommitGuards {
  /** The committed offset that the group must currently have for the commit to succeed. */
  static final class Expectation {
    @Option(
        names = "--expect",
        paramLabel = "OFFSET",
        description = "Commit only if the current committed offset is OFFSET.")
    private @Nullable Long offset;

    @Option(names = "--expect-none", description = "Commit only if there is no committed offset.")
    private boolean none;
  }

  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private Expectation expectation = new Expectation();

  @Option(
      names = "--allow-rewind",
      description = "Allow an offset lower than the committed offset.")
  private boolean allowRewind;

  @Option(
      names = "--allow-out-of-range",
      description = "Allow an offset below the log start or above the log end.")
  private boolean allowOutOfRange;

  @Option(
      names = "--topic-id",
      paramLabel = "ID",
      description = "Commit only if the topic has this topic ID.")
  private String topicId = "";

  @Option(
      names = "--writer-epoch",
      paramLabel = "N",
      description = "Fencing epoch: fail if a writer with a higher epoch has committed.")
  private @Nullable Long writerEpoch;

  @Option(
      names = "--leader-epoch",
      paramLabel = "N",
      description = "Leader epoch of the last consumed record.")
  private @Nullable Integer leaderEpoch;

  @Option(
      names = "--metadata",
      paramLabel = "TEXT",
      description = "Metadata to store with the offset.")
  private String metadata = "";

  CommitEntry applyTo(CommitEntry.Builder entry) {
    if (expectation.offset != null) {
      entry.setExpectedOffset(expectation.offset);
    }
    if (writerEpoch != null) {
      entry.setWriterEpoch(writerEpoch);
    }
    if (leaderEpoch != null) {
      entry.setLeaderEpoch(leaderEpoch);
    }
    return entry
        .setExpectNoOffset(expectation.none)
        .setTopicId(topicId)
        .setMetadata(metadata)
        .setAllowRewind(allowRewind)
        .setAllowOutOfRange(allowOutOfRange)
        .build();
  }
}
