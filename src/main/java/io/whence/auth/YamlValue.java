package io.whence.auth;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * Wraps a YAML node and includes its line number in validation errors. Scalars are never converted
 * to booleans or numbers, so {@code no} and {@code 007} are valid names.
 *
 * @param label the YAML key under which the node appears, used as the prefix of error messages
 */
record YamlValue(String label, Node node) {
  static YamlValue parse(byte[] bytes) {
    try {
      Node root =
          new Yaml(new LoaderOptions()).compose(new UnicodeReader(new ByteArrayInputStream(bytes)));
      if (root == null) {
        throw new InvalidPolicyException(
            1, "the file is empty; use 'grants: []' to deny everything");
      }
      return new YamlValue("policy", root);
    } catch (MarkedYAMLException e) {
      boolean isAliasError = (e.getContext() + e.getProblem()).contains("alias");
      throw new InvalidPolicyException(
          e.getProblemMark().getLine() + 1,
          isAliasError
              ? "undefined YAML alias; write a wildcard in quotes, as \"*\""
              : "invalid YAML: " + e.getProblem() + nonBreakingSpaceHint(bytes));
    } catch (YAMLException e) {
      throw new InvalidPolicyException(1, "cannot read the file as UTF-8 YAML: " + e.getMessage());
    }
  }

  /**
   * Returns a hint if the file contains a non-breaking space, which is common in text pasted from a
   * web page. The hint is needed because the YAML parser reports the resulting syntax error on the
   * wrong line.
   */
  private static String nonBreakingSpaceHint(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    int index = text.indexOf('\u00A0');
    return index < 0
        ? ""
        : "; replace the non-breaking space on line "
            + text.substring(0, index + 1).lines().count();
  }

  InvalidPolicyException error(String problem) {
    return new InvalidPolicyException(node.getStartMark().getLine() + 1, label + ": " + problem);
  }

  /**
   * Formats a warning with its line and column. The warning omits the value, because the value
   * could be a secret that was pasted in the wrong place.
   */
  String warning(String problem) {
    Mark start = node.getStartMark();
    return "line %s, column %s: %s: %s"
        .formatted(start.getLine() + 1, start.getColumn() + 1, label, problem);
  }

  /** Rejects unknown and repeated keys. */
  void allowKeys(String... allowed) {
    Set<String> seen = new HashSet<>();
    for (NodeTuple entry : entries()) {
      YamlValue key = new YamlValue(label, entry.getKeyNode());
      if (!List.of(allowed).contains(key.text())) {
        throw key.error("unknown key; expected one of " + String.join(", ", allowed));
      }
      if (!seen.add(key.text())) {
        throw key.error("'" + key.text() + "' appears twice");
      }
    }
  }

  private List<NodeTuple> entries() {
    if (node instanceof MappingNode mapping) {
      return mapping.getValue();
    }
    throw error("expected 'key: value' entries");
  }

  Optional<YamlValue> optional(String key) {
    return entries().stream()
        .filter(entry -> new YamlValue(label, entry.getKeyNode()).text().equals(key))
        .findFirst()
        .map(entry -> new YamlValue(key, entry.getValueNode()));
  }

  YamlValue required(String key) {
    return optional(key).orElseThrow(() -> error("'" + key + "' is missing"));
  }

  /**
   * Returns the list items under a key, or an empty list if the key is absent. A single value is
   * treated as a list of one item.
   */
  List<YamlValue> items(String key) {
    Node value = optional(key).map(YamlValue::node).orElse(null);
    if (value == null || value.getTag().equals(Tag.NULL)) {
      return List.of();
    }
    List<Node> nodes = value instanceof SequenceNode list ? list.getValue() : List.of(value);
    return nodes.stream().map(item -> new YamlValue(key, item)).toList();
  }

  List<YamlValue> requiredItems(String key) {
    List<YamlValue> items = items(key);
    if (items.isEmpty()) {
      throw required(key).error("list at least one");
    }
    return items;
  }

  String text() {
    if (node instanceof ScalarNode scalar && !scalar.getValue().isBlank()) {
      return scalar.getValue();
    }
    throw error("expected a single, non-empty value");
  }

  String text(String regex, String expected) {
    if (!text().matches(regex)) {
      throw error("expected " + expected);
    }
    return text();
  }

  /** Converts the text with a parser that throws {@link IllegalArgumentException}. */
  <T> T parseWith(Function<String, T> parser, String expected) {
    try {
      return parser.apply(text());
    } catch (IllegalArgumentException e) {
      throw error("expected " + expected);
    }
  }
}
