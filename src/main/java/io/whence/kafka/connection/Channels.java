package io.whence.kafka.connection;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.network.Authenticator;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.TransportLayer;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Builds the connections of one client, and limits the size of their first response. Not
 * thread-safe.
 */
abstract class Channels implements ChannelBuilder {

  /**
   * Kafka allocates whatever size the first four bytes of a response give: 336 MiB for a TLS alert,
   * and over 1 GiB for "HTTP". A broker's first response, to ApiVersions, is small.
   */
  private static final int MAX_FIRST_RESPONSE_BYTES = 1 << 20;

  static ChannelBuilder builder(AbstractConfig config) {
    return ClientUtils.createChannelBuilder(config, Time.SYSTEM, new LogContext());
  }

  abstract KafkaChannel build(
      String id, SelectionKey key, int maxBytes, MemoryPool pool, ChannelMetadataRegistry registry);

  @Override
  public final KafkaChannel buildChannel(
      String id,
      SelectionKey key,
      int maxBytes,
      MemoryPool pool,
      ChannelMetadataRegistry registry) {
    KafkaChannel channel = build(id, key, maxBytes, pool, registry);
    NetworkReceive first = new NetworkReceive(MAX_FIRST_RESPONSE_BYTES, id);
    if (PrivateField.AUTHENTICATOR.get(channel) instanceof SaslClientAuthenticator login) {
      PrivateField.LOGIN_RESPONSE.set(login, first);
    } else {
      PrivateField.RESPONSE.set(channel, first);
    }
    return channel;
  }

  @Override
  public final void configure(Map<String, ?> settings) {}

  /** Uses credentials that never change, as a command without a server does. */
  static final class Fixed extends Channels {
    private final ChannelBuilder builder;

    Fixed(ChannelBuilder builder) {
      this.builder = builder;
    }

    @Override
    KafkaChannel build(
        String id,
        SelectionKey key,
        int maxBytes,
        MemoryPool pool,
        ChannelMetadataRegistry registry) {
      return builder.buildChannel(id, key, maxBytes, pool, registry);
    }

    @Override
    public void close() {
      builder.close();
    }
  }

  /**
   * Uses the current credentials. If they are replaced, a failed login or a due re-authentication
   * becomes a disconnect, which every client retries. Re-authenticating with the new credentials
   * would fail if they belong to another user.
   */
  static final class Rotating extends Channels {
    private final ClientCredentials credentials;

    Rotating(ClientCredentials credentials) {
      this.credentials = credentials;
    }

    @Override
    KafkaChannel build(
        String id,
        SelectionKey key,
        int maxBytes,
        MemoryPool pool,
        ChannelMetadataRegistry registry) {
      LoadedCredentials used = credentials.current();
      // Kafka gives each client its own plugin instances, so a shared one need not be thread-safe.
      Object lock = used.hasPlugin() ? used : this;
      KafkaChannel built;
      synchronized (lock) {
        built = used.channels().buildChannel(id, key, maxBytes, pool, registry);
      }
      TransportLayer transport = (TransportLayer) PrivateField.TRANSPORT.get(built);
      return new KafkaChannel(
          id, transport, authenticators(built, used, lock), maxBytes, pool, registry) {
        @Override
        public void prepare() throws IOException {
          try {
            synchronized (lock) {
              super.prepare();
            }
          } catch (AuthenticationException e) {
            if (isReplaced(used)) {
              state(ChannelState.AUTHENTICATE);
              throw new IOException("the credentials were replaced during the login", e);
            }
            credentials.onRejected(state().exception());
            throw e;
          }
        }
      };
    }

    private Supplier<Authenticator> authenticators(
        KafkaChannel built, LoadedCredentials used, Object lock) {
      AtomicBoolean isFirst = new AtomicBoolean(true);
      return () -> {
        if (isFirst.getAndSet(false)) {
          return (Authenticator) PrivateField.AUTHENTICATOR.get(built);
        }
        if (isReplaced(used)) {
          throw new DisconnectException("reconnecting with the new credentials");
        }
        synchronized (lock) {
          return (Authenticator) ((Supplier<?>) PrivateField.AUTHENTICATORS.get(built)).get();
        }
      };
    }

    private boolean isReplaced(LoadedCredentials used) {
      return credentials.current().version() != used.version();
    }

    @Override
    public void close() {
      // Other clients share the credentials.
    }
  }
}
