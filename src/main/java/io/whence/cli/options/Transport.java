package io.whence.cli.options;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;

/**
 * The transport security of a connection. Immutable.
 *
 * @param credentials the client certificate, the token and the trusted CAs
 * @param serverName the name to verify in the server's certificate; empty for the address's host
 */
public record Transport(ChannelCredentials credentials, String serverName) {
  public static final Transport PLAINTEXT = new Transport(InsecureChannelCredentials.create(), "");
}
