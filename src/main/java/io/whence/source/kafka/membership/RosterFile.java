package io.whence.source.kafka.membership;

import io.whence.cluster.Member;
import io.whence.cluster.Node;
import io.whence.log.file.AtomicFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Stores the members of the Whence cluster on disk. Without this file, the first node to start
 * after a full restart would own and download every partition. Not thread-safe.
 */
public final class RosterFile {
  private final AtomicFile file;

  public RosterFile(Path directory, String cluster) {
    this.file = new AtomicFile(directory.resolve(cluster + ".nodes"));
  }

  /** Returns the stored members, or none if the file is missing or unreadable. */
  public List<Member> read() {
    try {
      return GroupCodec.decodeRoster(file.read().map(ByteBuffer::wrap).orElse(null))
          .nodes()
          .stream()
          .map(Node::member)
          .toList();
    } catch (IOException e) {
      // Losing the file only causes extra downloads, and the file is rewritten after the next
      // rebalance.
      return List.of();
    }
  }

  public void write(List<Node> nodes) throws IOException {
    file.write(GroupCodec.encode(new Roster("", nodes, Map.of())));
  }
}
