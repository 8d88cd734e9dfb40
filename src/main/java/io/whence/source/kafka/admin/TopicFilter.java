package io.whence.source.kafka.admin;

import io.whence.cluster.Cluster;
import io.whence.model.TopicName;
import io.whence.model.WhenceException;
import io.whence.source.ExcludedTopic;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.Uuid;

/** Selects the topics to replicate and records why the others are excluded. Thread-safe. */
public final class TopicFilter {
  /** The metadata topic of tiered storage, which brokers do not flag as internal. */
  private static final String REMOTE_LOG_METADATA = "__remote_log_metadata";

  private final String source;
  private final Pattern include;
  private final Pattern exclude;
  private final Optional<String> stateTopic;
  private volatile Map<String, String> exclusions = Map.of();

  public TopicFilter(String source, Pattern include, Pattern exclude, Optional<String> stateTopic) {
    this.stateTopic = stateTopic;
    this.source = source;
    this.include = include;
    this.exclude = exclude;
  }

  /** Returns the names of the topics to replicate, given all topics of the cluster. */
  Set<String> select(Collection<TopicListing> topics) {
    Set<String> selected = new HashSet<>();
    Map<String, String> excluded = new HashMap<>();
    for (TopicListing topic : topics) {
      exclusionCause(topic)
          .ifPresentOrElse(
              cause -> excluded.put(topic.name(), cause), () -> selected.add(topic.name()));
    }
    exclusions = excluded;
    return selected;
  }

  /**
   * Returns whether a topic with this name would be replicated. The name alone does not show
   * whether Kafka marks a topic as internal, so a topic that has not been listed yet is assumed not
   * to be internal.
   */
  public boolean accepts(String name) {
    try {
      TopicName.requireValid(name);
    } catch (IllegalArgumentException e) {
      return false;
    }
    return !exclusions.containsKey(name)
        && exclusionCause(new TopicListing(name, Uuid.ZERO_UUID, false)).isEmpty();
  }

  public Optional<String> exclusionCause(TopicListing topic) {
    if (topic.isInternal()
        || topic.name().equals(REMOTE_LOG_METADATA)
        || topic.name().startsWith(Cluster.STATE_TOPIC_PREFIX)) {
      return Optional.of("it is internal to Kafka");
    }
    if (stateTopic.filter(topic.name()::equals).isPresent()) {
      return Optional.of("it is the state topic of this Whence cluster");
    }
    if (exclude.matcher(topic.name()).matches()) {
      return Optional.of("it matches whence.kafka." + source + ".exclude");
    }
    return include.matcher(topic.name()).matches()
        ? Optional.empty()
        : Optional.of("it does not match whence.kafka." + source + ".topics");
  }

  /**
   * Returns the error for a topic that the last call to {@link #select} excluded, or empty for any
   * other topic.
   */
  public Optional<WhenceException> exclusionError(String topic) {
    return Optional.ofNullable(exclusions.get(topic))
        .map(cause -> ExcludedTopic.error(source, topic, cause));
  }
}
