package io.whence.kafka;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import org.apache.kafka.common.config.ConfigTransformer;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/**
 * Holds a value that is built from a client file, and rebuilds it when that file or a file that it
 * names changes. It compares contents, because Kubernetes updates a Secret by replacing a symbolic
 * link. An invalid change keeps the previous value and is logged once. Thread-safe.
 */
public final class ReloadingSettings<T> {
  private static final Logger LOG = Logger.getLogger(ReloadingSettings.class);
  private static final int MAX_HASHED_BYTES = 4 << 20;
  private static final HashCode UNREADABLE = HashCode.fromInt(0);

  private final String owner;
  private final Source source;
  private final Loader<T> loader;
  private volatile T value;
  private volatile @Nullable String problem;

  /** The files of the last attempt, whether or not it succeeded. */
  private volatile Map<Path, HashCode> checkedFiles;

  @GuardedBy("this")
  private Snapshot loaded;

  /** A client file, and the settings that override it. */
  public record Source(Optional<Path> file, Map<String, ?> overrides) {
    public static final Source EMPTY = new Source(Optional.empty(), Map.of());

    /** Reads the file now if it is a pipe, which can be read only once. */
    public static Source of(Optional<Path> file, Map<String, ?> overrides) throws IOException {
      Source source = new Source(file, overrides);
      return file.filter(Files::isRegularFile).isPresent()
          ? source
          : new Source(Optional.empty(), source.read());
    }

    private Map<String, Object> read() throws IOException {
      Map<String, Object> settings = new HashMap<>();
      if (file.isPresent()) {
        settings.putAll(ClientProperties.read(file.get()));
      }
      settings.putAll(overrides);
      return settings;
    }
  }

  /** Builds the value. */
  @FunctionalInterface
  public interface Loader<T> {
    /**
     * Returns the value that replaces {@code previous}, which is null at startup.
     *
     * @throws IllegalArgumentException to reject the settings; the message is logged
     */
    T load(Map<String, Object> settings, @Nullable T previous);
  }

  private record Snapshot(
      Map<String, Object> settings, Map<String, Object> resolved, Map<Path, HashCode> files) {
    /** Hashes each file into {@code files} before it is read, so that no later change is missed. */
    static Snapshot take(Source source, Map<Path, HashCode> files) throws IOException {
      source.file().ifPresent(file -> files.put(file, hash(file)));
      Map<String, Object> settings = source.read();
      for (Object setting : settings.values()) {
        Matcher reference = ConfigTransformer.DEFAULT_PATTERN.matcher(setting.toString());
        while (reference.find()) {
          if (reference.group(3) != null) {
            watch(reference.group(3), files); // ${file:FILE:KEY}
            watch(reference.group(3) + "/" + reference.group(4), files); // ${dir:DIRECTORY:FILE}
          }
        }
      }
      Map<String, Object> resolved;
      try {
        resolved = ClientProperties.resolve(settings);
      } catch (RuntimeException e) {
        resolved = settings; // The loader fails too if it needs the provider.
      }
      resolved.forEach(
          (key, setting) -> {
            if (key.endsWith(".location")) {
              watch(setting.toString().strip(), files);
            }
          });
      return new Snapshot(settings, resolved, files);
    }

    /** Kafka leaves a reference in place if its provider has no such key. */
    boolean isUnresolved(String key) {
      return settings.containsKey("config.providers")
          && ConfigTransformer.DEFAULT_PATTERN
              .matcher(String.valueOf(settings.get(key)))
              .results()
              .anyMatch(reference -> String.valueOf(resolved.get(key)).contains(reference.group()));
    }
  }

  private ReloadingSettings(
      String owner, Source source, Loader<T> loader, Snapshot loaded, T value) {
    this.owner = owner;
    this.source = source;
    this.loader = loader;
    this.loaded = loaded;
    this.checkedFiles = loaded.files();
    this.value = value;
  }

  /**
   * Builds the first value, or throws the loader's exception.
   *
   * @param owner names the settings in the log
   */
  public static <T> ReloadingSettings<T> open(String owner, Source source, Loader<T> loader)
      throws IOException {
    Snapshot first = Snapshot.take(source, new HashMap<>());
    return new ReloadingSettings<>(
        owner, source, loader, first, loader.load(first.settings(), null));
  }

  /** Returns the value without any I/O. */
  public T last() {
    return value;
  }

  /** Checks the files, and returns the value. */
  public T current() {
    if (hasChanged(checkedFiles)) {
      synchronized (this) {
        if (hasChanged(checkedFiles)) {
          reload();
        }
      }
    }
    return value;
  }

  /** Returns whether the latest settings were rejected. */
  public boolean isFailing() {
    return problem != null;
  }

  /** Retries rejected settings and queries the config providers, even if no file has changed. */
  public synchronized void reload() {
    Map<Path, HashCode> files = new HashMap<>();
    try {
      Snapshot next = Snapshot.take(source, files);
      if (!next.equals(loaded)) {
        apply(next);
      }
      problem = null;
    } catch (IOException | RuntimeException e) {
      String cause = describe(e);
      // Files that were replaced during the attempt get another one.
      if (!cause.equals(problem) && !hasChanged(files)) {
        LOG.warnf("keeping the previous client settings of %s: %s", owner, cause);
        problem = cause;
      }
    }
    checkedFiles = files;
  }

  @GuardedBy("this")
  private void apply(Snapshot next) {
    for (String key : next.settings().keySet()) {
      if (ClientProperties.isSafeToLog(key)
          && next.isUnresolved(key)
          && !loaded.isUnresolved(key)) {
        throw new IllegalArgumentException(
            "no config provider has a value for " + key + "; check the provider's file");
      }
    }
    value = loader.load(next.settings(), value);
    loaded = next;
    LOG.infof("reloaded the client settings of %s", owner);
  }

  /** Omits the message of an unexpected exception, which can quote a secret. */
  private static String describe(Exception failure) {
    if (failure instanceof FileSystemException file) {
      return file.getFile() + " is missing or unreadable";
    }
    return failure instanceof IOException || failure instanceof IllegalArgumentException
        ? String.valueOf(failure.getMessage())
        : failure.getClass().getName();
  }

  private static void watch(String name, Map<Path, HashCode> files) {
    try {
      files.computeIfAbsent(Path.of(name), ReloadingSettings::hash);
    } catch (InvalidPathException e) {
      // A plugin's location need not be a file.
    }
  }

  private static boolean hasChanged(Map<Path, HashCode> files) {
    return files.entrySet().stream().anyMatch(file -> !hash(file.getKey()).equals(file.getValue()));
  }

  private static HashCode hash(Path file) {
    if (!Files.isRegularFile(file)) {
      return UNREADABLE;
    }
    try (InputStream input = Files.newInputStream(file)) {
      return Hashing.murmur3_128().hashBytes(input.readNBytes(MAX_HASHED_BYTES));
    } catch (IOException e) {
      return UNREADABLE; // The loader reports it if it needs the file.
    }
  }
}
