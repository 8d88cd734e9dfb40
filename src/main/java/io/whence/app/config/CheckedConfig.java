package io.whence.app.config;

import io.smallrye.config.SmallRyeConfig;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

/**
 * The validated settings. Beans inject this instead of {@link WhenceConfig}, so that a bad value is
 * reported by its key before it causes another failure. Thread safety: immutable.
 */
@Singleton
public class CheckedConfig {
  private final WhenceConfig values;

  CheckedConfig(WhenceConfig values, Config given) {
    List<String> problems =
        new ArrayList<>(BooleanChecks.problems(given.unwrap(SmallRyeConfig.class), values));
    problems.addAll(ConfigChecks.problems(values));
    emptyPolicy(values, given).ifPresent(problems::add);
    if (!problems.isEmpty()) {
      throw StartupFailure.of(String.join("; ", problems));
    }
    Logger log = Logger.getLogger("io.whence");
    QuarkusSettings.warnings(given).forEach(log::warn);
    UnusedSettings.warnings(values, given, System.getenv()).forEach(log::warn);
    this.values = values;
  }

  /** An empty value maps to an absent one, which would silently disable access control. */
  static Optional<String> emptyPolicy(WhenceConfig values, Config given) {
    String key = "whence.access.policy";
    return values.access().policy().isEmpty() && given.getConfigValue(key).getRawValue() != null
        ? Optional.of(key + ": is empty; specify a policy file or remove the setting")
        : Optional.empty();
  }

  public WhenceConfig values() {
    return values;
  }
}
