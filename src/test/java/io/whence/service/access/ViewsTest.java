package io.whence.service.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.auth.Credentials;
import io.whence.auth.Permission;
import io.whence.auth.Policy;
import io.whence.auth.PolicyParser;
import io.whence.auth.Principal;
import io.whence.commit.ChangeCause;
import io.whence.commit.CommitEntry;
import io.whence.commit.CommitReply;
import io.whence.commit.CommitRequest;
import io.whence.commit.Expected;
import io.whence.model.ErrorReason;
import io.whence.model.TopicPartition;
import io.whence.model.WhenceException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ViewsTest {
  private final List<String> lines = new ArrayList<>();
  private final Policy policy =
      PolicyParser.parse(
          """
      grants:
      - {principals: anonymous, permissions: reset, sources: a, topics: orders, groups: '*'}
      - {principals: anonymous, permissions: lookup, sources: b, topics: '*', groups: '*'}
      """
              .getBytes(UTF_8));
  private final CallAccess access =
      new CallAccess(
          new AccessRequest(
              "Test",
              Permission.RESET,
              AccessRequest.Kind.MUTATION,
              Credentials.NONE,
              () -> "",
              ""),
          Principal.ANONYMOUS,
          policy.entitlements(Principal.ANONYMOUS, 0),
          new AuditLog(lines::add, () -> 0));

  @ParameterizedTest
  @ValueSource(classes = {SourceView.class, WritableSourceView.class, GroupOffsetsView.class})
  void view_overridesEveryInterfaceMethod(Class<?> view) {
    assertThat(view.getMethods())
        .filteredOn(method -> method.getDeclaringClass().isInterface())
        .as("inherited defaults, which neither check access nor reach the real implementation")
        .isEmpty();
  }

  @Test
  void warnings_keepTheirTextOnlyForCallersWhoSeeEverything() {
    List<String> warnings = List.of("payroll-0 is corrupt");
    assertThat(access.redact("a", warnings)).singleElement().asString().doesNotContain("payroll");
    assertThat(access.redact("b", warnings)).isEqualTo(warnings);
  }

  @Test
  void listingFailure_doesNotNameAHiddenGroup() {
    WhenceException failure =
        WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "group 'hr' failed", "group", "hr");
    WhenceException redacted = new GroupErrors("hidden", access).redact(failure);
    assertThat(redacted.getMessage() + redacted.metadata()).doesNotContain("hr");
    assertThat(new GroupErrors("a", access).redact(failure)).isSameAs(failure);
  }

  @Test
  void failedReset_isAuditedOnlyIfItMayHaveBeenApplied() {
    CommitEntry entry =
        new CommitEntry(
            new TopicPartition("orders", 0), 7, -1, "", Expected.ANYTHING, -1, null, true, false);
    CommitRequest reset =
        new CommitRequest("g", List.of(entry), "plan", true, false, "", ChangeCause.RESET);
    for (WhenceException failure :
        List.of(
            WhenceException.of(ErrorReason.GROUP_ACTIVE, "rejected"),
            WhenceException.of(ErrorReason.LEADER_UNAVAILABLE, "timeout", "outcome", "unknown"))) {
      CommitReply reply =
          new OffsetAudit("a", access)
              .commit(reset, CommitReply.later(CompletableFuture.failedFuture(failure), false));
      assertThatThrownBy(reply.durable().toCompletableFuture()::join).hasCause(failure);
    }
    assertThat(lines)
        .singleElement()
        .asString()
        .contains("\"after\":{\"orders-0\":7},\"outcome\":\"unknown\"");
  }
}
