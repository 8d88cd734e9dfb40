package io.whence.app.config;

import io.smallrye.config.SmallRyeConfig;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.microprofile.config.Config;
import org.jboss.logging.Logger;

/**
 * The settings, once it is sure that they can be used. Whatever is made from them takes this, so
 * that a bad value is named before anything fails of it. Thread safety: immutable.
 */
@Singleton
public class CheckedConfig {
  private final WhenceConfig values;

  CheckedConfig(WhenceConfig values, Config given) {
    List<String> problems =
        new ArrayList<>(BooleanChecks.problems(given.unwrap(SmallRyeConfig.class), values));
    problems.addAll(ConfigChecks.problems(values));
    if (!problems.isEmpty()) {
      throw StartRefusal.of(String.join("; ", problems));
    }
    QuarkusSettings.warnings(given).forEach(Logger.getLogger("io.whence")::warn);
    this.values = values;
  }

  /** Returns the settings. */
  public WhenceConfig values() {
    return values;
  }
}
