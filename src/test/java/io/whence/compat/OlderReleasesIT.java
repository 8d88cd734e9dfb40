package io.whence.compat;

import io.whence.testkit.Release;
import io.whence.testkit.Tags;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;

/** Checks the packaged build against the baselines of all releases but the newest. */
@Tag(Tags.SLOW)
class OlderReleasesIT extends CompatibilityIT {
  @Override
  List<Baseline> baselines() throws IOException {
    return Baseline.all().stream()
        .filter(baseline -> !baseline.release().equals(Release.PREVIOUS))
        .toList();
  }
}
