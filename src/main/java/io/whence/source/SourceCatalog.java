package io.whence.source;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The sources of a server, by name. Immutable. */
public final class SourceCatalog {
  private final Map<String, LogSource> byName = new TreeMap<>();

  /** Source names must be unique. */
  public SourceCatalog(List<LogSource> sources) {
    for (LogSource source : sources) {
      if (byName.put(source.name(), source) != null) {
        throw new IllegalArgumentException("duplicate source name '" + source.name() + "'");
      }
    }
  }

  /** Returns all sources, sorted by name. */
  public List<LogSource> all() {
    return List.copyOf(byName.values());
  }

  /** Returns the named source. The name may be empty if there is only one source. */
  public LogSource source(String name) {
    if (name.isEmpty() && byName.size() == 1) {
      return byName.values().iterator().next();
    }
    LogSource source = byName.get(name);
    if (source == null) {
      String message =
          name.isEmpty()
              ? "source: required when the server has several sources; choose one of "
                  + byName.keySet()
              : "source: unknown source '" + name + "'; choose one of " + byName.keySet();
      throw WhenceException.of(ErrorReason.UNKNOWN_SOURCE, message, "source", name);
    }
    return source;
  }

  /** Like {@link #source}, but throws {@code READ_ONLY_SOURCE} unless the source is writable. */
  public LogSource writable(String name) {
    LogSource source = source(name);
    if (source.writer().isPresent()) {
      return source;
    }
    String remedy =
        source.isFollower() ? ", or set whence.kafka." + source.name() + ".writable=true" : "";
    throw WhenceException.of(
        ErrorReason.READ_ONLY_SOURCE,
        "source: '" + source.name() + "' is read-only; write to an embedded source" + remedy,
        "source",
        source.name());
  }
}
