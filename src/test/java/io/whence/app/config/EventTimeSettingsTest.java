package io.whence.app.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.runtime.configuration.DurationConverter;
import io.quarkus.runtime.configuration.MemorySize;
import io.quarkus.runtime.configuration.MemorySizeConverter;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EventTimeSettingsTest {
  private static final String EVENTS = "e.bootstrap=a:1,b:1 e.event-time=value:/t ";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          e.event-time=ts                              | e.event-time: expected
          e.event-time-topics.a.b=value:t              | e.event-time-topics.a.b: 't' is not
          e.start=7d                                   | e.start: must be earliest
          e.start=latest                               | e.start: must be earliest
          e.start=on-demand                            | e.start: must be earliest
          e.start=never                                | e.start: must be earliest
          e.index-retention=7d                         | e.index-retention: cannot be used
          e.commit-as=A/B                              | e.commit-as: must be a source name
          p.bootstrap=c:1                              | e.commit-as: required
          p.bootstrap=a:1 q.bootstrap=b:1              | e.commit-as: required
          p.bootstrap=a:1 p.commit-as=e                | p.commit-as: requires event-time
          p.bootstrap=a:1 p.event-time-topics.t=key:/t | p.event-time-topics: requires
          """)
  void invalidEventTimeSetting_isReportedWithItsKey(String settings, String problem) {
    assertThat(ConfigChecks.problems(config(EVENTS + settings)))
        .singleElement()
        .asString()
        .startsWith("whence.kafka." + problem);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          e.start=earliest                                   | e
          p.bootstrap=b:1 q.bootstrap=c:1                    | p
          p.bootstrap=c:1 e.commit-as=p                      | p
          d.bootstrap=a:1 d.event-time=key:/t                | d
          f.bootstrap=a:1 f.event-time=key:/t f.commit-as=p  | p
          """)
  void eventTimeAndRegularSourceOnSameKafkaCluster_shareTransactionalIds(
      String settings, String expected) {
    WhenceConfig config = config(EVENTS + settings);
    assertThat(ConfigChecks.problems(config)).isEmpty();
    assertThat(EventTimeSettings.transactionalIdSourceName(config.kafka(), "e"))
        .isEqualTo(expected);
  }

  @Test
  void perTopicEventTimeSetting_supportsTopicNamesContainingDots() {
    WhenceConfig config = config(EVENTS + "e.event-time-topics.db.Orders=header:at,unit=s");
    var setting = EventTimeSettings.of(config.kafka().get("e")).orElseThrow();
    assertThat(setting.specFor("db.Orders")).hasToString("header:at,unit=s");
    assertThat(setting.specFor("db")).hasToString("value:/t");
  }

  @Test
  void eventTimeSettings_areIncludedInSettingsThatMustMatchAcrossNodes() {
    assertThat(sharedStart("e.bootstrap=a:1")).isEqualTo("earliest");
    assertThat(sharedStart(EVENTS)).contains("value:/t");
    assertThat(sharedStart(EVENTS + "e.event-time-topics.t=key:/t")).contains("t=key:/t");
  }

  private static String sharedStart(String settings) {
    WhenceConfig config =
        config(settings, Map.of("whence.cluster.name", "c", "whence.cluster.advertise", "h:1"));
    return ClusterSettings.options(config, "e", config.kafka().get("e"))
        .orElseThrow()
        .sharedSettings()
        .get("whence.kafka.e.start");
  }

  private static WhenceConfig config(String kafkaSettings) {
    return config(kafkaSettings, Map.of());
  }

  private static WhenceConfig config(String kafkaSettings, Map<String, String> others) {
    Map<String, String> settings = new HashMap<>(others);
    for (String setting : kafkaSettings.split(" ", 0)) {
      String[] parts = setting.split("=", 2);
      settings.put("whence.kafka." + parts[0], parts[1]);
    }
    return new SmallRyeConfigBuilder()
        .withConverter(Duration.class, 200, new DurationConverter())
        .withConverter(MemorySize.class, 200, new MemorySizeConverter())
        .withMapping(WhenceConfig.class)
        .withSources(new PropertiesConfigSource(settings, "test", 400))
        .build()
        .getConfigMapping(WhenceConfig.class);
  }
}
