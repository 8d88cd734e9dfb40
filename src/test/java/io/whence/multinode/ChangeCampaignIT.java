package io.whence.multinode;

import io.whence.testkit.KafkaBroker;
import io.whence.testkit.Seeds;
import io.whence.testkit.Tags;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a {@link ChangeRun} on one server and on a cluster. By default, each applies every change
 * once. {@code -Dwhence.campaign.answers=100000} sets the number of results of both together.
 */
@Tag(Tags.SLOW)
class ChangeCampaignIT {
  private static final int RESULTS = Integer.getInteger("whence.campaign.answers", 0) / 2;

  private static KafkaBroker broker;
  private static Admin admin;

  @BeforeAll
  static void start() {
    broker =
        KafkaBroker.start(
            Map.of("log.cleaner.backoff.ms", "100", "log.cleaner.min.cleanable.ratio", "0"));
    admin = broker.admin();
  }

  @AfterAll
  static void stop() {
    admin.close();
    broker.close();
  }

  @Test
  void oneNode_everyResultIsExactMarkedOrAnError() throws Exception {
    new ChangeRun(broker, admin, Seeds.random(this)).run(1, RESULTS);
  }

  @Test
  void threeNodes_everyResultIsExactMarkedOrAnError() throws Exception {
    new ChangeRun(broker, admin, Seeds.random(this)).run(3, RESULTS);
  }
}
