package io.whence.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the calls with which a replay writes records are authorized and audited. */
class ReplayAccessTest {
  private static final String CHECK = "source: 'a' topic: 'orders' check_writable: true";
  private static final String COPY =
      "source: 'a' entries {topic: 'orders' records {value: 'private' headers {key: 'whence.origin'}}}";

  @TempDir private Path directory;

  @Test
  void appendOfReplayedRecords_requiresWritePermissionAndIsAudited() throws Exception {
    try (PolicyServer server = new PolicyServer(directory, true, false)) {
      server.grant("permissions: [read-records], sources: a, topics: orders");
      assertThat(server.user.call("DescribeTopic", CHECK)).contains("PERMISSION_DENIED");
      assertThat(server.user.call("Append", COPY)).contains("PERMISSION_DENIED");

      server.grant("permissions: [write], sources: a, topics: orders");
      server.user.ok("DescribeTopic", CHECK);
      server.user.ok("Append", COPY);

      assertThat(server.audit.stream().map(line -> line.replace("\"", "")))
          .filteredOn(line -> line.contains("event:replay"))
          .singleElement()
          .asString()
          .contains("token:user", "topic:orders,partition:0,records:1,offset:3")
          .doesNotContain("private");
    }
  }

  @Test
  void getSchema_requiresWriteOnTheDestinationAndReadRecordsOnTheOrigin() throws Exception {
    String request = "source: 'a' topic: 'orders' origin_topic: 'payroll'";
    String write = "permissions: write, sources: a, topics: orders";
    String read = "permissions: read-records, sources: a, topics: payroll";
    try (PolicyServer server = new PolicyServer(directory, true, false)) {
      server.grant(write, read.replace("payroll", "orders"));
      assertThat(server.user.call("GetSchema", request)).startsWith("PERMISSION_DENIED");
      server.grant(write.replace("orders", "payroll"), read);
      assertThat(server.user.call("GetSchema", request)).startsWith("PERMISSION_DENIED");

      server.grant(write, read);
      assertThat(server.user.call("GetSchema", request)).contains("has no Schema Registry");
    }
  }

  @Test
  void appendOfReplayedRecordsOnReadOnlyServer_isDenied() throws Exception {
    try (PolicyServer server = new PolicyServer(directory, false, true)) {
      assertThat(server.withToken("").call("Append", COPY)).contains("PERMISSION_DENIED");
    }
  }
}
