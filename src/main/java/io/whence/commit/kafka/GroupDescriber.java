package io.whence.commit.kafka;

import com.google.common.collect.Lists;
import io.smallrye.mutiny.Uni;
import io.whence.commit.GroupKind;
import io.whence.commit.Membership;
import io.whence.kafka.AdminFutures;
import io.whence.kafka.Deadline;
import io.whence.kafka.connection.ReconnectingAdmin;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeShareGroupsOptions;
import org.apache.kafka.clients.admin.DescribeStreamsGroupsOptions;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Describes a batch of groups of any type. Kafka has separate describe APIs for consumer, streams
 * and share groups, and each API reports groups of the other types as not found. This class
 * therefore tries the APIs in turn. Not thread-safe.
 */
final class GroupDescriber {
  /** The admin client reports another protocol type only in this message. */
  private static final Pattern OTHER_PROTOCOL =
      Pattern.compile("is not a consumer group \\((.*)\\)\\.$");

  private final ReconnectingAdmin admin;
  private final Deadline deadline;
  private final BrokerWait wait;
  private final Map<String, Membership> memberships = new HashMap<>();
  private final Map<String, RuntimeException> failures = new HashMap<>();

  GroupDescriber(ReconnectingAdmin admin, Deadline deadline, BrokerWait wait) {
    this.admin = admin;
    this.deadline = deadline;
    this.wait = wait;
  }

  /** Describes the groups. The {@code Uni} emits this object once every group has a result. */
  Uni<GroupDescriber> run(List<String> names) {
    // Treat the group whose ID is the empty string as having no members. Consumers cannot join that
    // group, and ConsumerGroupDescribe rejects its ID.
    memberships.put("", new Membership(GroupKind.SIMPLE, Membership.State.EMPTY, List.of()));
    List<String> nonEmptyNames = names.stream().filter(name -> !name.isEmpty()).toList();
    return describe(nonEmptyNames, this::consumerGroups, KafkaMemberships::ofConsumers)
        .chain(
            remainingNames ->
                describe(remainingNames, this::streamsGroups, KafkaMemberships::ofStreams))
        .chain(
            remainingNames ->
                describe(remainingNames, this::shareGroups, KafkaMemberships::ofShare))
        .replaceWith(this);
  }

  /**
   * Returns a group's membership, or throws the exception that occurred while describing the group.
   */
  Membership membership(String name) {
    RuntimeException failure = failures.get(name);
    if (failure != null) {
      throw failure;
    }
    return memberships.getOrDefault(name, Membership.ABSENT);
  }

  /**
   * Describes groups with the API for one group type, and emits the names of the groups that were
   * not found.
   */
  private <D> Uni<List<String>> describe(
      List<String> names,
      Function<List<String>, Map<String, KafkaFuture<D>>> api,
      Function<D, Membership> convert) {
    if (names.isEmpty()) {
      return Uni.createFrom().item(names);
    }
    return describeBatches(List.of(names), api, convert)
        .replaceWith(
            () ->
                names.stream()
                    .filter(name -> !memberships.containsKey(name) && !failures.containsKey(name))
                    .toList());
  }

  /**
   * If the admin client cannot parse one group, it fails all groups in that broker's response.
   * Those are halved and described again until the faulty groups are alone.
   */
  private <D> Uni<Void> describeBatches(
      List<List<String>> batches,
      Function<List<String>, Map<String, KafkaFuture<D>>> api,
      Function<D, Membership> convert) {
    if (batches.isEmpty()) {
      return Uni.createFrom().voidItem();
    }
    return AdminCalls.send(
            wait,
            deadline,
            () -> batches.stream().map(api).toList(),
            sent -> sent.stream().flatMap(batch -> batch.values().stream()))
        .map(sent -> sent.stream().flatMap(batch -> halves(read(batch, convert)).stream()).toList())
        .chain(halves -> describeBatches(halves, api, convert));
  }

  private static List<List<String>> halves(List<String> suspects) {
    return suspects.size() < 2 ? List.of() : Lists.partition(suspects, (suspects.size() + 1) / 2);
  }

  /** Stores the results, and returns the groups whose failure another group may have caused. */
  private <D> List<String> read(
      Map<String, KafkaFuture<D>> responses, Function<D, Membership> convert) {
    List<String> suspects = new ArrayList<>();
    responses.forEach(
        (name, response) -> {
          failures.remove(name);
          try {
            memberships.put(name, convert.apply(AdminFutures.result(response)));
          } catch (GroupIdNotFoundException | UnsupportedVersionException e) {
            // The group may have another type.
          } catch (RuntimeException e) {
            RuntimeException failure = explain(name, e);
            failures.put(name, failure);
            if (!(failure instanceof ApiException || failure instanceof WhenceException)) {
              suspects.add(name);
            }
          }
        });
    return suspects;
  }

  private static RuntimeException explain(String group, RuntimeException failure) {
    Matcher protocol = OTHER_PROTOCOL.matcher(String.valueOf(failure.getMessage()));
    if (!protocol.find()) {
      return failure;
    }
    String type = protocol.group(1);
    String remedy =
        type.equals("connect")
            ? "it coordinates Kafka Connect workers, so use the sink connector's group, connect-NAME"
            : "use a group that 'whence groups' lists";
    String message =
        "group '%s' is not a consumer group (protocol type '%s'); ".formatted(group, type) + remedy;
    return WhenceException.of(
        ErrorReason.UNSUPPORTED, message, "group", group, "protocol_type", type);
  }

  private Map<String, KafkaFuture<ConsumerGroupDescription>> consumerGroups(List<String> names) {
    var options = new DescribeConsumerGroupsOptions().timeoutMs(deadline.remainingMs());
    return admin.client().describeConsumerGroups(names, options).describedGroups();
  }

  private Map<String, KafkaFuture<StreamsGroupDescription>> streamsGroups(List<String> names) {
    var options = new DescribeStreamsGroupsOptions().timeoutMs(deadline.remainingMs());
    return admin.client().describeStreamsGroups(names, options).describedGroups();
  }

  private Map<String, KafkaFuture<ShareGroupDescription>> shareGroups(List<String> names) {
    var options = new DescribeShareGroupsOptions().timeoutMs(deadline.remainingMs());
    return admin.client().describeShareGroups(names, options).describedGroups();
  }
}
