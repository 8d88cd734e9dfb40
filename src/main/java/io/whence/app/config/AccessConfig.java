package io.whence.app.config;

import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.util.Optional;

/** Access control, below {@code whence.access.}. */
public interface AccessConfig {
  /** The policy file. Without one, every client may use the whole API. */
  Optional<Path> policy();

  /** JSON Lines file for audit events, with timestamps. Default: the server log. */
  Optional<Path> auditFile();

  /** Reject every RPC that changes topics, records or offsets. */
  @WithDefault("false")
  boolean readOnly();
}
