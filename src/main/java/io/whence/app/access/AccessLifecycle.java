package io.whence.app.access;

import com.google.common.util.concurrent.MoreExecutors;
import io.whence.app.config.AccessConfig;
import io.whence.app.config.CheckedConfig;
import io.whence.app.config.GrpcConfig;
import io.whence.app.config.StartupFailure;
import io.whence.app.threads.NamedThreads;
import io.whence.app.threads.PeriodicThread;
import io.whence.auth.InvalidPolicyException;
import io.whence.ops.AccessMetrics;
import io.whence.service.access.AccessControl;
import io.whence.service.access.AuditLog;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Creates the server's access control. If no policy file is configured, this class does not load
 * the YAML parser, and does not start a thread until a denied request has to be written to the
 * audit log.
 */
@Singleton
class AccessLifecycle {
  private static final Logger LOG = Logger.getLogger("io.whence.access");
  private static final Logger AUDIT = Logger.getLogger("io.whence.audit");
  private static final int VERIFIER_THREADS = 2;
  private static final int MAX_QUEUED_TOKENS = 2_000;
  private static final int MAX_QUEUED_DENIALS = 2_000;

  private final List<ExecutorService> executors = new CopyOnWriteArrayList<>();
  private final ExecutorService denialWriter = boundedPool("whence-audit", 1, MAX_QUEUED_DENIALS);

  @Produces
  @Singleton
  AccessControl accessControl(CheckedConfig config, InstantSource clock, AccessMetrics metrics) {
    AccessConfig access = config.values().access();
    PolicyFile policy =
        access.policy().isPresent() ? loadAndWatchPolicy(access.policy().get(), clock) : null;
    metrics.registerGauges(
        () -> policy != null && policy.isFailing(),
        () -> policy == null ? 0 : policy.get().failingIssuers());
    warnIfInsecure(config.values().grpc(), access);
    return new AccessControl(
        policy,
        access.readOnly(),
        new AuditLog(auditSink(access, clock, metrics), denialWriter, System::nanoTime),
        System::nanoTime);
  }

  private static Consumer<String> auditSink(
      AccessConfig access, InstantSource clock, AccessMetrics metrics) {
    if (access.auditFile().isEmpty()) {
      return AUDIT::info;
    }
    try {
      return AuditFile.open(
          access.auditFile().get(),
          clock,
          event -> {
            metrics.auditWriteFailed();
            AUDIT.info(event);
          });
    } catch (IOException e) {
      throw StartupFailure.of(
          "whence.access.audit-file: " + e.getMessage() + "; use a file in a writable directory");
    }
  }

  private PolicyFile loadAndWatchPolicy(Path path, InstantSource clock) {
    ExecutorService verifier = boundedPool("whence-tokens", VERIFIER_THREADS, MAX_QUEUED_TOKENS);
    PeriodicThread reloader = new PeriodicThread(new NamedThreads("whence-policy"));
    executors.addAll(List.of(verifier, reloader));
    try {
      PolicyFile file = PolicyFile.load(path, clock, verifier);
      var unused = reloader.scheduleWithFixedDelay(file::reload, 1, 1, TimeUnit.SECONDS);
      LOG.infof("policy loaded: file=%s", path);
      return file;
    } catch (IOException | InvalidPolicyException e) {
      throw StartupFailure.of("whence.access.policy: " + path + ": " + e.getMessage());
    }
  }

  private static ExecutorService boundedPool(String name, int threads, int capacity) {
    return new ThreadPoolExecutor(
        threads,
        threads,
        0,
        TimeUnit.SECONDS,
        new ArrayBlockingQueue<>(capacity),
        new NamedThreads(name));
  }

  private static void warnIfInsecure(GrpcConfig grpc, AccessConfig access) {
    insecureListenerWarning(
            grpc.host(), access.policy().isPresent(), grpc.tls().certificate().isPresent())
        .ifPresent(LOG::warn);
  }

  /** Returns a warning if other machines can reach a server that lacks a policy or TLS. */
  static Optional<String> insecureListenerWarning(String host, boolean hasPolicy, boolean hasTls) {
    InetAddress address = new InetSocketAddress(host, 0).getAddress();
    if ((address != null && address.isLoopbackAddress()) || (hasPolicy && hasTls)) {
      return Optional.empty();
    }
    return Optional.of(
        hasPolicy
            ? "access tokens are sent to "
                + host
                + " unencrypted; enable TLS unless a sidecar provides it"
            : "no access policy: every client that connects to "
                + host
                + " can access all topics and groups; restrict it with --policy FILE");
  }

  @PreDestroy
  void stop() {
    executors.forEach(ExecutorService::shutdown);
    MoreExecutors.shutdownAndAwaitTermination(denialWriter, Duration.ofSeconds(1));
  }
}
