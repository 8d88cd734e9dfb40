package io.whence.log.follower;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.whence.fuzz.FuzzTarget;
import io.whence.log.file.CorruptFileException;
import io.whence.log.file.LeaderEpochCheckpoint;
import io.whence.log.file.OffsetCheckpoint;
import io.whence.log.file.PartitionMetadataFile;
import io.whence.log.leader.TopicsFile;
import io.whence.model.TopicId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A fuzz target for the text checkpoint parsers. The first byte of the input selects the file
 * format.
 */
public record CheckpointFuzzTarget(Path scratch) implements FuzzTarget {
  @Override
  public List<byte[]> seeds() throws IOException {
    TopicId id = new TopicId(new UUID(7, 7));
    new TopicsFile(scratch)
        .write(List.of(new TopicsFile.Entry("orders", id, 2, Map.of("retention.ms", "1000"))));
    return Stream.of(
            "O0\n2\norders 0 42\norders 1 7\n",
            "E0\n2\n0 0\n3 17\n",
            "Mversion: 0\ntopic_id: " + id,
            "F0\n3\nstart 40 12 90 1 -\npoison 57 60 4 a%2Cb c+d\nunknown 61 70 - e -\n",
            "T" + Files.readString(scratch.resolve(TopicsFile.FILE_NAME)))
        .map(text -> text.getBytes(UTF_8))
        .toList();
  }

  @Override
  public boolean accepts(byte[] input) throws IOException {
    if (input.length == 0) {
      return false;
    }
    Path file = scratch.resolve(input[0] == 'T' ? TopicsFile.FILE_NAME : FollowedState.FILE_NAME);
    Files.deleteIfExists(file);
    Files.write(file, Arrays.copyOfRange(input, 1, input.length));
    try {
      return switch (input[0]) {
        case 'T' -> !new TopicsFile(scratch).read().isEmpty();
        case 'F' -> FollowedState.read(scratch, "t-0").isPresent();
        case 'M' -> new PartitionMetadataFile(file).read().isPresent();
        case 'E' -> !new LeaderEpochCheckpoint(file).read().isEmpty();
        default -> !new OffsetCheckpoint(file).read().isEmpty();
      };
    } catch (CorruptFileException e) {
      return false;
    }
  }
}
