package io.whence.compat;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import io.whence.testkit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Lists the public declarations of the hand-written client libraries, from their source. {@code buf
 * breaking} covers the generated stubs.
 */
final class ClientLibraries {
  // These rely on gofmt's layout, which CI enforces.
  private static final Pattern GO_FUNCTION =
      Pattern.compile("(?m)^func (?:\\((?:\\w+ )?(\\*?[A-Z]\\w*)\\) )?([A-Z]\\w*\\([^{]*?) \\{");
  private static final Pattern GO_NAME = Pattern.compile("(?m)^(?:const|var|type) [A-Z]\\w*");
  private static final Pattern GO_STRUCT =
      Pattern.compile("(?ms)^type ([A-Z]\\w*) struct \\{$(.*?)^}");
  private static final Pattern GO_FIELDS = Pattern.compile("(?m)^\t([A-Z]\\w*(?:, \\w+)*) +(\\S+)");

  private ClientLibraries() {}

  /** Returns the declarations, keyed by baseline file name. Needs Python. */
  static Map<String, List<String>> publicNames() throws IOException {
    String python =
        Command.run(
            List.of("python3", "src/test/python/public_api.py", "clients/python/whence"),
            Path.of("."),
            Duration.ofMinutes(1));
    return Map.of(
        "client-python.txt", python.lines().toList(),
        "client-go.txt", go(files("clients/go/whence", ".go")),
        "client-java.txt", java(files("clients/java/src/main/java/io/whence/client", ".java")));
  }

  private static List<Path> files(String directory, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(Path.of(directory))) {
      return files.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  private static List<String> go(List<Path> files) throws IOException {
    List<String> names = new ArrayList<>();
    for (Path file : files) {
      String source = Files.readString(file);
      GO_NAME.matcher(source).results().forEach(name -> names.add(name.group()));
      for (Matcher function = GO_FUNCTION.matcher(source); function.find(); ) {
        String receiver = function.group(1) == null ? "" : "(" + function.group(1) + ") ";
        names.add("func " + receiver + function.group(2).replaceAll("\\s+", " "));
      }
      for (Matcher struct = GO_STRUCT.matcher(source); struct.find(); ) {
        for (Matcher fields = GO_FIELDS.matcher(struct.group(2)); fields.find(); ) {
          for (String field : fields.group(1).split(", ")) {
            names.add("field " + struct.group(1) + "." + field + " " + fields.group(2));
          }
        }
      }
    }
    return names;
  }

  private static List<String> java(List<Path> files) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<String> names = new ArrayList<>();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      var sources = manager.getJavaFileObjectsFromPaths(files);
      for (var unit :
          ((JavacTask) compiler.getTask(null, manager, null, null, null, sources)).parse()) {
        unit.getTypeDecls().forEach(type -> addJava("", type, names));
      }
    }
    return names;
  }

  /** A compact constructor is listed with its record's components. */
  private static void addJava(String owner, Tree tree, List<String> names) {
    if (tree instanceof ClassTree type && isPublic(type.getModifiers().getFlags())) {
      String name = owner + type.getSimpleName();
      names.add(name);
      if (type.getExtendsClause() != null) {
        names.add(name + " extends " + type.getExtendsClause());
      }
      type.getImplementsClause().forEach(parent -> names.add(name + " implements " + parent));
      type.getMembers().forEach(member -> addJava(name + ".", member, names));
    } else if (tree instanceof MethodTree method && isPublic(method.getModifiers().getFlags())) {
      names.add(
          "%s%s%s%s returns %s throws [%s]"
              .formatted(
                  method.getModifiers().getFlags().contains(Modifier.STATIC) ? "static " : "",
                  owner,
                  method.getName(),
                  method.getParameters().stream().map(VariableTree::getType).toList(),
                  method.getReturnType() == null ? "void" : method.getReturnType(),
                  method.getThrows()));
    } else if (tree instanceof VariableTree field && isPublic(field.getModifiers().getFlags())) {
      names.add(owner + field.getName() + " " + field.getType());
    }
  }

  private static boolean isPublic(Set<Modifier> modifiers) {
    return modifiers.contains(Modifier.PUBLIC);
  }
}
