package io.whence.cluster;

/**
 * One process in a cluster. A restarted node keeps its ID but is a different member.
 *
 * @param id the node ID, which determines placement
 * @param address the advertised gRPC address, as {@code HOST:PORT}
 * @param zone the failure domain, or empty
 * @param tokenHash in hexadecimal, the first 128 bits of the SHA-256 thumbprint of the key that
 *     signs the process's {@link Cluster#token}
 */
public record Member(String id, String address, String zone, String tokenHash) {}
