package io.whence.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.decode.EventTimeSetting;
import io.whence.decode.EventTimeSpec;
import io.whence.decode.RecordDecoder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which stored replicas are kept. The rule files are in the form of the first release. */
class EventTimeIndexTest {
  private static final EventTimeSetting SETTING =
      new EventTimeSetting(
          EventTimeSpec.parse("value:/t"), Map.of("letters", EventTimeSpec.parse("header:t")));

  @TempDir private Path directory;

  @Test
  void replicaDecodedWithoutASubject_isRebuiltOnce_andOneIndexedByHeaderIsKept()
      throws IOException {
    writeRules("*=registry value\\:/t\nletters=plain header\\:t\n");
    Path decoded = replica("orders");
    Path byHeader = replica("letters");
    EventTimeIndex index =
        new EventTimeIndex(SETTING, Optional.of(RecordDecoder.withoutRegistry()));

    index.deleteOutdated(directory);
    assertThat(decoded).doesNotExist();
    assertThat(byHeader).exists();

    replica("orders");
    index.deleteOutdated(directory);
    assertThat(decoded).exists();
  }

  @Test
  void replicaOfASourceWithoutARegistry_isKept() throws IOException {
    writeRules("*=plain value\\:/t\nletters=plain header\\:t\n");
    Path plain = replica("orders");

    new EventTimeIndex(SETTING, Optional.empty()).deleteOutdated(directory);

    assertThat(plain).exists();
  }

  private void writeRules(String rules) throws IOException {
    Files.writeString(directory.resolve("event-time.properties"), rules);
  }

  private Path replica(String topic) throws IOException {
    return Files.createDirectories(directory.resolve("AAECAwQFBgcICQoLDA0ODw/" + topic + "-0"));
  }
}
