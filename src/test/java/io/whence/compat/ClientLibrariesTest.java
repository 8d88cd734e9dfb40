package io.whence.compat;

import io.whence.testkit.Tags;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag(Tags.EXTERNAL_TOOLS)
class ClientLibrariesTest {
  @ParameterizedTest
  @MethodSource("io.whence.compat.Baseline#sinceClusterMode")
  void publicApiOfEarlierRelease_stillExists(Baseline baseline) throws IOException {
    baseline.assertContainedIn(ClientLibraries.publicNames());
  }
}
