package io.whence.app.access;

import io.whence.auth.Authenticator;
import io.whence.auth.InvalidPolicyException;
import io.whence.auth.PolicyParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/**
 * Holds the last valid version of a policy file. It compares contents, because Kubernetes updates a
 * mounted file by swapping a symlink. Thread safety: one thread reloads; any may read.
 */
final class PolicyFile implements Supplier<Authenticator> {
  private static final Logger LOG = Logger.getLogger("io.whence.access");
  private static final int MAX_BYTES = 1 << 20;

  private final Path path;
  private volatile Authenticator current;
  private byte[] contents;
  private String lastProblem = "";

  private PolicyFile(Path path, byte[] contents, Authenticator current) {
    this.path = path;
    this.contents = contents;
    this.current = current;
  }

  static PolicyFile load(Path path, InstantSource clock, Executor verifier) throws IOException {
    byte[] contents = read(path);
    return new PolicyFile(
        path, contents, new Authenticator(PolicyParser.parse(contents), clock, verifier));
  }

  @Override
  public Authenticator get() {
    return current;
  }

  void reload() {
    try {
      byte[] latest = read(path);
      if (!Arrays.equals(latest, contents) || !lastProblem.isEmpty()) {
        current = current.with(PolicyParser.parse(latest));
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
  }

  private static byte[] read(Path path) throws IOException {
    if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
      throw new IOException("not a readable file; check the path and its permissions");
    }
    if (Files.size(path) > MAX_BYTES) {
      throw new IOException("the file exceeds the limit of 1 MiB");
    }
    return Files.readAllBytes(path);
  }
}
