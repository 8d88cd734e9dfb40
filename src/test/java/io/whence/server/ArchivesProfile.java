package io.whence.server;

import io.quarkus.test.junit.QuarkusTestProfile;
import io.whence.testkit.Directories;
import io.whence.testkit.Fixtures;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Configures the server with every fixture as an archive source, and no embedded source. */
public class ArchivesProfile implements QuarkusTestProfile {
  @Override
  public Map<String, String> getConfigOverrides() {
    Path directory = Directories.temporary("whence-archives");
    Map<String, String> overrides = new HashMap<>();
    // Test properties such as whence.seed are not settings.
    overrides.put("smallrye.config.mapping.validate-unknown", "false");
    overrides.put("whence.grpc.port", "0");
    overrides.put("quarkus.http.test-port", "0");
    overrides.put("whence.data", directory.resolve("data").toString());
    overrides.put("whence.embedded.enabled", "false");
    for (String fixture : Fixtures.names()) {
      Path archive = Fixtures.unpack(fixture, directory.resolve(fixture));
      overrides.put("whence.archive." + fixture + ".dirs", archive.toString());
    }
    return overrides;
  }
}
