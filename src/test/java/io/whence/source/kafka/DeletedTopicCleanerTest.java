package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TopicId;
import io.whence.source.kafka.replica.FakeLeaders;
import io.whence.source.kafka.replica.TestPartitions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletedTopicCleanerTest {
  private static final TopicId FOLLOWED = new TopicId(new UUID(1, 2));
  private static final TopicId OLD = new TopicId(new UUID(3, 4));

  @TempDir private Path directory;
  private final FakeLeaders leaders = new FakeLeaders();
  private DeletedTopicCleaner cleaner;

  @BeforeEach
  void createReplicas() throws IOException {
    createReplica(FOLLOWED, "orders");
    createReplica(OLD, "old-ones");
    cleaner = new DeletedTopicCleaner(directory, leaders::topicIds, Duration.ofSeconds(1));
    leaders.failIds("old-ones", new UnknownTopicOrPartitionException("none"));
  }

  private void createReplica(TopicId id, String topic) throws IOException {
    Path partition = directory.resolve(id.toString()).resolve(topic + "-0");
    Files.createDirectories(partition);
    Files.writeString(partition.resolve("0.log"), "records");
  }

  private void runCheck(TopicId... followed) throws Exception {
    cleaner.removeDeletedReplicas(Set.of(followed));
  }

  private Path oldDirectory() {
    return directory.resolve(OLD.toString());
  }

  @Test
  void brokerReportsTopicUnknownTwice_deletesOnlyThatTopicsFiles() throws Exception {
    Files.createDirectories(directory.resolve("photos/of-the-year"));
    Files.writeString(directory.resolve("notes.txt"), "mine");
    Path fileNamedLikeATopicId = directory.resolve(new TopicId(new UUID(5, 6)).toString());
    Files.writeString(fileNamedLikeATopicId, "mine");
    cleaner.recordTopicsAtStartup();

    runCheck(FOLLOWED);
    assertThat(oldDirectory())
        .as("one response may come from a broker with stale metadata")
        .exists();
    runCheck(FOLLOWED);

    assertThat(oldDirectory()).doesNotExist();
    assertThat(directory.resolve(FOLLOWED.toString()).resolve("orders-0/0.log")).exists();
    assertThat(directory.resolve("photos/of-the-year")).exists();
    assertThat(directory.resolve("notes.txt")).exists();
    assertThat(fileNamedLikeATopicId).as("only directories are logs").exists();
  }

  @Test
  void timeoutBetweenTwoUnknownTopicResponses_postponesTheDeletion() throws Exception {
    cleaner.recordTopicsAtStartup();
    runCheck(FOLLOWED);
    leaders.failIds("old-ones", new TimeoutException("request timed out"));
    runCheck(FOLLOWED);
    leaders.failIds("old-ones", new UnknownTopicOrPartitionException("none"));
    runCheck(FOLLOWED);
    assertThat(oldDirectory()).exists();
    runCheck(FOLLOWED);
    assertThat(oldDirectory()).doesNotExist();
  }

  @Test
  void unauthorizedOrExcludedTopic_keepsItsFiles() throws Exception {
    TopicId excluded = TestPartitions.id("left-out");
    createReplica(excluded, "left-out");
    leaders.failIds("old-ones", new TopicAuthorizationException("may not be described"));
    cleaner.recordTopicsAtStartup();
    for (int i = 0; i < 5; i++) {
      runCheck(FOLLOWED);
    }

    assertThat(oldDirectory()).exists();
    assertThat(directory.resolve(excluded.toString())).exists();

    leaders.recreate("left-out");
    runCheck(FOLLOWED);
    runCheck(FOLLOWED);
    assertThat(directory.resolve(excluded.toString())).as("the topic was recreated").doesNotExist();
  }

  @Test
  void allStoredTopicsUnknownToCluster_noLocalFilesAreDeleted() throws Exception {
    TopicId foreign = new TopicId(new UUID(5, 6));
    cleaner.recordTopicsAtStartup();
    leaders.failIds("orders", new UnknownTopicOrPartitionException("none"));
    createReplica(foreign, "foreign");
    for (int i = 0; i < 5; i++) {
      runCheck(foreign);
    }
    assertThat(oldDirectory()).exists();
    assertThat(directory.resolve(FOLLOWED.toString())).exists();

    leaders.failIds("foreign", new UnknownTopicOrPartitionException("none"));
    runCheck();
    runCheck();
    assertThat(directory.resolve(foreign.toString()))
        .as("this topic came from the current cluster")
        .doesNotExist();
    assertThat(oldDirectory()).exists();
  }
}
