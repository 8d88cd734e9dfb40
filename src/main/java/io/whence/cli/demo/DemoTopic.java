package io.whence.cli.demo;

import io.whence.cli.options.Client;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Tally;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendRequest;
import io.whence.v1.AppendResponse;
import io.whence.v1.CreateTopicRequest;
import java.io.IOException;
import java.time.Instant;

/** Creates the demo's topic and appends generated sample records to it. */
final class DemoTopic {
  private DemoTopic() {}

  /**
   * Creates the topic in {@code source} (a Kafka cluster or the server's embedded log storage),
   * appends the sample records, and returns their count.
   */
  static long fill(Client client, String source, String name, Instant now, OutputOptions output)
      throws IOException {
    CreateTopicRequest topic =
        CreateTopicRequest.newBuilder()
            .setSource(source)
            .setTopic(name)
            .setPartitionCount(DemoTraffic.PARTITIONS)
            .putConfig("segment.ms", "86400000")
            .putConfig("retention.ms", "-1")
            .build();
    client.log(log -> log.createTopic(topic));
    long records = 0;
    for (AppendRequest request : new DemoTraffic(now).requests(source, name)) {
      AppendResponse response = client.log(log -> log.append(request));
      Tally failures = new Tally();
      response.getResultsList().stream()
          .filter(result -> result.hasError())
          .forEach(result -> failures.addFailure("", result.getPartition(), result.getError()));
      failures.printFailures(output);
      if (failures.exitCode() == ExitCode.SOME_FAILED) {
        throw new IOException("the server rejected the sample records");
      }
      records += request.getEntriesList().stream().mapToInt(AppendEntry::getRecordsCount).sum();
    }
    return records;
  }
}
