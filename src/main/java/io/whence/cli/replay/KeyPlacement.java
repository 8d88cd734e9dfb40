package io.whence.cli.replay;

import com.google.protobuf.ByteString;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.Plurals;
import io.whence.v1.TopicSummary;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the keys of a replay belong in the destination, from a {@link KeySample} of it. A
 * rule fits if it explains every sampled key. Not thread-safe.
 */
final class KeyPlacement {
  private static final String REMEDY = "choose the producers' rule with --partitioner";

  private final TopicSummary topic;
  private final KeySample sample;

  /** The rules that may be right, in order of preference. Empty if none fits. */
  private final List<KeyPartitioner> rules;

  /** Why the first rule was chosen, as the end of a sentence. */
  private final String reason;

  private KeyPlacement(
      TopicSummary topic, KeySample sample, List<KeyPartitioner> rules, String reason) {
    this.topic = topic;
    this.sample = sample;
    this.rules = rules;
    this.reason = reason;
  }

  /** Returns the placement that the sample shows. Without any sampled key, no rule fits. */
  static KeyPlacement observed(TopicSummary topic, KeySample sample) {
    List<KeyPartitioner> rules =
        Arrays.stream(KeyPartitioner.values())
            // With two partitions, both FNV-1a rules use only the lowest bit, and are the same.
            .filter(rule -> rule != KeyPartitioner.fnv1a_reference || topic.getPartitionCount() > 2)
            .filter(rule -> sample.size() > 0 && sample.countFitting(rule) == sample.size())
            .toList();
    String quantity = sample.size() == 1 ? "the " : "all ";
    return new KeyPlacement(
        topic, sample, rules, "which fits " + quantity + describe(topic, sample));
  }

  /**
   * Returns the placement for a new replay by key.
   *
   * @param requested the value of --partitioner
   * @param warnings receives sentences whose subject is the topic, without that subject
   * @throws IOException if a temporary failure has left the sample empty
   */
  static KeyPlacement choose(
      TopicSummary topic,
      KeySample sample,
      @Nullable KeyPartitioner requested,
      Consumer<String> warnings)
      throws IOException {
    if (requested != null) {
      long misfits = sample.size() - sample.countFitting(requested);
      if (misfits > 0) {
        warnings.accept(
            "has %s of %s sampled keys in other partitions than --partitioner %s gives them"
                .formatted(misfits, sample.size(), requested));
      }
      return new KeyPlacement(topic, sample, List.of(requested), "as --partitioner specifies");
    }
    if (sample.size() > 0) {
      return observed(topic, sample);
    }
    if (!sample.problem().isEmpty() && !sample.isUnreadable()) {
      throw new IOException(
          "cannot sample the keys of %s (%s); retry, or %s"
              .formatted(topic.getTopic(), sample.problem(), REMEDY));
    }
    if (topic.getPartitionCount() > 1) {
      warnings.accept(
          (sample.isUnreadable()
                  ? "cannot be read (" + sample.problem() + ")"
                  : "has no keys from its own producers to sample")
              + ", so the replay assumes murmur2; if they are not Java clients, "
              + REMEDY);
    }
    return new KeyPlacement(
        topic, sample, List.of(KeyPartitioner.murmur2), "because no key was sampled");
  }

  /** Returns the placement of a resumed replay by key. */
  static KeyPlacement resumed(TopicSummary topic, KeyPartitioner rule) {
    return new KeyPlacement(
        topic, new KeySample(topic.getPartitionCount()), List.of(rule), "as in the first run");
  }

  private static String describe(TopicSummary topic, KeySample sample) {
    return Plurals.count(sample.size(), "key") + " sampled from " + topic.getTopic();
  }

  /** Returns a rule that agrees with every result of {@link #partition}. */
  KeyPartitioner rule() {
    return rules.isEmpty() ? KeyPartitioner.murmur2 : rules.get(0);
  }

  /** Returns whether {@link #partition} accepts every key. */
  boolean isCertain() {
    return rules.size() == 1;
  }

  /** Names the rule and the evidence for it, unless the rule makes no difference. */
  Optional<String> summary() {
    if (rules.isEmpty() || topic.getPartitionCount() == 1) {
      return Optional.empty();
    }
    return Optional.of(
        "Keys are placed by %s, %s.%s"
            .formatted(
                rule().describe(),
                reason,
                isCertain() ? "" : " Other rules that fit place these records alike."));
  }

  /** Returns the partition of a keyed record, or throws if the sample does not determine it. */
  int partition(ReplayRecord copy) {
    if (rules.isEmpty()) {
      throw new BadInputException(
          "--partitioner",
          ("no known rule fits the %s (%s); its producers may use a custom or several partitioners,"
                  + " or partitions were added; %s")
              .formatted(describe(topic, sample), describeFit(), REMEDY));
    }
    ByteString key = copy.data().getKey();
    int partition = rule().partition(key, topic.getPartitionCount());
    for (int i = 1; i < rules.size(); i++) {
      if (rules.get(i).partition(key, topic.getPartitionCount()) != partition) {
        throw new BadInputException(
            "--partitioner",
            "%s: %s and %s both fit the %s, but place this record's key differently; %s"
                .formatted(copy.location(), rule(), rules.get(i), describe(topic, sample), REMEDY));
      }
    }
    return partition;
  }

  private String describeFit() {
    return Arrays.stream(KeyPartitioner.values())
        .map(rule -> rule + " fits " + sample.countFitting(rule))
        .collect(Collectors.joining(", "));
  }

  /** Returns whether the sample shows that the producers put this key in another partition. */
  boolean isMisplaced(ByteString key, int partition) {
    if (sample.size() == 0 || key.isEmpty()) {
      return false;
    }
    Set<Integer> sampled = sample.partitionsOf(key);
    if (!sampled.isEmpty()) {
      return !sampled.contains(partition);
    }
    for (KeyPartitioner rule : rules) {
      if (rule.partition(key, topic.getPartitionCount()) == partition) {
        return false;
      }
    }
    return !rules.isEmpty();
  }
}
