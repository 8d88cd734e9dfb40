package io.whence.testkit;

import io.whence.auth.Policy;
import io.whence.auth.PolicyParser;
import java.nio.file.Path;

/** Parses policies that are not stored in a file. */
public final class Policies {
  private Policies() {}

  public static Policy parse(byte[] yaml) {
    return PolicyParser.parse(yaml, Path.of("policy.yaml"));
  }
}
