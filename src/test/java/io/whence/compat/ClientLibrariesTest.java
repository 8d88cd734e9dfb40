package io.whence.compat;

import io.whence.testkit.Tags;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag(Tags.EXTERNAL_TOOLS)
class ClientLibrariesTest {
  static Stream<Baseline> baselines() throws IOException {
    return Baseline.all().stream().filter(Baseline::hasClusterMode);
  }

  @ParameterizedTest
  @MethodSource("baselines")
  void publicApiOfEarlierRelease_stillExists(Baseline baseline) throws IOException {
    baseline.assertContainedIn(ClientLibraries.publicNames());
  }
}
