package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.OidcIssuer;
import io.whence.testkit.TextCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessControlTest {
  private static final String USER_SCOPE = "sources: a, topics: orders, groups: 'billing*'";
  private static final String WATCH =
      "source: 'a' queries {topic: 'orders' time {epoch_ms: 1700000900000}}";
  private static PolicyServer server;
  private static TextCalls user;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    server = new PolicyServer(directory, true, false);
    user = server.user;
    server.commit("a", "hr", "orders", "payroll");
    server.commit("b", "billing", "orders");
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  @BeforeEach
  void restore() {
    server.grant("permissions: [reset, admin, write], " + USER_SCOPE);
    server.commit("a", "billing", "orders", "payroll");
    server.clock.advance(1_000);
    server.audit.clear();
  }

  @Test
  void listNodesWithRestrictedAccess_omitsOtherSourcesAndReplicaCounts() {
    assertThat(user.ok("ListNodes", ""))
        .contains("NODE_STATE_SERVING")
        .doesNotContain("\"b\"", "replica_count");
    assertThat(server.root.ok("ListNodes", "")).contains("\"b\"", "replica_count");
  }

  @Test
  void listingWithRestrictedAccess_omitsUnauthorizedSourcesTopicsAndGroups() {
    assertThat(
            List.of(
                user.ok("ListTopics", ""),
                user.ok("ListGroups", ""),
                user.ok("FetchOffset", "queries {group: 'billing'}"),
                user.ok("GetGroupLag", "queries {group: 'billing'}")))
        .allSatisfy(
            text ->
                assertThat(text).contains("orders").doesNotContain("payroll", "\"hr\"", "\"b\""));
    assertThat(server.audit).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      ResolveTimestamp | queries {topic: 'NAME' position {latest {}}} queries {topic: 'orders' position {latest {}}} | payroll | offset: 3
      ResolveOffset | queries {topic: 'NAME' offsets: 1} queries {topic: 'orders' offsets: 1} | payroll | OUTCOME_FOUND
      FetchOffset | queries {group: 'billing' topics {topic: 'NAME'} topics {topic: 'orders'}} | payroll | next_offset: 2
      FetchOffset | queries {group: 'NAME'} queries {group: 'billing'} | hr | next_offset: 2
      GetGroupLag | queries {group: 'billing' topics {topic: 'NAME'} topics {topic: 'orders'}} | payroll | record_lag: 1
      CommitOffset | group: 'billing' entries {topic: 'NAME' next_offset: 3} entries {topic: 'orders' next_offset: 2} | payroll | UNCHANGED
      CommitOffset | group: 'billing' entries {group: 'NAME' topic: 'orders' next_offset: 3} entries {topic: 'orders' next_offset: 2} | hr | UNCHANGED
      TrimLog | entries {topic: 'NAME' before_offset: 1} entries {topic: 'orders' before_offset: 0} | payroll | log_start_offset: 0
      DescribeTopic | topic: 'NAME' | payroll | PERMISSION_DENIED
      CreateTopic | topic: 'NAME' | payroll | PERMISSION_DENIED
      DeleteOffset | group: 'billing' topics {topic: 'NAME'} | payroll | PERMISSION_DENIED
      DeleteGroup | group: 'NAME' | hr | PERMISSION_DENIED
      PlanReset | group: 'billing' target {group: 'NAME'} | hr | PERMISSION_DENIED
      PlanReset | group: 'billing' target {offsets {offsets {topic: 'NAME'}}} | payroll | PERMISSION_DENIED
      ListTopics | source: 'NAME' | b | PERMISSION_DENIED
      """)
  void unauthorizedResourceInBatch_failsOnlyThatEntryWithoutRevealingIfItExists(
      String rpc, String request, String hidden, String expected) {
    String existing = user.call(rpc, request.replace("NAME", hidden));
    String missing = user.call(rpc, request.replace("NAME", "missing"));

    assertThat(existing)
        .contains("_DENIED", expected)
        .isEqualTo(missing.replace("missing", hidden));
    assertThat(server.audit)
        .anySatisfy(line -> assertThat(line).contains("denial", "token:user", '"' + hidden + '"'));
  }

  @Test
  void atomicCommit_withADeniedTopic_changesNothing() {
    assertDenied(
        "CommitOffset",
        "group: 'billing' atomic: true entries {topic: 'orders' next_offset: 3} entries {topic: 'payroll' next_offset: 3}");
    assertThat(user.ok("FetchOffset", "queries {group: 'billing'}")).contains("next_offset: 2");
  }

  @Test
  void retryOfOffsetRewindAfterResetPermissionIsRevoked_isDenied() {
    String rewind =
        "group: 'billing' request_id: 'r' entries {topic: 'orders' next_offset: 0 allow_rewind: true}";
    user.ok("CommitOffset", rewind);
    assertThat(user.ok("CommitOffset", rewind)).contains("replayed: true");

    server.grant("permissions: commit, " + USER_SCOPE);
    assertDenied("CommitOffset", rewind);
  }

  @Test
  void outOfRangeCommit_requiresResetPermissionAndIsAudited() {
    String commit =
        "group: 'billing' entries {topic: 'orders' next_offset: 99 allow_out_of_range: true}";
    user.ok("CommitOffset", commit);
    assertThat(server.audit)
        .singleElement()
        .asString()
        .contains("unchecked-commit", "\"before\":{\"orders-0\":2},\"after\":{\"orders-0\":99}");
    server.grant("permissions: commit, " + USER_SCOPE);
    assertThat(assertDenied("CommitOffset", commit)).contains("no 'reset' permission");
  }

  @Test
  void planResetToOffsetsOfAnotherGroup_isDeniedOnlyIfItWouldReadUnauthorizedTopics() {
    assertThat(assertDenied("PlanReset", "group: 'billing-new' target {group: 'billing'}"))
        .contains("group 'billing' of source 'a'");
    server.grant(
        "permissions: reset, " + USER_SCOPE,
        "permissions: reset, sources: b, topics: '*', groups: '*'");
    assertThat(
            assertDenied(
                "PlanReset", "source: 'b' group: 'billing' target {source_group {source: 'a'}}"))
        .contains("group 'billing' of source 'a'");

    server.commit("b", "other", "payroll");
    user.ok(
        "PlanReset",
        "source: 'a' group: 'billing' topics {topic: 'orders'}"
            + " target {source_group {source: 'b' group: 'other'}}");
  }

  @Test
  void groupWithUnauthorizedTopics_cannotBeResetOrDeleted() {
    assertThat(assertDenied("PlanReset", "group: 'billing' target {earliest {}}"))
        .doesNotContain("payroll");
    assertThat(assertDenied("DeleteGroup", "group: 'billing'")).doesNotContain("payroll");
  }

  @Test
  void modifyingGroupWithOnlyLookupPermission_isDenied() {
    server.grant(
        "permissions: [reset, admin], sources: a, topics: '*'",
        "permissions: lookup, " + USER_SCOPE);
    for (String rpc : List.of("CommitOffset", "PlanReset", "DeleteOffset", "DeleteGroup")) {
      assertDenied(rpc, SampleCall.of(rpc).request());
    }
  }

  @Test
  void repeatedApplyResetAfterPermissionIsRevoked_isDenied() {
    String apply = user.plan(SampleCall.of("PlanReset").request());
    user.ok("ApplyReset", apply);

    server.grant("permissions: reset, sources: a, topics: orders, groups: other");
    assertThat(assertDenied("ApplyReset", apply)).doesNotContain("billing");
  }

  @Test
  void planResetToOffsetsFromAnotherCluster_requiresAccessToOriginGroupAndTopics() {
    server.commit("b", "billing", "payroll");
    String plan =
        "source: 'a' group: 'billing' topics {topic: 'orders'} target {source_group {source: 'b'}}";
    assertDenied("PlanReset", plan);
    for (String partial : List.of("topics: orders", "topics: payroll, groups: billing")) {
      server.grant(
          "permissions: reset, " + USER_SCOPE, "permissions: lookup, sources: b, " + partial);
      assertDenied("PlanReset", plan);
    }
    server.grant(
        "permissions: reset, " + USER_SCOPE,
        "permissions: lookup, sources: b, topics: orders, groups: billing");
    assertThat(user.ok("PlanReset", plan)).contains("PLAN_OUTCOME_MOVE").doesNotContain("payroll");
  }

  @Test
  void readConsumerOffsetsTopic_requiresAccessToAllGroupsAndTopics() {
    String read = "source: 'a' topic: '__consumer_offsets'";
    server.grant("permissions: read-records, sources: a, topics: '*', groups: billing");
    assertDenied("Read", read);
    server.grant("permissions: read-records, sources: a, topics: __consumer_offsets, groups: '*'");
    assertDenied("Read", read);
    server.root.ok("Read", read);
  }

  @Test
  void invalidToken_isRejectedEvenIfAnonymousAccessIsAllowed() {
    server.policy("- {principals: anonymous, permissions: lookup, " + USER_SCOPE + "}");
    assertThat(server.withToken("").ok("ListTopics", "")).contains("orders");
    assertThat(server.withToken("wrong").call("ListTopics", "")).startsWith("UNAUTHENTICATED");
  }

  @Test
  void idleStreams_endWhenTheirTokenExpires() throws Exception {
    try (OidcIssuer issuer = new OidcIssuer()) {
      server.policy(
          "- {principals: 'role:sre', permissions: lookup, "
              + USER_SCOPE
              + "}\n"
              + issuer.policy());
      long expiry = server.clock.millis() + 5_000;
      // Two tokens, so that each stream starts after an asynchronous verification.
      List<TextCalls.Open> streams =
          List.of(
              open(server.withToken(issuer.sign(issuer.claims(expiry))), "WatchTimestamp", WATCH),
              open(
                  server.withToken(issuer.sign(issuer.claims(expiry - 1_000))),
                  "StreamResolveTimestamp",
                  SampleCall.of("StreamResolveTimestamp").request()));
      streams.forEach(AccessControlTest::assertSurvivesRechecks);

      server.clock.advance(5_000);

      streams.forEach(
          stream ->
              assertThat(stream.result.join()).startsWith("UNAUTHENTICATED the token has expired"));
      Awaitility.await().until(() -> server.watches.watchCount() + server.streams.openCount() == 0);
    }
  }

  @Test
  void policyChange_closesWatchStreamOnlyIfAccessToItsTopicIsRevoked() {
    TextCalls.Open watch = open(user, "WatchTimestamp", WATCH);
    server.grant("permissions: lookup, sources: a, topics: 'ord*'");
    assertSurvivesRechecks(watch);

    server.grant("permissions: lookup, sources: a, topics: payroll");
    assertThat(watch.result.join()).startsWith("PERMISSION_DENIED");
  }

  @Test
  void rateLimit_appliesToEachPrincipalSeparately_andRefills() {
    server.policy(
        "- {principals: 'token:user', permissions: lookup, "
            + USER_SCOPE
            + "}\n"
            + "rate-limits: {principals: 'token:*', requests-per-second: 2}");
    user.ok("ListTopics", "");
    user.ok("ListTopics", "");
    assertThat(user.call("ListTopics", ""))
        .startsWith("RESOURCE_EXHAUSTED")
        .contains("retry after 500 ms");
    assertThat(user.call("WatchTimestamp", WATCH)).startsWith("RESOURCE_EXHAUSTED");
    assertThat(user.call("StreamResolveTimestamp", "tag: 1")).contains("ERROR_REASON_OVERLOADED");
    server.root.ok("ListTopics", "");

    server.clock.advance(500);
    user.ok("ListTopics", "");
  }

  @Test
  void moreThan100Denials_areCountedInsteadOfAuditedIndividually() {
    for (int i = 0; i < 105; i++) {
      server.withToken("wrong-secret").call("ListTopics", "");
    }
    server.root.ok("Read", SampleCall.of("Read").request());

    assertThat(server.audit).hasSize(101).noneMatch(line -> line.contains("secret"));
    assertThat(server.audit.get(100)).contains("\"event\":\"read\"", "\"suppressed_denials\":5");

    assertDenied("DescribeTopic", "topic: 'payroll'");
    assertThat(server.audit).last().asString().contains("denial", "token:user");
  }

  private static TextCalls.Open open(TextCalls client, String rpc, String request) {
    TextCalls.Open stream = client.open(rpc, TextCalls.encode(rpc, request));
    assertThat(stream.responded.join()).as(() -> stream.result.join()).isTrue();
    return stream;
  }

  private static void assertSurvivesRechecks(TextCalls.Open stream) {
    int before = server.timersFired.get();
    Awaitility.await().until(() -> server.timersFired.get() > before + 4);
    assertThat(stream.result).isNotDone();
  }

  private static String assertDenied(String rpc, String request) {
    String result = user.call(rpc, request);
    assertThat(result).as(rpc).startsWith("PERMISSION_DENIED");
    return result;
  }
}
