package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.testkit.TextCalls;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditTest {
  @Test
  void noAccessPolicy_eachMutationAndRecordReadLogsOneAuditLine(@TempDir Path directory)
      throws Exception {
    try (PolicyServer server = new PolicyServer(directory, false, false)) {
      String planId = runWorkload(server);

      assertThat(server.audit.stream().map(line -> line.replace("\"", "")))
          .allSatisfy(
              line ->
                  assertThat(line)
                      .contains("principal:anonymous,address:127.0.0.1:", "source:a")
                      .doesNotContain("\n", "private"))
          .satisfiesExactly(
              has(
                  "event:rewind",
                  "request_id:a\\nb",
                  "group:billing,before:{orders-0:2},after:{orders-0:1}"),
              has("event:reset", planId, "before:{orders-0:1},after:{orders-0:0}"),
              has(
                  "event:read",
                  "request_id:trace-1",
                  "topic:orders,partition:0,offset:0,records:3"),
              has("event:export", "topic:orders,ranges:{orders-0:[1,3]}"),
              has("event:delete-offsets", "before:{orders-0:3},after:{}"),
              has("event:delete-group", "before:{payroll-0:2},after:{}"),
              has("event:trim", "before:{orders-0:0},after:{orders-0:1}"),
              has("event:create-topic", "topic:orders-new,before:{}", "partitions:1"),
              has("event:delete-topic", "topic:payroll", "partitions:1", "after:{}"));
    }
  }

  /** Returns the ID of the applied plan. */
  private static String runWorkload(PolicyServer server) {
    TextCalls client = server.withToken("");
    server.commit("a", "billing", "orders", "payroll");
    String rewind =
        "source: 'a' group: 'billing' entries {topic: 'orders' next_offset: 1 allow_rewind: true}";
    client.ok("CommitOffset", rewind + " dry_run: true");
    client.ok("CommitOffset", rewind + " request_id: 'a\\nb'");
    String apply = client.plan(SampleCall.of("PlanReset").request());
    client.ok("ApplyReset", apply);
    client.ok("ApplyReset", apply);
    for (String rpc :
        List.of(
            "Read",
            "ExportRecords",
            "Append",
            "CommitOffset",
            "DeleteOffset",
            "DeleteGroup",
            "TrimLog",
            "CreateTopic",
            "DeleteTopic")) {
      client.ok(rpc, SampleCall.of(rpc).request());
    }
    return apply.split("\"")[3];
  }

  private static Consumer<String> has(String... parts) {
    return line -> assertThat(line).contains(parts);
  }
}
