package io.whence.app.config;

import io.smallrye.config.ConfigSourceInterceptor;
import io.smallrye.config.ConfigSourceInterceptorContext;
import io.smallrye.config.ConfigValue;
import io.smallrye.config.Priorities;
import io.whence.kafka.ClientProperties;
import jakarta.annotation.Priority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Escapes Kafka config provider references, such as <code>${env:PW}</code>, in the {@code client.*}
 * settings of a Kafka source, so that Kafka's config providers can resolve them. SmallRye Config
 * would otherwise expand this example as the property "env" with the default value "PW".
 */
@Priority(Priorities.LIBRARY + 290) // Runs before expression expansion, whose priority is 300.
public final class KafkaProviderReferences implements ConfigSourceInterceptor {
  private static final long serialVersionUID = 1L;
  private static final String PROVIDERS = "config.providers";
  private static final Pattern CLIENT_SETTING =
      Pattern.compile("(whence\\.kafka\\.[^.]+\\.client)\\.(?!\"?config\\.providers).+");

  @Override
  public @Nullable ConfigValue getValue(ConfigSourceInterceptorContext context, String name) {
    ConfigValue value = context.proceed(name);
    if (value == null || value.getValue() == null || !value.getValue().contains("${")) {
      return value;
    }
    Matcher setting = CLIENT_SETTING.matcher(name);
    if (!setting.matches()) {
      return value;
    }
    String text = value.getValue();
    for (String provider : providers(context, setting.group(1))) {
      String unescaped = "(?<![\\\\$])" + Pattern.quote("${" + provider.trim() + ":");
      text = text.replaceAll(unescaped, "\\\\$0");
    }
    return value.withValue(text);
  }

  private static String[] providers(ConfigSourceInterceptorContext context, String client) {
    return findValue(context, client + "." + PROVIDERS)
        .or(() -> findValue(context, client + ".\"" + PROVIDERS + "\""))
        .or(
            () ->
                findValue(context, client + "-properties")
                    .flatMap(KafkaProviderReferences::providersInFile))
        .map(names -> names.split(",", -1))
        .orElse(new String[0]);
  }

  private static Optional<String> findValue(ConfigSourceInterceptorContext context, String name) {
    return Optional.ofNullable(context.restart(name)).map(ConfigValue::getValue);
  }

  private static Optional<String> providersInFile(String file) {
    try {
      return Optional.ofNullable(ClientProperties.read(Path.of(file)).get(PROVIDERS));
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty(); // The unreadable file is reported later during startup.
    }
  }
}
