package io.whence.app.config;

import io.smallrye.config.ConfigMappingInterface.Property;
import io.smallrye.config.ConfigMappings;
import io.smallrye.config.ConfigMappings.ConfigClass;
import io.smallrye.config.SmallRyeConfig;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds boolean settings whose value is neither true nor false. */
final class BooleanChecks {
  /**
   * The accepted spellings of false. Without this check, SmallRye Config would silently read a typo
   * such as "ture" as false.
   */
  private static final Set<String> FALSE_SPELLINGS = Set.of("false", "no", "n", "off", "0");

  private BooleanChecks() {}

  /**
   * Returns an error message for each invalid setting, starting with the setting's key. {@code
   * rawConfig} provides the values as unconverted strings.
   */
  static List<String> problems(SmallRyeConfig rawConfig, WhenceConfig values) {
    return ConfigMappings.getProperties(ConfigClass.configClass(WhenceConfig.class))
        .entrySet()
        .stream()
        .filter(entry -> isBoolean(entry.getValue()))
        .map(Map.Entry::getKey)
        .flatMap(key -> expandSourceNames(key, values.archive().keySet(), "whence.archive.*"))
        .flatMap(key -> expandSourceNames(key, values.kafka().keySet(), "whence.kafka.*"))
        .sorted()
        .flatMap(key -> problem(rawConfig, key).stream())
        .toList();
  }

  private static boolean isBoolean(Property property) {
    return property.isPrimitive() && property.asPrimitive().getPrimitiveType() == boolean.class;
  }

  private static Stream<String> expandSourceNames(String key, Set<String> names, String prefix) {
    return key.startsWith(prefix)
        ? names.stream().map(name -> prefix.replace("*", name) + key.substring(prefix.length()))
        : Stream.of(key);
  }

  private static Optional<String> problem(SmallRyeConfig rawConfig, String key) {
    return Optional.ofNullable(rawConfig.getConfigValue(key).getValue())
        .filter(value -> !FALSE_SPELLINGS.contains(value.toLowerCase(Locale.ROOT)))
        .filter(value -> !Boolean.TRUE.equals(rawConfig.convert(value, Boolean.class)))
        .map(value -> key + ": '" + value + "' is neither true nor false");
  }
}
