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
 * Runs a {@link ChangeRun} on one server and on a three-node Whence cluster. By default, each run
 * applies every kind of topic change once. {@code -Dwhence.campaign.answers=100000} sets the total
 * number of results that the two runs verify.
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
  void lookupsDuringTopicChanges_oneNode_neverSilentlyReturnWrongResults() throws Exception {
    new ChangeRun(broker, admin, Seeds.random()).run(1, RESULTS);
  }

  @Test
  void lookupsDuringTopicChanges_threeNodes_neverSilentlyReturnWrongResults() throws Exception {
    new ChangeRun(broker, admin, Seeds.random()).run(3, RESULTS);
  }

  @Test
  void windowsAfterDeleteRecords_anyOrderOfTimestamps_warnAboutEveryLostRecord() throws Exception {
    new DeletionRun(broker, admin, Seeds.random()).run();
  }
}
