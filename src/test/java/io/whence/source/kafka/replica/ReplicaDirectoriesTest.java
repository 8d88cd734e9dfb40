package io.whence.source.kafka.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaDirectoriesTest {
  @Test
  void deleteAfterAnInterruptedDeletion_removesTheReplicaAndTheLeftoverFiles(@TempDir Path root)
      throws IOException {
    TopicId id = new TopicId(UUID.randomUUID());
    TopicPartition partition = new TopicPartition("orders", 1);
    Path replica = Files.createDirectories(ReplicaDirectories.path(root, id, partition));
    Path trash = Files.createDirectory(replica.resolveSibling("deleted"));
    Files.createFile(trash.resolve("00000000000000000000.log"));

    ReplicaDirectories.delete(root, id, partition);

    assertThat(root.resolve(id.toString())).isEmptyDirectory();
  }
}
