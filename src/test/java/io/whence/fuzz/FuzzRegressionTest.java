package io.whence.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replays each target's seeds, and its findings in src/test/resources/fuzz, without Jazzer. */
class FuzzRegressionTest {
  @ParameterizedTest
  @ValueSource(strings = {"batches", "indexes", "checkpoints", "offsets", "requests", "frames"})
  void fuzzTarget_acceptsSeedInputsAndRejectsSavedRegressionInputs(
      String name, @TempDir Path scratch) throws Exception {
    try (FuzzTarget target = Fuzzer.open(name, scratch);
        DirectoryStream<Path> findings =
            Files.newDirectoryStream(Path.of("src/test/resources/fuzz"), name + "-*")) {
      List<byte[]> seeds = target.seeds();
      assertThat(seeds).isNotEmpty();
      for (byte[] seed : seeds) {
        assertThat(target.accepts(seed)).as("seed %s", seeds.indexOf(seed)).isTrue();
      }
      for (Path finding : findings) {
        assertThat(target.accepts(Files.readAllBytes(finding))).as("%s", finding).isFalse();
      }
    }
  }
}
