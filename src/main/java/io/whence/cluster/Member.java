package io.whence.cluster;

/**
 * One Whence server process in a Whence cluster. A restarted node keeps its ID but is a different
 * member.
 *
 * @param id the node ID, which determines partition placement
 * @param address the advertised gRPC address, as {@code HOST:PORT}
 * @param zone the failure domain, or empty
 * @param keyFingerprint the fingerprint of the key with which this process signs its authentication
 *     tokens (see {@link Cluster#token}). It is the first 128 bits of the key's SHA-256 thumbprint,
 *     in hexadecimal.
 */
public record Member(String id, String address, String zone, String keyFingerprint) {}
