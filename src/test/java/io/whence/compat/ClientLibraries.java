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
      Pattern.compile("(?m)^func (?:\\((?:\\w+ )?(\\*?[A-Z]\\w*)\\) )?([A-Z]\\w*[(\\[][^{]*?) \\{");
  private static final Pattern GO_NAME = Pattern.compile("(?m)^(?:const|var|type) [A-Z]\\w*");
  private static final Pattern GO_STRUCT =
      Pattern.compile("(?ms)^type ([A-Z]\\w*) struct \\{$(.*?)^}");
  private static final Pattern GO_FIELDS = Pattern.compile("(?m)^\t([A-Z]\\w*(?:, \\w+)*) +(\\S+)");
  private static final Pattern GO_EMBEDDED = Pattern.compile("(?m)^\t([A-Z]\\w*) *(?://.*)?$");

  /** Matched as a whole, because an added method breaks the callers' implementations. */
  private static final Pattern GO_INTERFACE =
      Pattern.compile("(?ms)^type [A-Z]\\w* interface \\{$.*?^}");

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
      return files
          .filter(file -> file.toString().endsWith(suffix))
          .filter(file -> !file.toString().endsWith("_test.go"))
          .sorted()
          .toList();
    }
  }

  private static List<String> go(List<Path> files) throws IOException {
    List<String> names = new ArrayList<>();
    for (Path file : files) {
      String source = Files.readString(file);
      GO_NAME.matcher(source).results().forEach(name -> names.add(name.group()));
      for (Matcher type = GO_INTERFACE.matcher(source); type.find(); ) {
        names.add(type.group().replaceAll("(?:\\s|//.*)+", " "));
      }
      for (Matcher function = GO_FUNCTION.matcher(source); function.find(); ) {
        String receiver = function.group(1) == null ? "" : "(" + function.group(1) + ") ";
        names.add("func " + receiver + function.group(2).replaceAll("\\s+", " "));
      }
      for (Matcher struct = GO_STRUCT.matcher(source); struct.find(); ) {
        for (Matcher embedded = GO_EMBEDDED.matcher(struct.group(2)); embedded.find(); ) {
          names.add("type " + struct.group(1) + " embeds " + embedded.group(1));
        }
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
    return names.stream().distinct().toList();
  }

  private static void addJava(String owner, Tree tree, List<String> names) {
    if (tree instanceof ClassTree type && isPublic(type.getModifiers().getFlags())) {
      String name = owner + type.getSimpleName();
      names.add(name);
      if (type.getExtendsClause() != null) {
        names.add(name + " extends " + type.getExtendsClause());
      }
      type.getImplementsClause().forEach(parent -> names.add(name + " implements " + parent));
      if (type.getKind() == Tree.Kind.RECORD) {
        addRecordMembers(name, type, names);
      }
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

  /** Lists a record's implicit constructor and accessors as if they were declared. */
  private static void addRecordMembers(String name, ClassTree type, List<String> names) {
    List<Tree> components = new ArrayList<>();
    for (Tree member : type.getMembers()) {
      if (member instanceof VariableTree field
          && !field.getModifiers().getFlags().contains(Modifier.STATIC)) {
        components.add(field.getType());
        names.add("%s.%s[] returns %s throws []".formatted(name, field.getName(), field.getType()));
      }
    }
    names.add("%s.<init>%s returns void throws []".formatted(name, components));
  }

  private static boolean isPublic(Set<Modifier> modifiers) {
    return modifiers.contains(Modifier.PUBLIC);
  }
}
