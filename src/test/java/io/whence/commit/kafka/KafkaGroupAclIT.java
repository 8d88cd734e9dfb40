package io.whence.commit.kafka;

import static io.whence.commit.kafka.GroupBroker.await;
import static io.whence.commit.kafka.GroupBroker.commit;
import static io.whence.commit.kafka.GroupBroker.committed;
import static io.whence.commit.kafka.Writes.anywhere;
import static io.whence.commit.kafka.Writes.inTopic;
import static io.whence.commit.kafka.Writes.request;
import static io.whence.commit.kafka.Writes.swap;
import static io.whence.commit.kafka.Writes.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.commit.CommitOutcome;
import io.whence.commit.CommitResult;
import io.whence.commit.DescribedGroups;
import io.whence.commit.Expected;
import io.whence.commit.Group;
import io.whence.commit.Membership;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import io.whence.source.BrokerWait;
import io.whence.testkit.KafkaAcls;
import io.whence.testkit.Tags;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Group operations on a broker whose ACLs restrict this server. */
@Tag(Tags.SLOW)
class KafkaGroupAclIT {
  private static final String DENIED_TOPIC = "closed";
  private static final String DENIED_GROUP = "secret";
  private static final String DENIED_PREFIX = "forbidden-";

  private static GroupBroker cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        GroupBroker.start(
            Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true"));
    cluster.createTopic(DENIED_TOPIC);
    KafkaAcls.create(
        cluster.admin,
        List.of(
            denied(ResourceType.TOPIC, DENIED_TOPIC, PatternType.LITERAL, AclOperation.READ),
            allowed(ResourceType.TOPIC, DENIED_TOPIC, AclOperation.DESCRIBE),
            denied(
                ResourceType.TOPIC, OffsetsHistory.TOPIC, PatternType.LITERAL, AclOperation.READ),
            denied(
                ResourceType.TOPIC, "__whence-state-closed", PatternType.LITERAL, AclOperation.ALL),
            allowed(ResourceType.TOPIC, "__whence-state-minimal", AclOperation.CREATE),
            allowed(ResourceType.TOPIC, "__whence-state-minimal", AclOperation.READ),
            allowed(ResourceType.TOPIC, "__whence-state-minimal", AclOperation.WRITE),
            allowed(ResourceType.TRANSACTIONAL_ID, "whence-minimal", AclOperation.WRITE),
            allowed(ResourceType.GROUP, "minimal", AclOperation.READ),
            denied(ResourceType.GROUP, DENIED_GROUP, PatternType.LITERAL, AclOperation.ALL),
            denied(
                ResourceType.TRANSACTIONAL_ID,
                DENIED_PREFIX,
                PatternType.PREFIXED,
                AclOperation.ALL)));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void transactionalIdUnauthorized_commitsWithoutTransactionAndWarns() {
    KafkaGroupOffsets offsets = cluster.open(GroupBroker.TIMEOUT, DENIED_PREFIX);
    assertThat(offsets.warnings()).isEmpty();

    assertThat(commit(offsets, request("plain", write(0, 5))).get(0).outcome())
        .isEqualTo(CommitOutcome.COMMITTED);
    CommitResult rejected =
        commit(offsets, request("plain", swap(0, new Expected.Offset(4), 6))).get(0);

    assertThat(rejected.failure().orElseThrow().reason()).isEqualTo(ErrorReason.CONFLICT);
    assertThat(committed(offsets, "plain", 0)).isEqualTo(5);
    assertThat(offsets.warnings())
        .singleElement()
        .asString()
        .contains("cluster", DENIED_PREFIX, "transactional");
  }

  @Test
  void transactionsDisabled_stillRejectsOffsetRewindAndWarnsOnlyInCommitResponses() {
    KafkaGroupOffsets offsets = cluster.open(GroupBroker.TIMEOUT, "");
    commit(offsets, request("unwanted", write(0, 5)));
    CommitResult rejected = commit(offsets, request("unwanted", write(0, 4))).get(0);
    assertThat(rejected.failure().orElseThrow().reason()).isEqualTo(ErrorReason.REGRESSION);
    assertThat(offsets.warnings()).isEmpty();
    assertThat(offsets.commitWarnings()).singleElement().asString().contains("are disabled");
  }

  @Test
  void commitIncludingUnauthorizedTopic_failsOnlyForThatTopic() {
    KafkaGroupOffsets offsets = cluster.open();
    for (boolean guarded : List.of(true, false)) {
      var permitted = guarded ? write(0, 5) : anywhere(0, 5);
      List<CommitResult> results =
          commit(
              offsets,
              request("topics-" + guarded, permitted, inTopic(permitted, DENIED_TOPIC, null)));
      assertThat(results.get(0).error()).isNull();
      WhenceException rejection = results.get(1).failure().orElseThrow();
      assertThat(rejection.reason()).isEqualTo(ErrorReason.NOT_AUTHORIZED);
      assertThat(rejection.metadata()).containsEntry("topic", DENIED_TOPIC);
    }
  }

  @Test
  void noReadAclOnOffsetsTopic_onlyHistoryReadsFail() {
    KafkaGroupOffsets offsets = cluster.open();
    commit(offsets, request("known", write(0, 5)));
    assertThat(committed(offsets, "known", 0)).isEqualTo(5);
    assertThatThrownBy(() -> offsets.histories("known", 5, Cancellation.NONE))
        .isInstanceOfSatisfying(
            WhenceException.class,
            rejection -> assertThat(rejection.reason()).isEqualTo(ErrorReason.NOT_AUTHORIZED))
        .hasMessageContainingAll("known", OffsetsHistory.TOPIC, "READ");
  }

  @Test
  void unauthorizedGroup_isRejectedAndNotListed() {
    KafkaGroupOffsets offsets = cluster.open();
    commit(offsets, request("open", write(0, 5)));
    for (ThrowingCallable work :
        List.<ThrowingCallable>of(
            () -> commit(offsets, request(DENIED_GROUP, write(0, 5))),
            () -> commit(offsets, request(DENIED_GROUP, anywhere(0, 5))),
            () -> offsets.group(DENIED_GROUP),
            () -> await(offsets.deleteGroup(DENIED_GROUP, Cancellation.NONE)))) {
      assertThatThrownBy(work)
          .isInstanceOfSatisfying(
              WhenceException.class,
              e -> {
                assertThat(e.reason()).as(e.getMessage()).isEqualTo(ErrorReason.NOT_AUTHORIZED);
                assertThat(e.metadata()).containsEntry("group", DENIED_GROUP);
              });
    }
    assertThat(offsets.groups())
        .extracting(Group::name)
        .contains("open")
        .doesNotContain(DENIED_GROUP);
  }

  @Test
  void consumerProtocolGroupReadsAHiddenTopic_errorNamesTheTopicAcl() throws Exception {
    KafkaGroupOffsets offsets = cluster.open();
    cluster.createTopic("hidden");
    try (var consumer =
        cluster.consumer(
            "mixed", Map.of("group.protocol", "consumer", "group.instance.id", "static"))) {
      consumer.subscribe(List.of(Writes.TOPIC, "hidden"));
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .until(
              () -> {
                consumer.poll(Duration.ofMillis(100));
                return consumer.assignment().size() == 2 * GroupBroker.PARTITIONS;
              });
    }
    // The static member keeps its assignment after it has closed.
    KafkaAcls.create(
        cluster.admin,
        List.of(denied(ResourceType.TOPIC, "hidden", PatternType.LITERAL, AclOperation.ALL)));

    DescribedGroups described =
        BrokerWait.block(
            Cancellation.NONE, wait -> offsets.describe(List.of("mixed", "other"), wait));

    assertThatThrownBy(() -> described.membership("mixed"))
        .hasMessageContaining("grant Describe on every topic that the group reads")
        .isInstanceOfSatisfying(
            WhenceException.class,
            e -> assertThat(e.reason()).isEqualTo(ErrorReason.NOT_AUTHORIZED));
    assertThat(described.membership("other")).contains(Membership.ABSENT);
  }

  @Test
  void clusterModeWithOnlyDocumentedAcls_commitSucceeds() {
    KafkaGroupOffsets node = cluster.node("minimal", "whence-", InstantSource.system(), null);

    assertThat(commit(node, request("minimal", write(0, 5))).get(0).isApplied()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "open, forbidden-, NOT_AUTHORIZED, grant Write on transactional IDs",
    "open, '', UNSUPPORTED, transactions=true",
    "closed, whence-, NOT_AUTHORIZED, __whence-state-closed"
  })
  void clusterModeWithoutTransactionsOrStateTopic_rejectsConditionalCommits(
      String name, String prefix, ErrorReason reason, String remedy) {
    KafkaGroupOffsets node = cluster.node(name, prefix, InstantSource.system(), null);
    commit(node, request("strict", anywhere(0, 1)));

    assertThatThrownBy(() -> commit(node, request("strict", write(0, 5))))
        .hasMessageContaining(remedy)
        .isInstanceOfSatisfying(
            WhenceException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    assertThat(committed(node, "strict", 0)).isEqualTo(1);
  }

  private static AclBinding denied(
      ResourceType type, String name, PatternType pattern, AclOperation operation) {
    return new AclBinding(
        new ResourcePattern(type, name, pattern),
        new AccessControlEntry("User:*", "*", operation, AclPermissionType.DENY));
  }

  private static AclBinding allowed(ResourceType type, String name, AclOperation operation) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:*", "*", operation, AclPermissionType.ALLOW));
  }
}
