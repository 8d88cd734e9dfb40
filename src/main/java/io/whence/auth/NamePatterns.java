package io.whence.auth;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Matches a name against a list of patterns. Each pattern is either a literal name or a prefix
 * followed by {@code *}. Immutable.
 */
final class NamePatterns {
  private final Set<String> literals = new HashSet<>();
  private final List<String> prefixes = new ArrayList<>();

  NamePatterns(List<String> patterns) {
    for (String pattern : patterns) {
      if (pattern.endsWith("*")) {
        prefixes.add(pattern.substring(0, pattern.length() - 1));
      } else {
        literals.add(pattern);
      }
    }
  }

  boolean matches(String name) {
    for (int i = 0; i < prefixes.size(); i++) {
      if (name.startsWith(prefixes.get(i))) {
        return true;
      }
    }
    return literals.contains(name);
  }

  boolean matchesAll() {
    return prefixes.contains("");
  }
}
