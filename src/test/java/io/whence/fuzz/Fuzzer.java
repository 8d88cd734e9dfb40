package io.whence.fuzz;

import io.whence.commit.format.OffsetsFuzzTarget;
import io.whence.decode.FrameFuzzTarget;
import io.whence.grpc.RequestFuzzTarget;
import io.whence.log.follower.CheckpointFuzzTarget;
import io.whence.log.index.IndexFuzzTarget;
import io.whence.record.BatchFuzzTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Jazzer's entry point, which load-tests/fuzz runs. */
public final class Fuzzer {
  private static FuzzTarget target;

  private Fuzzer() {}

  static FuzzTarget open(String name, Path scratch) throws IOException {
    return switch (name) {
      case "batches" -> new BatchFuzzTarget();
      case "indexes" -> new IndexFuzzTarget(scratch);
      case "checkpoints" -> new CheckpointFuzzTarget(scratch);
      case "offsets" -> new OffsetsFuzzTarget(scratch);
      case "requests" -> new RequestFuzzTarget(scratch);
      case "frames" -> new FrameFuzzTarget();
      default -> throw new IllegalArgumentException("unknown target " + name);
    };
  }

  public static void fuzzerInitialize() throws IOException {
    // Outside Quarkus, its log manager enables every level, including HTTP/2 frame dumps.
    Logger.getLogger("").setLevel(Level.WARNING);
    target = open(System.getProperty("fuzz.target"), Files.createTempDirectory("fuzz"));
    List<byte[]> seeds = target.seeds();
    for (int i = 0; i < seeds.size(); i++) {
      Files.write(Path.of(System.getProperty("fuzz.corpus"), "seed-" + i), seeds.get(i));
      // Instruments the classes before the time limit starts.
      target.accepts(seeds.get(i));
    }
  }

  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    target.accepts(input);
  }

  public static void fuzzerTearDown() throws Exception {
    target.close();
  }
}
