package io.whence.log.follower;

import io.whence.log.file.AtomicFile;
import io.whence.log.file.CheckpointLines;
import io.whence.log.file.CheckpointLines.Line;
import io.whence.log.file.Damage;
import io.whence.model.OffsetRange;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state of a replica that cannot be derived from its segments. Immutable.
 *
 * <pre>
 *   start 40 12 90 1 -                      the first four record components, in order
 *   poison 57 60 4 CRC-32C+0x1 CRC-32C+0x2  offsets [57, 60) are unreadable; then the leader epoch (- for none)
 *   unknown 61 70 - the+end none            offsets [61, 70) have an unknown transaction outcome
 * </pre>
 *
 * <p>The example shows the file format. The last two fields of a {@code poison} (corrupt range) or
 * {@code unknown} line are URL-encoded descriptions of what was expected and what was found.
 *
 * @param logStartOffset the earliest offset that a client may read, inclusive
 * @param followedFrom the first offset that was ever fetched
 * @param endOffset the log end offset when this state was written
 * @param earlierTransactionsComplete whether all transactions that began below {@code followedFrom}
 *     are known to be complete; valid only if the log still reaches {@code endOffset}
 * @param corruptRanges the unreadable ranges, by offset
 * @param unknownOutcomes the ranges whose transaction outcome is unknown
 */
record FollowedState(
    long logStartOffset,
    long followedFrom,
    long endOffset,
    boolean earlierTransactionsComplete,
    List<CorruptRange> corruptRanges,
    List<Damage> unknownOutcomes) {
  static final String FILE_NAME = "followed-checkpoint";

  private static final int FIELDS = 6;
  private static final String START = "start";
  private static final String POISON = "poison"; // The stored keyword for a corrupt range.
  private static final String UNKNOWN = "unknown";
  private static final String EMPTY_FIELD = "-";

  FollowedState {
    corruptRanges = List.copyOf(corruptRanges);
    unknownOutcomes = List.copyOf(unknownOutcomes);
  }

  /** An unreadable batch. Its leader epoch comes from the header, and is negative for none. */
  record CorruptRange(Damage damage, int leaderEpoch) {}

  /** Returns the state of a new, empty replica. */
  static FollowedState startingAt(long offset) {
    return new FollowedState(offset, offset, offset, false, List.of(), List.of());
  }

  /**
   * Reads the file if it exists.
   *
   * @param logName the name of the log in error messages
   * @throws CorruptFileException if the file is malformed
   */
  static Optional<FollowedState> read(Path directory, String logName) throws IOException {
    AtomicFile file = new AtomicFile(directory.resolve(FILE_NAME));
    FollowedState state = null;
    List<CorruptRange> corruptRanges = new ArrayList<>();
    List<Damage> unknownOutcomes = new ArrayList<>();
    for (Line line : CheckpointLines.read(file, FIELDS)) {
      switch (line.text(0)) {
        case START -> state = start(line);
        case POISON -> corruptRanges.add(new CorruptRange(damage(line, logName), epoch(line)));
        case UNKNOWN -> unknownOutcomes.add(damage(line, logName));
        default -> throw line.corrupt("start, poison or unknown", "'" + line.text(0) + "'");
      }
    }
    return Optional.ofNullable(state).map(start -> start.with(corruptRanges, unknownOutcomes));
  }

  private static FollowedState start(Line line) {
    return new FollowedState(
        line.number(1, Long.MAX_VALUE),
        line.number(2, Long.MAX_VALUE),
        line.number(3, Long.MAX_VALUE),
        line.number(4, 1) == 1,
        List.of(),
        List.of());
  }

  FollowedState with(List<CorruptRange> newCorruptRanges, List<Damage> newUnknownOutcomes) {
    return new FollowedState(
        logStartOffset,
        followedFrom,
        endOffset,
        earlierTransactionsComplete,
        newCorruptRanges,
        newUnknownOutcomes);
  }

  /**
   * Returns the state to use after part of the log was lost. The lost part may have held a
   * transaction's marker, so a transaction that was complete may be open again.
   *
   * @param firstBase the first segment's base offset; recovery cannot detect transactions that
   *     began below it
   */
  FollowedState withEarlierTransactionsUnresolved(long firstBase) {
    return new FollowedState(
        logStartOffset,
        Math.max(followedFrom, firstBase),
        endOffset,
        false,
        corruptRanges,
        unknownOutcomes);
  }

  private static Damage damage(Line line, String logName) {
    long from = line.number(1, Long.MAX_VALUE);
    OffsetRange range = new OffsetRange(from, Math.max(from, line.number(2, Long.MAX_VALUE)));
    try {
      return new Damage(range, logName, 0, decodeField(line.text(4)), decodeField(line.text(5)));
    } catch (IllegalArgumentException e) {
      throw line.corrupt("URL-encoded text", "an invalid escape");
    }
  }

  private static int epoch(Line line) {
    return line.text(3).equals(EMPTY_FIELD)
        ? FollowPosition.NO_EPOCH
        : (int) line.number(3, Integer.MAX_VALUE);
  }

  /** Replaces the file durably. */
  void write(Path directory) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(
        String.join(
            " ",
            START,
            Long.toString(logStartOffset),
            Long.toString(followedFrom),
            Long.toString(endOffset),
            earlierTransactionsComplete ? "1" : "0",
            EMPTY_FIELD));
    corruptRanges.forEach(
        corrupt -> lines.add(line(POISON, corrupt.damage(), corrupt.leaderEpoch())));
    unknownOutcomes.forEach(damage -> lines.add(line(UNKNOWN, damage, FollowPosition.NO_EPOCH)));
    CheckpointLines.write(new AtomicFile(directory.resolve(FILE_NAME)), lines);
  }

  private static String line(String kind, Damage damage, int epoch) {
    return String.join(
        " ",
        kind,
        Long.toString(damage.range().startOffset()),
        Long.toString(damage.range().endOffset()),
        epoch < 0 ? EMPTY_FIELD : Integer.toString(epoch),
        encodeField(damage.expected()),
        encodeField(damage.found()));
  }

  /** URL-encodes a field, because fields must not contain white space. */
  private static String encodeField(String text) {
    return text.isEmpty() ? EMPTY_FIELD : URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  private static String decodeField(String text) {
    return text.equals(EMPTY_FIELD) ? "" : URLDecoder.decode(text, StandardCharsets.UTF_8);
  }
}
