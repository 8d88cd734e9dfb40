package io.whence.k8s;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Collects the problems found in manifests. Thread safety: single-writer. */
final class Problems {
  private final List<String> found = new ArrayList<>();

  /** Records a problem unless the condition holds. */
  void require(boolean condition, String problem, Object... arguments) {
    if (!condition) {
      found.add(String.format(Locale.ROOT, problem, arguments));
    }
  }

  List<String> found() {
    return List.copyOf(found);
  }
}
