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
 * The persistent state of a replica (a "followed" log) that cannot be derived from its segments.
 * Immutable.
 *
 * <p>The state is stored in a text file with three kinds of lines:
 *
 * <pre>
 *   start LOG_START_OFFSET FIRST_FETCHED_OFFSET END_OFFSET EARLIER_TRANSACTIONS_COMPLETE -
 *   poison START_OFFSET END_OFFSET LEADER_EPOCH EXPECTED FOUND
 *   unknown START_OFFSET END_OFFSET - EXPECTED FOUND
 * </pre>
 *
 * <p>A {@code poison} line describes a corrupt (unreadable) offset range, and an {@code unknown}
 * line describes a range whose transaction outcome is unknown. End offsets are exclusive, and a
 * dash marks an empty field. EXPECTED and FOUND are URL-encoded descriptions of the expected and
 * the actual data. In memory, a {@link Damage} holds the range and both descriptions.
 *
 * @param logStartOffset the earliest offset that a client may read, inclusive
 * @param firstFetchedOffset the first offset that was ever fetched
 * @param endOffset the log end offset when this state was written
 * @param earlierTransactionsComplete whether all transactions that began below {@link
 *     #firstFetchedOffset} are known to be complete; valid only if the current log end offset is at
 *     least {@code endOffset}
 * @param corruptRanges the unreadable ranges, ordered by offset
 * @param unknownOutcomes the ranges whose transaction outcome is unknown
 */
record FollowedState(
    long logStartOffset,
    long firstFetchedOffset,
    long endOffset,
    boolean earlierTransactionsComplete,
    List<CorruptRange> corruptRanges,
    List<Damage> unknownOutcomes) {
  static final String FILE_NAME = "followed-checkpoint";

  private static final int FIELDS_PER_LINE = 6;
  private static final String START_KEYWORD = "start";
  private static final String CORRUPT_RANGE_KEYWORD = "poison";
  private static final String UNKNOWN_OUTCOME_KEYWORD = "unknown";
  private static final String EMPTY_FIELD = "-";

  FollowedState {
    corruptRanges = List.copyOf(corruptRanges);
    unknownOutcomes = List.copyOf(unknownOutcomes);
  }

  /**
   * The offsets of an unreadable batch. The leader epoch is taken from the batch header, and is
   * negative if the header has none.
   */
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
    for (Line line : CheckpointLines.read(file, FIELDS_PER_LINE)) {
      switch (line.text(0)) {
        case START_KEYWORD -> state = parseStartLine(line);
        case CORRUPT_RANGE_KEYWORD ->
            corruptRanges.add(new CorruptRange(parseDamage(line, logName), parseEpoch(line)));
        case UNKNOWN_OUTCOME_KEYWORD -> unknownOutcomes.add(parseDamage(line, logName));
        default -> throw line.corrupt("start, poison or unknown", "'" + line.text(0) + "'");
      }
    }
    return Optional.ofNullable(state)
        .map(start -> start.withRanges(corruptRanges, unknownOutcomes));
  }

  private static FollowedState parseStartLine(Line line) {
    return new FollowedState(
        line.number(1, Long.MAX_VALUE),
        line.number(2, Long.MAX_VALUE),
        line.number(3, Long.MAX_VALUE),
        line.number(4, 1) == 1,
        List.of(),
        List.of());
  }

  FollowedState withRanges(List<CorruptRange> newCorruptRanges, List<Damage> newUnknownOutcomes) {
    return new FollowedState(
        logStartOffset,
        firstFetchedOffset,
        endOffset,
        earlierTransactionsComplete,
        newCorruptRanges,
        newUnknownOutcomes);
  }

  /**
   * Returns the state to use after part of the log was lost. The lost part may have contained a
   * commit or abort marker, so earlier transactions can no longer be assumed to be complete.
   *
   * @param firstBaseOffset the first segment's base offset; recovery cannot detect transactions
   *     that began below it
   */
  FollowedState withEarlierTransactionsUnresolved(long firstBaseOffset) {
    return new FollowedState(
        logStartOffset,
        Math.max(firstFetchedOffset, firstBaseOffset),
        endOffset,
        false,
        corruptRanges,
        unknownOutcomes);
  }

  private static Damage parseDamage(Line line, String logName) {
    long from = line.number(1, Long.MAX_VALUE);
    OffsetRange range = new OffsetRange(from, Math.max(from, line.number(2, Long.MAX_VALUE)));
    try {
      return new Damage(range, logName, 0, decodeField(line.text(4)), decodeField(line.text(5)));
    } catch (IllegalArgumentException e) {
      throw line.corrupt("URL-encoded text", "an invalid escape");
    }
  }

  private static int parseEpoch(Line line) {
    return line.text(3).equals(EMPTY_FIELD)
        ? FollowPosition.NO_EPOCH
        : (int) line.number(3, Integer.MAX_VALUE);
  }

  /** Writes this state to the file, durably replacing the previous contents. */
  void write(Path directory) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(
        String.join(
            " ",
            START_KEYWORD,
            Long.toString(logStartOffset),
            Long.toString(firstFetchedOffset),
            Long.toString(endOffset),
            earlierTransactionsComplete ? "1" : "0",
            EMPTY_FIELD));
    corruptRanges.forEach(
        corrupt ->
            lines.add(formatLine(CORRUPT_RANGE_KEYWORD, corrupt.damage(), corrupt.leaderEpoch())));
    unknownOutcomes.forEach(
        damage -> lines.add(formatLine(UNKNOWN_OUTCOME_KEYWORD, damage, FollowPosition.NO_EPOCH)));
    CheckpointLines.write(new AtomicFile(directory.resolve(FILE_NAME)), lines);
  }

  private static String formatLine(String kind, Damage damage, int epoch) {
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
