package io.whence.cli.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.model.TopicId;
import io.whence.v1.ExportRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayStateTest {
  private static final String REAL = new TopicId(new UUID(1, 2)).toString();
  private static final String PLACEHOLDER = TopicId.placeholder("t").toString();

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
