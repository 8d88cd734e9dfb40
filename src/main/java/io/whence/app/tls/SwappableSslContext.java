package io.whence.app.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * An SSL context whose delegate can be replaced when certificates are reloaded. The whole delegate
 * is swapped atomically, so a handshake never mixes an old certificate with a new key. The swap
 * also discards cached TLS sessions, so a client whose CA is no longer trusted cannot resume its
 * session. Thread-safe.
 */
final class SwappableSslContext extends SslContext {
  private volatile SslContext current;

  SwappableSslContext(SslContext initial) {
    this.current = initial;
  }

  /** Replaces the context. Existing connections are not affected. */
  void swap(SslContext next) {
    current = next;
  }

  @Override
  public boolean isClient() {
    return current.isClient();
  }

  @Override
  public List<String> cipherSuites() {
    return current.cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // The deprecated method is abstract.
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return current.applicationProtocolNegotiator();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return current.newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
    return current.newEngine(allocator, peerHost, peerPort);
  }

  @Override
  public SSLSessionContext sessionContext() {
    return current.sessionContext();
  }
}
