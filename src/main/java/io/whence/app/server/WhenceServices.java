package io.whence.app.server;

/** Distinguishes Whence's public services from health, reflection and unknown services. */
final class WhenceServices {
  private static final String PACKAGE = "whence.v1.";

  private WhenceServices() {}

  static boolean containsMethod(String fullMethodName) {
    return fullMethodName.startsWith(PACKAGE);
  }
}
