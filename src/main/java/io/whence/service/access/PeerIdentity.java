package io.whence.service.access;

import io.whence.cluster.Cluster;
import io.whence.cluster.Member;

/**
 * An authenticated node of the Whence cluster that serves a source. It has access to that source
 * only.
 */
public record PeerIdentity(String source, Cluster cluster, Member member) {}
