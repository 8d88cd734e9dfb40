package io.whence.cli.export;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.whence.cli.output.BadInputException;
import io.whence.decode.ValueSchema;
import io.whence.v1.InlineSchema;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Reads the file of {@code --schema} and its imports, so that a server never sees a file name. */
final class SchemaFile {
  private static final String OPTION = "--schema";

  private SchemaFile() {}

  /** Throws {@link BadInputException} if the schema cannot be read or is unusable. */
  static InlineSchema read(Path file, String messageType) {
    InlineSchema.Builder schema =
        InlineSchema.newBuilder().setText(text(file)).setMessageType(messageType);
    addImports(file, schema.getText(), schema);
    requireWithinLimits(file, schema);
    try {
      ValueSchema.parse(schema.getText(), schema.getImportsMap(), messageType);
    } catch (ValueSchema.MessageTypeException e) {
      throw new BadInputException(
          "--message", OPTION + " " + file + ": " + e.getMessage() + "; select one with --message");
    } catch (IOException e) {
      throw invalid(file, String.valueOf(e.getMessage()));
    }
    return schema.build();
  }

  private static void addImports(Path root, String text, InlineSchema.Builder schema) {
    for (String name : ValueSchema.imports(text)) {
      Optional<Path> file = schema.containsImports(name) ? Optional.empty() : locate(root, name);
      if (file.isPresent()) {
        String imported = text(file.get());
        requireWithinLimits(root, schema.putImports(name, imported));
        addImports(root, imported, schema);
      }
    }
  }

  /**
   * Import paths are relative to a source root, which is the schema's directory or one above it.
   * Only .proto files are considered, because their content is sent to the server.
   */
  private static Optional<Path> locate(Path root, String name) {
    if (!name.matches("\\w[\\w./-]*\\.proto") || name.startsWith("google/protobuf/")) {
      return Optional.empty();
    }
    Path directory = root.toAbsolutePath().normalize().getParent();
    while (directory != null && !Files.isRegularFile(directory.resolve(name))) {
      directory = directory.getParent();
    }
    return Optional.ofNullable(directory).map(found -> found.resolve(name));
  }

  private static String text(Path file) {
    if (!Files.exists(file) || Files.isDirectory(file)) {
      throw invalid(file, "no such file; give the path of an .avsc or .proto file");
    }
    byte[] bytes;
    try (InputStream input = Files.newInputStream(file)) {
      bytes = input.readNBytes(ValueSchema.MAX_BYTES + 1);
    } catch (IOException e) {
      throw invalid(file, "cannot be read; check its permissions");
    }
    // Windows PowerShell redirects output as UTF-16, with a byte order mark.
    boolean utf16 = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
    String text = new String(bytes, utf16 ? UTF_16 : UTF_8).replaceFirst("^\\x{feff}", "");
    if (text.chars().anyMatch(character -> character < '\t')) {
      throw invalid(file, "is binary; give the text of an Avro schema or a .proto file, as UTF-8");
    } else if (bytes.length > ValueSchema.MAX_BYTES) {
      throw tooLarge(file);
    }
    return text.replaceAll("\\r\\n?", "\n");
  }

  private static void requireWithinLimits(Path file, InlineSchema.Builder schema) {
    if (schema.getImportsCount() > ValueSchema.MAX_IMPORTS
        || schema.build().getSerializedSize() > ValueSchema.MAX_BYTES) {
      throw tooLarge(file);
    }
  }

  private static BadInputException tooLarge(Path file) {
    return invalid(
        file,
        "exceeds %s KiB or %s imports; remove unused types"
            .formatted(ValueSchema.MAX_BYTES >> 10, ValueSchema.MAX_IMPORTS));
  }

  private static BadInputException invalid(Path file, String problem) {
    return new BadInputException(OPTION, OPTION + " " + file + ": " + problem);
  }
}
