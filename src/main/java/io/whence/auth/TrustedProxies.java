package io.whence.auth;

import com.google.common.net.InetAddresses;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The proxies that may forward a client's certificate. A proxy is identified by its address or by
 * its own certificate.
 */
record TrustedProxies(List<Subnet> subnets, NamePatterns certificates) {
  boolean contains(@Nullable SocketAddress address, Principal certificatePrincipal) {
    return certificatePrincipal.matches(certificates)
        || (address instanceof InetSocketAddress remote
            && !remote.isUnresolved()
            && subnets.stream().anyMatch(subnet -> subnet.contains(remote.getAddress())));
  }

  record Subnet(int addressBytes, int hostBits, BigInteger network) {
    /**
     * Parses an IP address or a CIDR range. Host names are rejected, so that trusting a proxy never
     * depends on DNS.
     */
    static Subnet parse(String text) {
      String[] parts = text.split("/", 2);
      byte[] address = InetAddresses.forString(parts[0]).getAddress();
      int bits = address.length * Byte.SIZE;
      int prefix = parts.length == 1 ? bits : Integer.parseInt(parts[1]);
      if (prefix < 0 || prefix > bits) {
        throw new IllegalArgumentException("invalid prefix length");
      }
      return of(address, bits - prefix);
    }

    private static Subnet of(byte[] address, int hostBits) {
      return new Subnet(address.length, hostBits, new BigInteger(1, address).shiftRight(hostBits));
    }

    boolean contains(InetAddress address) {
      return equals(of(address.getAddress(), hostBits));
    }
  }
}
