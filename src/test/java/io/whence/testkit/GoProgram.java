package io.whence.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A program that the installed Go builds below {@code target/} on first use. Thread-safe. */
public enum GoProgram {
  GRPCURL("grpcurl", "github.com/fullstorydev/grpcurl/cmd/grpcurl", "v1.9.3"),
  /** The newest version that builds with Go 1.26. */
  KUSTOMIZE("kustomize", "sigs.k8s.io/kustomize/kustomize/v5", "v5.8.1"),
  PROTOC_GEN_GO("protoc-gen-go", "google.golang.org/protobuf/cmd/protoc-gen-go", "v1.36.12"),
  PROTOC_GEN_GO_GRPC(
      "protoc-gen-go-grpc", "google.golang.org/grpc/cmd/protoc-gen-go-grpc", "v1.6.2");

  private static final Duration BUILD_LIMIT = Duration.ofMinutes(15);

  private final String fileName;
  private final String importPath;
  private final String version;

  GoProgram(String fileName, String importPath, String version) {
    this.fileName = fileName;
    this.importPath = importPath;
    this.version = version;
  }

  public synchronized Path path() {
    Path home = Build.directory().resolve("target/" + fileName + "/" + version);
    Path program = home.resolve(fileName);
    if (!Files.isExecutable(program)) {
      Command.run(
          List.of("env", "GOBIN=" + home, "GOFLAGS=", "go", "install", importPath + "@" + version),
          Build.directory(),
          BUILD_LIMIT);
    }
    return program;
  }
}
