package io.whence.testkit;

import java.nio.file.Path;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/** Creates every {@code @TempDir} with {@link Directories#temporary}. */
public final class TestDirectoryFactory implements TempDirFactory {
  @Override
  public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) {
    return Directories.temporary("junit-");
  }
}
