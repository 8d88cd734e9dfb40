package io.whence.app.config;

import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.util.Optional;

/** Access control ({@code whence.access.*}). */
public interface AccessConfig {
  /** The policy file. Without one, every client may use the whole API. */
  Optional<Path> policy();

  /** File that audit events are written to, as timestamped JSON Lines. Default: the server log. */
  Optional<Path> auditFile();

  /** Reject every RPC that changes topics, records or offsets. */
  @WithDefault("false")
  boolean readOnly();
}
