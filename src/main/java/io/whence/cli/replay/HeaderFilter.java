package io.whence.cli.replay;

import io.whence.v1.RecordData;
import io.whence.v1.RecordHeader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Removes the headers that --drop-header names from the records of a replay. Not thread-safe. */
final class HeaderFilter {
  /** Headers that identify a schema. Consumers could not deserialize a copy without them. */
  private static final Pattern SCHEMA_HEADER =
      Pattern.compile("__(key|value)_schema_id|apicurio\\.(key|value|protobuf)\\..*");

  private final Map<String, Pattern> patterns = new LinkedHashMap<>();
  private final Set<String> unusedGlobs;

  /** In a glob, {@code *} matches any text and {@code ?} any character. */
  HeaderFilter(List<String> globs) {
    globs.forEach(glob -> patterns.put(glob, compile(glob)));
    unusedGlobs = new LinkedHashSet<>(globs);
  }

  private static Pattern compile(String glob) {
    return Pattern.compile(
        glob.codePoints()
            .mapToObj(c -> c == '*' ? ".*" : c == '?' ? "." : Pattern.quote(Character.toString(c)))
            .collect(Collectors.joining()),
        Pattern.DOTALL);
  }

  /** Filters the headers of a copy, except for the last one, which is its origin. */
  RecordData apply(RecordData copy) {
    if (patterns.isEmpty()) {
      return copy;
    }
    List<RecordHeader> headers = new ArrayList<>(copy.getHeadersList());
    headers.subList(0, headers.size() - 1).removeIf(header -> drops(header.getKey()));
    return copy.toBuilder().clearHeaders().addAllHeaders(headers).build();
  }

  private boolean drops(String name) {
    boolean drops = false;
    for (Map.Entry<String, Pattern> glob : patterns.entrySet()) {
      if (glob.getValue().matcher(name).matches() && !SCHEMA_HEADER.matcher(name).matches()) {
        unusedGlobs.remove(glob.getKey());
        drops = true;
      }
    }
    return drops;
  }

  /** Returns the globs that have not removed any header. */
  List<String> unusedGlobs() {
    return List.copyOf(unusedGlobs);
  }
}
