package io.whence.cli.export;

import io.whence.cli.options.Client;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.DecodeSettings;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The command-line options that control how keys and values are decoded. Populated by picocli. */
public final class DecodeOptions {
  @Option(
      names = "--decode",
      description = "Decode Schema Registry Avro, Protobuf and JSON Schema data as JSON.")
  private boolean decode;

  @Option(
      names = "--schema-registry",
      paramLabel = "URL",
      description =
          "Schema Registry URL, for use with --bootstrap-server or --dir. Default:"
              + " schema.registry.url in --command-config.")
  private @Nullable String registry;

  @Option(
      names = "--schema",
      paramLabel = "FILE",
      description =
          "Decode values that have no schema ID with this .avsc or .proto file. Implies --decode.")
  private @Nullable Path schemaFile;

  @Option(
      names = "--message",
      paramLabel = "NAME",
      description = "Protobuf message type of the values, if the --schema file has several.")
  private String messageType = "";

  @Option(
      names = "--tag-unions",
      description =
          "Print an Avro union of several types as {\"TYPE\": value}, so that filters can match the"
              + " type. Implies --decode.")
  private boolean tagUnions;

  @Option(
      names = "--key-format",
      paramLabel = "TYPE",
      description =
          "Type of the keys: text (default), long, int, uuid (16 bytes), hex or base64. With any"
              + " type other than text, --decode does not decode keys.")
  private ByteFormat keyFormat = ByteFormat.TEXT;

  private @Nullable DecodeSettings settings;

  static BadInputException unsupportedByServer(String option) {
    return new BadInputException(
        option,
        "the server is too old for " + option + "; upgrade it, or use --bootstrap-server instead");
  }

  static BadInputException unsupportedByServer(DecodeSettings settings) {
    return unsupportedByServer(settings.hasValueSchema() ? "--schema" : "--tag-unions");
  }

  boolean decodes() {
    return decode || tagUnions || schemaFile != null;
  }

  /** Returns the settings for a request, or empty for the defaults. Reads the schema file once. */
  Optional<DecodeSettings> settings() {
    if (schemaFile == null && !messageType.isEmpty()) {
      throw new BadInputException("--message", "--message requires --schema with a .proto file");
    }
    if (settings == null && (tagUnions || schemaFile != null)) {
      DecodeSettings.Builder builder = DecodeSettings.newBuilder().setTagUnions(tagUnions);
      if (schemaFile != null) {
        builder.setValueSchema(SchemaFile.read(schemaFile, messageType.strip()));
      }
      settings = builder.build();
    }
    return Optional.ofNullable(settings);
  }

  /** Returns whether only values are decoded, because {@code --key-format} applies to the keys. */
  boolean keepsRawKeys() {
    return decodes() && keyFormat != ByteFormat.TEXT;
  }

  ByteFormat keyFormat() {
    return keyFormat;
  }

  void warnIfKeyFormatUnused(boolean unused, OutputOptions output) {
    if (unused && keyFormat != ByteFormat.TEXT && !decodes()) {
      output.warn("--key-format has no effect, because this output does not format keys by type");
    }
  }

  /**
   * Opens a connection, and configures the Schema Registry if records must be decoded.
   *
   * @param eventTimeNeedsDecoding whether {@code --event-time} reads a timestamp from the record's
   *     key or value
   */
  public Client connect(ServerOptions server, boolean eventTimeNeedsDecoding) {
    if (registry != null && !decodes() && !eventTimeNeedsDecoding) {
      throw new BadInputException(
          "--schema-registry",
          "--schema-registry requires --decode, or --event-time with a key or value field");
    }
    Client client = server.connect();
    try {
      if (client.localChannel().isEmpty() && registry != null) {
        throw new BadInputException(
            "--schema-registry",
            "--schema-registry requires --bootstrap-server or --dir; omit it to use the registry in"
                + " the server's configuration");
      }
      if ((decodes() || eventTimeNeedsDecoding) && client.localChannel().isPresent()) {
        boolean configured = client.localChannel().get().useRegistry(Optional.ofNullable(registry));
        if (decodes() && !configured && schemaFile == null) {
          throw new BadInputException(
              "--decode",
              "--decode needs a registry; add --schema-registry URL, or --schema FILE for values without a schema ID");
        }
      }
      return client;
    } catch (BadInputException e) {
      client.close();
      throw e;
    }
  }
}
