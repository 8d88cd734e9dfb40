package io.whence.source.kafka.membership;

import io.whence.cluster.Cluster;
import io.whence.cluster.Member;
import io.whence.cluster.Node;
import io.whence.cluster.Placement;
import io.whence.kafka.BackgroundTask;
import io.whence.model.TopicId;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The Whence cluster's membership, maintained through a Kafka consumer group. The last group
 * assignment, which lists the admitted nodes (the roster), stays in effect while the group
 * coordinator is unreachable. A node that is rejected because its ID, address or settings conflict
 * with another node stays in the group, and is admitted once the conflict is resolved. Thread-safe.
 *
 * <p>The placement is the assignment of partitions to Whence nodes. A node is warm once all its
 * replicas have caught up.
 */
public final class ClusterMembership implements Cluster {

  private static final int MAX_SETTING_CHARS = 100;

  private final ClusterOptions options;
  private final String group;
  private final NodeKey nodeKey = new NodeKey();
  private final Member self;
  private final long startedMs;
  private final Supplier<Map<TopicId, Long>> localIndexStartTimes;
  private final MembershipEvents events;
  private final GroupSession session;

  /** Accessed only by the group session's thread once the session has started. */
  private final KnownNodes knownNodes;

  private volatile Placement placement;
  private volatile Roster roster = Roster.rejected("");
  private volatile String problem = "";

  /**
   * Whether this node is admitted, and every node in the member list that was saved before the
   * restart has rejoined or expired.
   */
  private volatile boolean membershipConfirmed;

  private volatile boolean warm;

  /**
   * Creates the membership. {@code indexStartTimesSupplier} supplies, for each topic that this node
   * indexes on demand, the timestamp from which it is indexed.
   */
  public ClusterMembership(
      String source,
      ClusterOptions options,
      Supplier<Map<String, Object>> clientSettings,
      InstantSource clock,
      Supplier<Map<TopicId, Long>> indexStartTimesSupplier,
      MembershipEvents events) {
    this.options = options;
    this.group = options.groupId(source);
    this.self =
        new Member(options.nodeId(), options.address(), options.zone(), nodeKey.fingerprint());
    this.startedMs = clock.millis();
    this.localIndexStartTimes = indexStartTimesSupplier;
    this.events = events;
    this.knownNodes = new KnownNodes(options.reassignDelay());
    this.placement = new Placement(self.id(), List.of(), options.replicationFactor());

    this.session =
        new GroupSession(group, options.sessionTimeout(), clientSettings, new Participant());
  }

  static String hash(String text) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest, 0, GroupCodec.HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  /**
   * Restores the members that were known before the restart. Call this method before {@link #run}.
   */
  public void restore(List<Member> members) {
    members.forEach(knownNodes::restore);
    placement = new Placement(self.id(), knownNodes.list(), options.replicationFactor());
  }

  /** Takes part in the group until the calling task is stopped, and then leaves it. */
  public void run(BackgroundTask task) throws InterruptedException {
    session.run(task);
  }

  /** Returns the current placement; each change creates a new instance. */
  public Placement placement() {
    return placement;
  }

  /**
   * Returns, for each topic that is indexed on demand, the earliest timestamp from which any member
   * indexes it, as reported in the last rebalance.
   */
  public Map<TopicId, Long> indexStartTimes() {
    return roster.indexStartTimes();
  }

  /** Returns whether the last rebalance admitted this node to the cluster. */
  public boolean isAdmitted() {
    return !roster.nodes().isEmpty();
  }

  public boolean isWarm() {
    return warm;
  }

  /**
   * Announces that this node has caught up with a placement, so that the previous owners of its
   * partitions can release their replicas. The call has no effect if the placement is outdated, or
   * if it still includes nodes from the saved member list that have not rejoined. In those cases,
   * the other members may expect this node to host additional partitions.
   */
  public void markWarm(Placement appliedPlacement) {
    if (membershipConfirmed && appliedPlacement.equals(placement)) {
      warm = true;
      session.rejoin();
    }
  }

  @Override
  public String name() {
    return options.name();
  }

  @Override
  public String stateTopic() {
    return options.stateTopic();
  }

  @Override
  public Member self() {
    return self;
  }

  @Override
  public List<Member> members() {
    return placement.members();
  }

  @Override
  public List<Node> nodes() {
    return placement.nodes();
  }

  @Override
  public List<Member> replicas(TopicId topic, int partition) {
    return placement.replicas(topic, partition);
  }

  @Override
  public List<Member> owners(String consumerGroup) {
    return placement.owners(consumerGroup);
  }

  @Override
  public String token(Member recipient) {
    return nodeKey.token(recipient);
  }

  @Override
  public Optional<Member> authenticate(String token) {
    return nodeKey.authenticate(token, members());
  }

  @Override
  public Optional<String> problem() {
    return isAdmitted()
        ? failure()
        : failure().or(() -> Optional.of("joining group '" + group + "'"));
  }

  /** Returns the {@link #problem}, unless the node is merely waiting for its first assignment. */
  public Optional<String> failure() {
    return Optional.of(problem).filter(text -> !text.isEmpty());
  }

  private final class Participant implements GroupSession.Listener {
    @Override
    public Candidate candidate() {
      Map<String, String> settings = new HashMap<>(options.sharedSettings());
      settings.put(
          "whence.cluster.replication-factor", String.valueOf(options.replicationFactor()));
      settings.replaceAll(
          (key, value) ->
              value.length() <= MAX_SETTING_CHARS
                  ? value
                  : value.substring(0, MAX_SETTING_CHARS) + "... #" + hash(value));
      Node node = new Node(self, warm ? Node.State.WARM : Node.State.WARMING);
      return new Candidate(
          node,
          isAdmitted(),
          startedMs,
          settings,
          Roster.truncateIndexStartTimes(localIndexStartTimes.get(), placement.nodes().size()));
    }

    @Override
    public void assigned(Roster newRoster) {
      roster = newRoster;
      if (isAdmitted()) {
        knownNodes.update(newRoster.nodes(), System.nanoTime());
      } else {
        knownNodes.markAllAbsent();
      }
      if (warm && newRoster.nodes().contains(new Node(self, Node.State.WARMING))) {
        session.rejoin(); // The consumer ignores a rejoin request made during a rebalance.
      }
      heartbeat();
    }

    @Override
    public void heartbeat() {
      knownNodes.expire(System.nanoTime());
      List<Node> nodes = knownNodes.list();
      boolean changed = !nodes.equals(placement.nodes());
      if (changed) {
        placement = new Placement(self.id(), nodes, options.replicationFactor());
      }
      membershipConfirmed = isAdmitted() && knownNodes.isConfirmed();
      if (!roster.rejection().isEmpty()) {
        failed(roster.rejection());
      } else if (isAdmitted() && (changed || !problem.isEmpty())) {
        problem = "";
        events.membershipChanged(group, nodes);
      }
    }

    @Override
    public void failed(String reason) {
      if (!reason.equals(problem)) {
        problem = reason;
        events.membershipFailed(group, reason);
      }
    }
  }
}
