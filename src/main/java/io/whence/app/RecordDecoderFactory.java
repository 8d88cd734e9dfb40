package io.whence.app;

import io.whence.app.config.RegistryConfig;
import io.whence.decode.RecordDecoder;
import io.whence.decode.RegistrySettings;
import io.whence.kafka.ReloadingSettings;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Creates a source's record decoder from the source's Schema Registry settings, without contacting
 * the registry.
 */
final class RecordDecoderFactory {
  private static final Logger LOG = Logger.getLogger(RecordDecoderFactory.class);

  private RecordDecoderFactory() {}

  /**
   * Returns the decoder, or empty if no Schema Registry is configured.
   *
   * @param prefix the key prefix of the source's settings, which is used in error messages
   * @param kafkaClientProperties the source's Kafka client properties, which can include Schema
   *     Registry settings
   */
  static Optional<RecordDecoder> decoder(
      String prefix, RegistryConfig config, ReloadingSettings.Source kafkaClientProperties)
      throws Exception {
    try {
      ReloadingSettings.Source source =
          config.clientProperties().isPresent()
              ? ReloadingSettings.Source.of(config.clientProperties(), Map.of())
              : kafkaClientProperties;
      ReloadingSettings<Optional<RegistrySettings>> settings =
          ReloadingSettings.open(
              prefix + ".schema-registry",
              source,
              (properties, previous) ->
                  previous == null
                      ? RegistrySettings.of(config.url(), properties)
                      : previous.map(old -> old.next(config.url(), properties)));
      if (settings.last().isEmpty() && config.clientProperties().isPresent()) {
        throw new IllegalArgumentException(
            "the URL is missing; set url, or schema.registry.url in the client-properties file");
      }
      return settings
          .last()
          .map(first -> new RecordDecoder(first, () -> settings.current().orElseThrow()));
    } catch (IOException | IllegalArgumentException e) {
      if (config.url().isEmpty() && config.clientProperties().isEmpty()) {
        // The settings came from the Kafka client properties, which other applications may
        // share. A value that Whence does not support must therefore not prevent startup.
        LOG.warnf("record decoding is disabled for %s: %s", prefix, e.getMessage());
        return Optional.empty();
      }
      throw SourceNotOpenedException.of(prefix + ".schema-registry", e);
    }
  }
}
