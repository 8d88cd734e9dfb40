package io.whence.app.config;

import io.smallrye.config.SmallRyeConfig;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

/**
 * The validated settings. Beans inject this instead of {@link WhenceConfig}, so that startup fails
 * with an error that names the invalid setting, before the value can cause a less obvious failure
 * elsewhere. Immutable.
 */
@Singleton
public class CheckedConfig {
  private final WhenceConfig values;

  CheckedConfig(WhenceConfig values, Config rawConfig) {
    List<String> problems =
        new ArrayList<>(BooleanChecks.problems(rawConfig.unwrap(SmallRyeConfig.class), values));
    problems.addAll(ConfigChecks.problems(values));
    emptyPolicyProblem(values, rawConfig).ifPresent(problems::add);
    if (!problems.isEmpty()) {
      throw StartupFailure.of(String.join("; ", problems));
    }
    Logger log = Logger.getLogger("io.whence");
    QuarkusSettings.warnings(rawConfig).forEach(log::warn);
    UnusedSettings.warnings(values, rawConfig, System.getenv()).forEach(log::warn);
    this.values = values;
  }

  /**
   * Returns an error message if the access policy setting is present but empty. SmallRye Config
   * treats an empty value as unset, which would silently disable access control.
   */
  static Optional<String> emptyPolicyProblem(WhenceConfig values, Config rawConfig) {
    String key = "whence.access.policy";
    return values.access().policy().isEmpty() && rawConfig.getConfigValue(key).getRawValue() != null
        ? Optional.of(key + ": is empty; specify a policy file or remove the setting")
        : Optional.empty();
  }

  public WhenceConfig values() {
    return values;
  }
}
