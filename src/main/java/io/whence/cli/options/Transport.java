package io.whence.cli.options;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;

/**
 * The TLS and authentication settings of a connection to a Whence server. Immutable.
 *
 * @param credentials the client certificate, the token and the trusted CAs
 * @param serverName the name to verify in the server's certificate, or empty to use the host name
 *     from the server address
 */
public record Transport(ChannelCredentials credentials, String serverName) {
  public static final Transport PLAINTEXT = new Transport(InsecureChannelCredentials.create(), "");
}
