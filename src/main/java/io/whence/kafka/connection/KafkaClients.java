package io.whence.kafka.connection;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.clients.HostResolver;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Creates Kafka's clients so that {@link Channels} builds their connections. */
public final class KafkaClients {
  private KafkaClients() {}

  /** Loads no file and fails every connection. Public because Kafka instantiates it. */
  public static final class DisabledEngineFactory extends DefaultSslEngineFactory {
    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public SSLEngine createClientSslEngine(String host, int port, String identification) {
      throw new IllegalStateException("the client connected before its credentials were installed");
    }
  }

  /** Returns the channel builder for a selector, which must close it. */
  public static ChannelBuilder channels(AbstractConfig config) {
    return channels(config.originals(), () -> Channels.builder(config));
  }

  private static ChannelBuilder channels(Map<String, ?> settings, Supplier<ChannelBuilder> own) {
    return ClientCredentials.of(settings)
        .<ChannelBuilder>map(Channels.Rotating::new)
        .orElseGet(() -> new Channels.Fixed(own.get()));
  }

  /** Like {@link Admin#create}. */
  public static Admin admin(Map<String, Object> settings) {
    // The client's thread starts immediately, so its first connection must wait for the builder.
    CompletableFuture<Void> installed = new CompletableFuture<>();
    HostResolver resolver =
        host -> {
          installed.join();
          return InetAddress.getAllByName(host);
        };
    try {
      Class<?> timeouts =
          Class.forName(KafkaAdminClient.class.getName() + "$TimeoutProcessorFactory");
      Method create =
          KafkaAdminClient.class.getDeclaredMethod(
              "createInternal", AdminClientConfig.class, timeouts, HostResolver.class);
      create.setAccessible(true);
      Admin admin =
          (Admin)
              create.invoke(null, new AdminClientConfig(withoutOwnLogin(settings)), null, resolver);
      install(PrivateField.ADMIN_NETWORK.get(admin), settings);
      installed.complete(null);
      return admin;
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw PrivateField.unsupported(e);
    } finally {
      installed.cancel(false);
    }
  }

  /** Returns the cluster ID that an admin client knows. Its API would send a request for it. */
  static Optional<String> clusterId(Admin admin) {
    var cluster = (Cluster) PrivateField.ADMIN_CLUSTER.get(PrivateField.ADMIN_METADATA.get(admin));
    return Optional.ofNullable(cluster.clusterResource().clusterId());
  }

  /** Creates a consumer of the classic protocol, which does not connect before its first use. */
  public static KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> settings) {
    Map<String, Object> own = withoutOwnLogin(settings);
    own.put(ConsumerConfig.GROUP_PROTOCOL_CONFIG, "classic");
    var consumer =
        new KafkaConsumer<>(own, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    Object client = PrivateField.CONSUMER_CLIENT.get(PrivateField.CONSUMER_DELEGATE.get(consumer));
    install(PrivateField.CONSUMER_NETWORK.get(client), settings);
    return consumer;
  }

  /**
   * Keeps a client with shared credentials from loading those of the startup, which may no longer
   * be valid. Its own builder, which is replaced before use, cannot connect at all.
   */
  private static Map<String, Object> withoutOwnLogin(Map<String, Object> settings) {
    Map<String, Object> own = new HashMap<>(settings);
    if (ClientCredentials.of(settings).isPresent()) {
      own.put(AdminClientConfig.SECURITY_PROTOCOL_CONFIG, "SSL");
      own.put(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, DisabledEngineFactory.class);
    }
    return own;
  }

  private static void install(Object networkClient, Map<String, Object> settings) {
    Object selector = PrivateField.SELECTOR.get(networkClient);
    PrivateField.CHANNEL_BUILDER.set(
        selector,
        channels(settings, () -> (ChannelBuilder) PrivateField.CHANNEL_BUILDER.get(selector)));
  }
}
