package io.whence.cli.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.TopicId;
import io.whence.v1.ExportRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayStateTest {
  private static final String REAL = new TopicId(new UUID(1, 2)).toString();
  private static final String PLACEHOLDER = TopicId.placeholder("t").toString();
  private static final ReplayState.Identity IDENTITY =
      new ReplayState.Identity("", "t", REAL, 1, "");

  @TempDir private Path directory;

  @Test
  void resumeWithChangedClusterAddress_requiresSourceAndDestinationTopicIds() throws IOException {
    assertThat(resume(REAL, REAL, "from c to d").remaining()).hasSize(1);
    assertThat(resume(PLACEHOLDER, PLACEHOLDER, "from a to b").remaining()).hasSize(1);
    for (String missingId : List.of(PLACEHOLDER, "")) {
      assertThatThrownBy(() -> resume(missingId, REAL, "from c to b"))
          .hasMessageContaining("from a to b");
      assertThatThrownBy(() -> resume(REAL, missingId, "from a to d"))
          .hasMessageContaining("from a to b");
    }
  }

  @Test
  void savedState_keepsPartitionerMergeAndTheEpochOfTheHighestOffset() throws IOException {
    Path file = directory.resolve("state");
    var range = ExportRange.newBuilder().setTopic("t").setTopicId(REAL).setEndOffset(9);
    ReplayState state = new ReplayState(IDENTITY, 0, 1, List.of(range.build()));
    state.usePartitioner(KeyPartitioner.crc32);
    state.markMerged();
    state.acknowledge(Map.of(range.setLastLeaderEpoch(3).build(), 7L), 7);
    state.acknowledge(Map.of(range.setLastLeaderEpoch(2).build(), 5L), 0);
    state.saveTo(file);

    ReplayState loaded = ReplayState.load(file, IDENTITY);

    assertThat(loaded.partitioner()).isEqualTo(KeyPartitioner.crc32);
    assertThat(loaded.isMerged()).isTrue();
    assertThat(loaded.remaining())
        .containsExactly(range.setStartOffset(7).setLastLeaderEpoch(3).build());
    Files.writeString(file, Files.readString(file).replace("crc32", "unknown"));
    assertThatThrownBy(() -> ReplayState.load(file, IDENTITY))
        .hasMessageContaining("newer release");
  }

  @Test
  void fileOfVersion1_resumesWithMurmur2AndWithoutMerging() throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("state"),
            """
            {"version": 1, "fromMs": 0, "toMs": 1, "copied": 4, "bounded": false,
             "replay": {"options": "", "topic": "t", "topicId": "%1$s", "partitionCount": 1, "clusters": ""},
             "remaining": [{"topic": "t", "topicId": "%1$s", "partition": 0, "next": 4, "end": 9}]}
            """
                .formatted(REAL));

    ReplayState loaded = ReplayState.load(file, IDENTITY);

    assertThat(loaded.partitioner()).isEqualTo(KeyPartitioner.murmur2);
    assertThat(loaded.isMerged()).isFalse();
    assertThat(loaded.remaining())
        .containsExactly(
            ExportRange.newBuilder()
                .setTopic("t")
                .setTopicId(REAL)
                .setStartOffset(4)
                .setEndOffset(9)
                .build());
  }

  private ReplayState resume(String originId, String destinationId, String clusters)
      throws IOException {
    Path file = directory.resolve("state");
    var range = ExportRange.newBuilder().setTopic("t").setTopicId(originId).setEndOffset(1).build();
    new ReplayState(
            new ReplayState.Identity("", "t", destinationId, 1, "from a to b"),
            0,
            1,
            List.of(range))
        .saveTo(file);
    return ReplayState.load(file, new ReplayState.Identity("", "t", destinationId, 1, clusters));
  }
}
