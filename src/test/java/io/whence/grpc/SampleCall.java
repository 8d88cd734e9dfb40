package io.whence.grpc;

import io.whence.testkit.TextCalls;

/** A valid request to a {@link PolicyServer}, and the permission that it is expected to need. */
record SampleCall(String permission, boolean mutates, String request) {
  /**
   * One row per RPC: its name, its permission, "query" or "mutation", and a request in protobuf
   * text format.
   */
  private static final String TABLE =
      """
      ResolveTimestamp lookup query queries {topic: 'orders' position {at_or_after {rfc3339: '2023-01-01T00:00:00Z'}}}
      StreamResolveTimestamp lookup query queries {topic: 'orders' position {latest {}}}
      WatchTimestamp lookup query queries {topic: 'orders' time {ago {seconds: 3600}}}
      ResolveWindow lookup query queries {topic: 'orders' from {ago {seconds: 3600}} \
      to {local_time {date_time: '2023-11-15T02:00' zone: 'Europe/Paris'}}}
      ResolveOffset lookup query queries {topic: 'orders' offsets: 1}
      GetHistogram lookup query topic: 'orders' from {ago {seconds: 3600}} to {ago {}} max_buckets: 4
      ListNodes lookup query #
      ListTopics lookup query #
      DescribeTopic lookup query topic: 'orders'
      ListGroups lookup query #
      FetchOffset lookup query queries {group: 'billing'} history: 1
      GetGroupLag lookup query queries {group: 'billing'}
      Read read-records query topic: 'orders'
      ExportRecords read-records query ranges {topic: 'orders' start_offset: 1 end_offset: 3}
      CommitOffset commit mutation group: 'billing' entries {topic: 'orders' next_offset: 3}
      PlanReset reset query group: 'billing' topics {topic: 'orders'} target {earliest {}}
      ApplyReset reset mutation plan_id: 'unknown'
      DeleteOffset reset mutation group: 'billing' topics {topic: 'orders'}
      DeleteGroup admin mutation group: 'billing'
      Append write mutation entries {topic: 'orders' records {value: 'v'}}
      GetSchema write query topic: 'orders'
      CreateTopic admin mutation topic: 'orders-new'
      DeleteTopic admin mutation topic: 'payroll'
      StartIndex admin mutation topic: 'orders'
      DropIndex admin mutation topic: 'orders'
      TrimLog admin mutation entries {topic: 'orders' before_offset: 1}
      """;

  /**
   * Returns a pattern that matches an authorized call's result. The index RPCs fail after
   * authorization, because the test server has no Kafka source. GetSchema needs a second
   * permission.
   */
  static String authorized(String rpc) {
    if (rpc.equals("GetSchema")) {
      return "^PERMISSION_DENIED.*read-records";
    }
    return rpc.endsWith("Index") ? "does not index on demand" : "^OK";
  }

  static SampleCall of(String rpc) {
    String[] row =
        TABLE
            .lines()
            .map(line -> line.split(" ", 4))
            .filter(cells -> cells[0].equals(rpc))
            .findFirst()
            .orElseThrow(
                () -> new AssertionError("declare the permission of " + rpc + " in SampleCall"));
    String request = "source: 'a' " + row[3];
    return new SampleCall(
        row[1],
        row[2].equals("mutation"),
        TextCalls.rpc(rpc).isClientStreaming() ? "request {" + request + "}" : request);
  }
}
