package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.auth.Permission;
import io.whence.testkit.TextCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs every RPC of the service descriptors against every credential and permission. */
class PermissionMatrixTest {
  private static final String DENIED = "^PERMISSION_DENIED|ERROR_REASON_ACCESS_DENIED";
  private static PolicyServer server;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    server = new PolicyServer(directory, true, false);
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  static List<String> rpcs() {
    return TextCalls.RPCS.stream().map(rpc -> rpc.getName()).toList();
  }

  @ParameterizedTest
  @MethodSource("rpcs")
  void everyRpc_requiresItsPermissionOnTheResourcesItUses(String rpc) {
    String required = SampleCall.of(rpc).permission();
    server.commit("a", "billing", "orders");
    String request =
        rpc.equals("ApplyReset")
            ? server.root.plan(SampleCall.of("PlanReset").request())
            : SampleCall.of(rpc).request();
    assertThat(server.withToken("").call(rpc, request)).startsWith("UNAUTHENTICATED");
    assertThat(server.withToken("wrong").call(rpc, request)).startsWith("UNAUTHENTICATED");
    server.grant();
    assertThat(server.user.call(rpc, request)).startsWith("PERMISSION_DENIED");
    server.grant("permissions: " + required + ", sources: b, topics: '*', groups: '*'");
    assertThat(server.user.call(rpc, request)).containsPattern(DENIED);
    if (!rpc.startsWith("List")) {
      server.grant("permissions: " + required + ", sources: a, topics: other, groups: other");
      assertThat(server.user.call(rpc, request)).containsPattern(DENIED);
    }
    if (!required.equals("lookup")) {
      server.grant(
          "permissions: " + required + ", sources: a, topics: other, groups: '*'",
          "permissions: lookup, sources: a, topics: '*'");
      assertThat(server.user.call(rpc, request)).containsPattern(DENIED);
    }
    for (Permission permission : Permission.values()) {
      String granted = permission.label();
      server.grant(
          "permissions: " + granted + ", sources: a, topics: [ord*, payroll], groups: billing");
      if (required.equals(granted)
          || required.equals("lookup")
          || (required.equals("commit") && granted.equals("reset"))) {
        assertThat(server.user.call(rpc, request)).containsPattern(SampleCall.authorized(rpc));
      } else {
        assertThat(server.user.call(rpc, request)).as(granted).startsWith("PERMISSION_DENIED");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readOnlyServer_rejectsMutationsAndAllowsQueries(boolean hasPolicy, @TempDir Path directory)
      throws Exception {
    try (PolicyServer readOnly = new PolicyServer(directory, hasPolicy, true)) {
      for (String rpc : rpcs()) {
        SampleCall sample = SampleCall.of(rpc);
        String allowed = rpc.equals("GetSchema") ? "has no Schema Registry" : "^OK";
        assertThat(readOnly.root.call(rpc, sample.request()))
            .as(rpc)
            .containsPattern(
                sample.mutates() ? "^PERMISSION_DENIED this server is read-only" : allowed);
      }
    }
  }

  @Test
  void testedRpcs_includeEveryRpcDeclaredInTheProtoFiles() throws IOException {
    List<String> declared = new ArrayList<>();
    try (Stream<Path> files = Files.walk(Path.of("proto"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".proto")).toList()) {
        Pattern.compile("(?m)^ *rpc (\\w+)")
            .matcher(Files.readString(file))
            .results()
            .forEach(rpc -> declared.add(rpc.group(1)));
      }
    }
    assertThat(rpcs()).containsExactlyInAnyOrderElementsOf(declared);
  }

  @Test
  void securityDocumentation_listsEachRpcUnderItsPermission() throws IOException {
    String page = Files.readString(Path.of("docs/security.md"));
    for (String rpc : rpcs()) {
      assertThat(page)
          .containsPattern("\\| `" + SampleCall.of(rpc).permission() + "` \\|.*`" + rpc + "`");
    }
  }
}
