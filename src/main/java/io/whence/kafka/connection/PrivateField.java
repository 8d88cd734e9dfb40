package io.whence.kafka.connection;

import java.lang.reflect.Field;
import java.util.Objects;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.internals.ClassicKafkaConsumer;
import org.apache.kafka.clients.consumer.internals.ConsumerNetworkClient;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.security.authenticator.SaslClientAuthenticator;

/**
 * The private fields of kafka-clients that this package uses, because the library has no setting
 * for a client's channel builder or response size, and no accessor for its cluster ID. If an
 * upgrade removes one, no client can be created.
 */
enum PrivateField {
  ADMIN_NETWORK(KafkaAdminClient.class, "client"),
  ADMIN_METADATA(KafkaAdminClient.class, "metadataManager"),
  ADMIN_CLUSTER(AdminMetadataManager.class, "cluster"),
  CONSUMER_DELEGATE(KafkaConsumer.class, "delegate"),
  CONSUMER_CLIENT(ClassicKafkaConsumer.class, "client"),
  CONSUMER_NETWORK(ConsumerNetworkClient.class, "client"),
  SELECTOR(NetworkClient.class, "selector"),

  CHANNEL_BUILDER(Selector.class, "channelBuilder"),
  TRANSPORT(KafkaChannel.class, "transportLayer"),
  AUTHENTICATOR(KafkaChannel.class, "authenticator"),
  AUTHENTICATORS(KafkaChannel.class, "authenticatorCreator"),
  RESPONSE(KafkaChannel.class, "receive"),
  LOGIN_RESPONSE(SaslClientAuthenticator.class, "netInBuffer");

  @SuppressWarnings("ImmutableEnumChecker") // Only the constructor changes it.
  private final Field field;

  PrivateField(Class<?> type, String name) {
    try {
      field = type.getDeclaredField(name);
      field.setAccessible(true);
    } catch (NoSuchFieldException e) {
      throw unsupported(e);
    }
  }

  Object get(Object owner) {
    try {
      return Objects.requireNonNull(field.get(owner));
    } catch (IllegalAccessException e) {
      throw unsupported(e);
    }
  }

  void set(Object owner, Object value) {
    try {
      field.set(owner, value);
    } catch (IllegalAccessException e) {
      throw unsupported(e);
    }
  }

  static LinkageError unsupported(ReflectiveOperationException cause) {
    return new LinkageError("this version of kafka-clients is not supported", cause);
  }
}
