package io.whence.reset;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TopicPartition;
import io.whence.testkit.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Moves groups to faulty mirrors, and compares the warnings with the records that are really lost.
 */
class MirrorLossRandomizedTest {
  private static final TopicPartition ORDERS = PlannerLogs.partition(0);
  private static final int LOGS = 60;

  enum Kind {
    COMPLETE,
    LATE,
    TRIMMED,
    COMPACTED,
    UNRELATED
  }

  /** A record. Its ID is its offset in the original, or -1 if the original does not have it. */
  private record Event(int id, long timeMs) {}

  private final Random random = Seeds.random();

  @ParameterizedTest
  @EnumSource
  void move_isMarkedIfItLosesARecordAndNeverIfTheMirrorIsComplete(Kind kind) {
    int losses = 0;
    for (int i = 0; i < LOGS; i++) {
      boolean ordered = random.nextBoolean();
      List<Event> original = events(ordered);
      List<Event> copy = copy(kind, original);
      int logStart = kind == Kind.TRIMMED ? random.nextInt(copy.size() + 1) : 0;
      try (PlannerLogs origin = new PlannerLogs().log(0, 0, notation(original));
          PlannerLogs mirror = new PlannerLogs().log(0, logStart, notation(copy))) {
        for (int committed = 0; committed <= original.size(); committed++) {
          origin.offsets.put("a", ORDERS, committed);
          PlannedReset plan =
              mirror
                  .plan(new ResetTarget.OfSourceGroup(origin.source, origin.group("a")), ORDERS)
                  .get(0);
          losses +=
              check(kind, ordered, original.subList(committed, original.size()), copy, plan)
                  ? 1
                  : 0;
        }
      }
    }
    assertThat(losses > LOGS).as("%s moves lost records", losses).isEqualTo(kind != Kind.COMPLETE);
  }

  @Test
  void mirrorIsBehindButHasDuplicates_isMarked() {
    try (PlannerLogs origin = new PlannerLogs().log(0, 0, "0:10 | 1:20 | 2:30");
        PlannerLogs mirror = new PlannerLogs().log(0, 0, "0:10 | 1:20 | 2:20 | 3:40")) {
      origin.offsets.put("a", ORDERS, 0);

      PlannedReset plan =
          mirror
              .plan(new ResetTarget.OfSourceGroup(origin.source, origin.group("a")), ORDERS)
              .get(0);

      assertThat(plan.warnings()).anyMatch(text -> text.contains("lacks the last unread record"));
    }
  }

  /** Returns whether the move loses a record. */
  private static boolean check(
      Kind kind, boolean ordered, List<Event> unread, List<Event> copy, PlannedReset plan) {
    List<Event> delivered = copy.subList((int) plan.target().offset(), copy.size());
    List<Event> lost = unread.stream().filter(event -> !delivered.contains(event)).toList();
    long oldestMs = unread.stream().mapToLong(Event::timeMs).min().orElse(-1);
    boolean hiddenByEqualTimestamp = delivered.contains(new Event(-1, oldestMs));
    var warnings =
        assertThat(String.join("\n", plan.warnings()))
            .as("unread %s, mirror %s, %s", unread, copy, plan);
    if (kind == Kind.COMPLETE) {
      assertThat(lost).isEmpty();
      warnings.isEmpty();
    } else if (!lost.isEmpty() && !hiddenByEqualTimestamp) {
      warnings.contains("unread records may be lost");
    }
    if (lost.isEmpty()) {
      assertThat(plan.outcome()).isEqualTo(PlanOutcome.MOVE);
    }
    if (ordered && lost.isEmpty()) {
      warnings.doesNotContain("may be lost");
    } else if (ordered && kind != Kind.UNRELATED) {
      warnings.contains("lacks " + lost.size() + " of the " + unread.size() + " records");
    }
    return !lost.isEmpty();
  }

  /** Returns records with increasing timestamps, or with late and equal ones. */
  private List<Event> events(boolean ordered) {
    return IntStream.range(0, 1 + random.nextInt(30))
        .mapToObj(id -> new Event(id, 100 + 3L * id + random.nextInt(ordered ? 3 : 20)))
        .toList();
  }

  private List<Event> copy(Kind kind, List<Event> original) {
    List<Event> copy = new ArrayList<>(original);
    switch (kind) {
      case COMPLETE -> {
        // A mirror that restarts copies some records again.
        copy.addAll(original.subList(random.nextInt(original.size() + 1), original.size()));
      }
      case LATE -> copy.subList(0, random.nextInt(copy.size())).clear();
      case TRIMMED -> {}
      case COMPACTED -> copy.subList(0, copy.size() - 1).removeIf(event -> random.nextInt(5) == 0);
      case UNRELATED -> {
        copy.clear();
        events(false).forEach(event -> copy.add(new Event(-1, event.timeMs())));
      }
    }
    if (random.nextInt(4) == 0) {
      Collections.shuffle(copy, random);
    }
    // Producers may already write to the new cluster.
    IntStream.range(0, random.nextInt(4)).forEach(i -> copy.add(new Event(-1, 1_000 + i)));
    return copy;
  }

  private static String notation(List<Event> events) {
    return IntStream.range(0, events.size())
        .mapToObj(offset -> offset + ":" + events.get(offset).timeMs())
        .collect(Collectors.joining(" | "));
  }
}
