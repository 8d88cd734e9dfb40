package io.whence.service.access;

import io.whence.cluster.Cluster;
import io.whence.cluster.Member;

/**
 * The identity of another Whence node that has authenticated to this node. The other node is a
 * member of the Whence cluster that serves {@code source}, and may access only that source.
 */
public record PeerIdentity(String source, Cluster cluster, Member member) {}
