package io.whence.app.access;

import io.whence.auth.Authenticator;
import io.whence.auth.InvalidPolicyException;
import io.whence.auth.Policy;
import io.whence.auth.PolicyParser;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Holds the last valid version of the access policy file. This class detects changes by comparing
 * contents rather than modification times, because Kubernetes updates a mounted file by swapping a
 * symlink. Only one thread may call {@link #reload}; the other methods are thread-safe.
 */
final class PolicyFile implements Supplier<Authenticator> {
  private static final Logger LOG = Logger.getLogger("io.whence.access");

  private final Path path;
  private volatile Authenticator current;
  private byte[] contents;
  private volatile String lastProblem = "";

  private PolicyFile(Path path, byte[] contents, Authenticator current) {
    this.path = path;
    this.contents = contents;
    this.current = current;
  }

  static PolicyFile load(Path path, InstantSource clock, Executor tokenVerificationExecutor)
      throws IOException {
    byte[] contents = PolicyParser.read(path);
    return new PolicyFile(
        path, contents, new Authenticator(parse(contents, path), clock, tokenVerificationExecutor));
  }

  @Override
  public Authenticator get() {
    return current;
  }

  void reload() {
    try {
      byte[] latest = PolicyParser.read(path);
      if (!Arrays.equals(latest, contents) || isFailing()) {
        current = current.withPolicy(parse(latest, path));
        contents = latest;
        lastProblem = "";
        LOG.infof("policy reloaded: file=%s", path);
      }
    } catch (IOException | InvalidPolicyException e) {
      String problem = String.valueOf(e.getMessage());
      if (!problem.equals(lastProblem)) {
        LOG.errorf("policy not reloaded, keeping the previous one: %s: %s", path, problem);
      }
      lastProblem = problem;
    }
    current.refreshKeys();
  }

  /**
   * Returns whether the last reload failed, in which case the previous valid policy still applies.
   */
  boolean isFailing() {
    return !lastProblem.isEmpty();
  }

  private static Policy parse(byte[] contents, Path path) {
    Policy policy = PolicyParser.parse(contents, path);
    policy.warnings().forEach(warning -> LOG.warnf("policy: %s: %s", path, warning));
    return policy;
  }
}
