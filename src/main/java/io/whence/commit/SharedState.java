package io.whence.commit;

import io.smallrye.mutiny.Uni;
import io.whence.source.BrokerWait;
import java.util.Optional;

/**
 * A key-value store that is shared by all nodes of a Whence cluster. Each value has an expiry time.
 * A read sees every write that completed on any node before the read started. {@code kind} is a
 * namespace that separates the IDs of different features. Thread-safe; no method blocks.
 */
public interface SharedState {
  Uni<Void> put(String kind, String id, byte[] value, long expiresAtMs, BrokerWait wait);

  Uni<Optional<byte[]>> get(String kind, String id, BrokerWait wait);
}
