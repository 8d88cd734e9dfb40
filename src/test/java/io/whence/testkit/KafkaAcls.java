package io.whence.testkit;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;

/**
 * Creates ACLs and waits until they take effect. The controller acknowledges an ACL before the
 * broker applies it, so this polls the broker, which must be the cluster's only one.
 */
public final class KafkaAcls {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private KafkaAcls() {}

  public static void create(Admin admin, List<AclBinding> rules) throws Exception {
    admin.createAcls(rules).all().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    await()
        .atMost(LIMIT)
        .until(() -> admin.describeAcls(AclBindingFilter.ANY).values().get().containsAll(rules));
  }
}
