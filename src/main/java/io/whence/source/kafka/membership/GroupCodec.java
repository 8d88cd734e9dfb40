package io.whence.source.kafka.membership;

import io.whence.cluster.Member;
import io.whence.cluster.Node;
import io.whence.model.TopicId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the user data of the consumer group that tracks the nodes of a Whence
 * cluster. A {@link Candidate} is a node's JoinGroup metadata, and a {@link Roster} is the
 * SyncGroup assignment. Both are written as a zlib stream of {@link DataOutputStream} fields.
 * Readers ignore trailing bytes, so a release can append fields without changing the version.
 *
 * <p>In the layout below, {@code indexStartTimes} gives, for each topic that is indexed on demand,
 * the timestamp from which it is indexed. {@code admitted} means that the previous rebalance
 * accepted the node as a member, and {@code warm} means that all of a node's replicas have caught
 * up.
 *
 * <pre>
 * candidate:       version:i8 nodes indexStartTimes admitted:bool startedMs:i64
 *                  count:i32 (key:utf value:utf)*
 * roster:          version:i8 nodes indexStartTimes rejection:utf
 * nodes:           count:i32 tokenHash:16B* (id:utf address:utf zone:utf warm:bool)*
 * indexStartTimes: count:i32 (topicId:16B fromMs:i64)*
 * </pre>
 */
final class GroupCodec {
  static final int HASH_BYTES = 16;
  private static final int VERSION = 1;
  private static final int MAX_BYTES = 1 << 20;

  private GroupCodec() {}

  @FunctionalInterface
  private interface GroupFieldWriter {
    void write(DataOutputStream out) throws IOException;
  }

  static byte[] encode(Candidate candidate) {
    return write(
        List.of(candidate.node()),
        candidate.indexStartTimes(),
        out -> {
          out.writeBoolean(candidate.admitted());
          out.writeLong(candidate.startedMs());
          out.writeInt(candidate.settings().size());
          for (var setting : new TreeMap<>(candidate.settings()).entrySet()) {
            out.writeUTF(setting.getKey());
            out.writeUTF(setting.getValue());
          }
        });
  }

  static byte[] encode(Roster roster) {
    return write(roster.nodes(), roster.indexStartTimes(), out -> out.writeUTF(roster.rejection()));
  }

  private static byte[] write(
      List<Node> nodes, Map<TopicId, Long> indexStartTimes, GroupFieldWriter trailingFields) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(new DeflaterOutputStream(bytes, true))) {
      out.writeByte(VERSION);
      out.writeInt(nodes.size());
      for (Node node : nodes) {
        out.write(HexFormat.of().parseHex(node.member().keyFingerprint()));
      }
      // Start a new deflate block, because the names compress better without the random hashes.
      out.flush();
      for (Node node : nodes) {
        out.writeUTF(node.member().id());
        out.writeUTF(node.member().address());
        out.writeUTF(node.member().zone());
        out.writeBoolean(node.state() == Node.State.WARM);
      }
      out.writeInt(indexStartTimes.size());
      for (var topic : indexStartTimes.entrySet()) {
        out.writeLong(topic.getKey().uuid().getMostSignificantBits());
        out.writeLong(topic.getKey().uuid().getLeastSignificantBits());
        out.writeLong(topic.getValue());
      }
      trailingFields.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  static Candidate decodeCandidate(@Nullable ByteBuffer data) throws IOException {
    DataInputStream in = open(data);
    Node node = readNodes(in).stream().findFirst().orElseThrow(() -> new IOException("no node"));
    Map<TopicId, Long> indexStartTimes = readIndexStartTimes(in);
    boolean admitted = in.readBoolean();
    long startedMs = in.readLong();
    Map<String, String> settings = new TreeMap<>();
    for (int remaining = in.readInt(); remaining > 0; remaining--) {
      settings.put(in.readUTF(), in.readUTF());
    }
    return new Candidate(node, admitted, startedMs, settings, indexStartTimes);
  }

  static Roster decodeRoster(@Nullable ByteBuffer data) throws IOException {
    DataInputStream in = open(data);
    List<Node> nodes = readNodes(in);
    Map<TopicId, Long> indexStartTimes = readIndexStartTimes(in);
    return new Roster(in.readUTF(), nodes, indexStartTimes);
  }

  private static DataInputStream open(@Nullable ByteBuffer data) throws IOException {
    if (data == null) {
      throw new IOException("no user data");
    }
    byte[] bytes = new byte[data.remaining()];
    data.duplicate().get(bytes);
    try (InputStream inflated = new InflaterInputStream(new ByteArrayInputStream(bytes))) {
      DataInputStream in =
          new DataInputStream(new ByteArrayInputStream(inflated.readNBytes(MAX_BYTES)));
      int version = in.readByte();
      if (version != VERSION) {
        throw new IOException("format version " + version + " instead of " + VERSION);
      }
      return in;
    }
  }

  private static List<Node> readNodes(DataInputStream in) throws IOException {
    List<String> hashes = new ArrayList<>();
    byte[] bytes = new byte[HASH_BYTES];
    for (int remaining = in.readInt(); remaining > 0; remaining--) {
      in.readFully(bytes);
      hashes.add(HexFormat.of().formatHex(bytes));
    }
    List<Node> nodes = new ArrayList<>();
    for (String hash : hashes) {
      Member member = new Member(in.readUTF(), in.readUTF(), in.readUTF(), hash);
      nodes.add(new Node(member, in.readBoolean() ? Node.State.WARM : Node.State.WARMING));
    }
    return nodes;
  }

  private static Map<TopicId, Long> readIndexStartTimes(DataInputStream in) throws IOException {
    Map<TopicId, Long> indexStartTimes = new HashMap<>();
    for (int remaining = in.readInt(); remaining > 0; remaining--) {
      indexStartTimes.put(new TopicId(new UUID(in.readLong(), in.readLong())), in.readLong());
    }
    return indexStartTimes;
  }
}
