package io.whence.commit;

import io.whence.model.TopicPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An operation of {@link CommittingServer} on a group, with a one-line text form. Thread safety:
 * immutable.
 *
 * @param group the group ID; the operations of one group run sequentially
 * @param offset the offset to commit, which exceeds all earlier ones
 * @param partitions the affected partitions, in ascending order
 */
public record GroupOp(Kind kind, String group, long offset, List<Integer> partitions) {
  public static final String TOPIC = "work";
  public static final int PARTITIONS = 50;

  /** The type of operation. */
  public enum Kind {
    COMMIT,
    /** An atomic request that is rejected because of its last entry. The rejection is stored. */
    REJECTED,
    /** A non-atomic request whose last entry is rejected. */
    PARTIAL,
    DELETE,
    DELETE_GROUP
  }

  public static GroupOp random(String group, long offset, Random random) {
    List<Integer> partitions =
        new ArrayList<>(
            random
                .ints(1 + random.nextInt(random.nextInt(5) == 0 ? PARTITIONS : 4), 0, PARTITIONS)
                .distinct()
                .sorted()
                .boxed()
                .toList());
    int roll = random.nextInt(50);
    Kind kind =
        roll < 36
            ? Kind.COMMIT
            : roll < 40
                ? Kind.REJECTED
                : roll < 44 ? Kind.PARTIAL : roll < 49 ? Kind.DELETE : Kind.DELETE_GROUP;
    return new GroupOp(kind, group, offset, partitions);
  }

  boolean isCommit() {
    return kind != Kind.DELETE && kind != Kind.DELETE_GROUP;
  }

  /** Returns the commit request. Requests for even offsets have a request ID. */
  public CommitRequest request() {
    List<CommitEntry> entries = new ArrayList<>();
    for (int partition : partitions) {
      boolean last = entries.size() == partitions.size() - 1;
      boolean rejected = kind != Kind.COMMIT && last;
      entries.add(
          new CommitEntry(
              partition(partition),
              offset,
              7,
              metadata(),
              rejected ? new Expected.Offset(1) : Expected.ANYTHING,
              -1,
              null,
              false,
              true));
    }
    return new CommitRequest(
        group,
        entries,
        hasId() ? "request-" + offset : "",
        kind != Kind.PARTIAL,
        false,
        "writer of " + group,
        ChangeCause.COMMIT);
  }

  String metadata() {
    return "offset " + offset;
  }

  boolean hasId() {
    return isCommit() && offset % 2 == 0;
  }

  public List<TopicPartition> topicPartitions() {
    return partitions.stream().map(GroupOp::partition).toList();
  }

  static TopicPartition partition(int number) {
    return new TopicPartition(TOPIC, number);
  }

  /** Returns the group's offsets after the operation, by partition. */
  SortedMap<Integer, Long> appliedTo(Map<Integer, Long> before) {
    SortedMap<Integer, Long> after = new TreeMap<>(before);
    switch (kind) {
      case COMMIT -> partitions.forEach(partition -> after.put(partition, offset));
      case PARTIAL ->
          partitions
              .subList(0, partitions.size() - 1)
              .forEach(partition -> after.put(partition, offset));
      case REJECTED -> {}
      case DELETE -> partitions.forEach(after::remove);
      case DELETE_GROUP -> after.clear();
    }
    return after;
  }

  /** Formats a commit's results as one line. */
  public static String textOf(CommitReply reply) {
    return reply.results().stream()
        .map(
            result ->
                result.outcome()
                    + ":"
                    + result.previousOffset()
                    + ":"
                    + result.currentOffset()
                    + result.failure().map(failure -> ":" + failure.reason()).orElse(""))
        .collect(Collectors.joining(","));
  }

  public String toLine() {
    return kind
        + " "
        + group
        + " "
        + offset
        + " "
        + partitions.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  static GroupOp parse(String line) {
    String[] words = line.split(" ");
    return new GroupOp(
        Kind.valueOf(words[0]),
        words[1],
        Long.parseLong(words[2]),
        Arrays.stream(words[3].split(",")).map(Integer::valueOf).toList());
  }

  /** Returns the groups that a committing thread uses. */
  public static List<String> groupsOf(int thread) {
    return IntStream.range(0, 3).mapToObj(i -> "kept-" + thread + "-" + i).toList();
  }
}
