package io.whence.decode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a value with each type that it may have, such as the branches of a union, and requires
 * that exactly one fits. Not thread-safe.
 */
final class Alternatives {
  private static final int MAX_REPORTED_FAILURES = 4;

  private final DocumentNode node;
  private final List<String> fitting = new ArrayList<>();
  private final Map<String, EncodingException> failures = new LinkedHashMap<>();
  private byte @Nullable [] encoded;

  Alternatives(DocumentNode node) {
    this.node = node;
  }

  void attempt(String type, Supplier<byte[]> encoder) {
    try {
      encoded = encoder.get();
      fitting.add(type);
    } catch (EncodingException e) {
      if (e.isAmbiguous()) {
        throw e;
      }
      failures.put(type, e);
    }
  }

  /** Returns the only encoding. {@code remedy} is for a value that fits several types. */
  byte[] only(String remedy) {
    if (fitting.size() > 1) {
      throw node.ambiguous(
          "the type is ambiguous, as the value fits " + DocumentNode.list(fitting) + "; " + remedy);
    } else if (encoded != null) {
      return encoded;
    }
    // The types that matched the most levels of the value are the likely ones.
    int deepest = failures.values().stream().mapToInt(EncodingException::depth).max().orElse(0);
    failures.values().removeIf(failure -> failure.depth() < deepest);
    if (failures.size() == 1 || deepest > node.depth()) {
      throw failures.values().iterator().next();
    }
    throw node.invalid(
        failures.entrySet().stream()
            .limit(MAX_REPORTED_FAILURES)
            .map(failure -> " As " + failure.getKey() + ": " + failure.getValue().problem() + ".")
            .collect(Collectors.joining("", "the value fits none of its possible types.", "")));
  }
}
