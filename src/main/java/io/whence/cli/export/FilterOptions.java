package io.whence.cli.export;

import com.google.protobuf.ByteString;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.ShellText;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.FieldFilter;
import io.whence.v1.ReadRecord;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select records by their contents. Populated by picocli. */
public final class FilterOptions {
  private static final int EXAMPLE_COLUMNS = 100;

  @Mixin public final DecodeOptions decoding = new DecodeOptions();

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description = "Only records with exactly this key. See --key-format and --decode.")
  private @Nullable String key;

  @Option(
      names = "--contains",
      paramLabel = "TEXT",
      description =
          "Only records whose value contains this text. The spacing and escapes of JSON are ignored. With --decode, searches the decoded JSON.")
  private @Nullable String contains;

  @Option(
      names = "--where",
      paramLabel = "/POINTER=VALUE",
      description =
          "Only records whose JSON or decoded value has this field, such as /customer/id=42. Repeat it to require several.")
  private List<String> fields = List.of();

  @Option(
      names = "--header",
      paramLabel = "NAME[=VALUE]",
      description = "Only records with this header. Repeat it to require several.")
  private List<String> headers = List.of();

  @Option(
      names = "--header-format",
      paramLabel = "[NAME=]TYPE",
      description =
          "Type of the --header values, as for --key-format. With NAME, applies to that header only. Repeatable.")
  private List<String> headerFormats = List.of();

  public boolean hasKey() {
    return key != null;
  }

  public boolean hasKeyOrValueFilter() {
    return key != null || hasValueFilter();
  }

  private boolean hasValueFilter() {
    return contains != null || !fields.isEmpty();
  }

  /** Returns a request with only the filters set. */
  ExportRecordsRequest.Builder request() {
    ExportRecordsRequest.Builder request =
        ExportRecordsRequest.newBuilder()
            .setDecode(decoding.decodes())
            .setKeepRawKeys(decoding.keepsRawKeys());
    decoding.settings().ifPresent(request::setDecodeSettings);
    Optional.ofNullable(key).map(this::parseKey).ifPresent(request::setKey);
    Optional.ofNullable(contains).map(ByteString::copyFromUtf8).ifPresent(request::setContains);
    fields.stream().map(FilterOptions::parseField).forEach(request::addWhere);
    return request.addAllHeaders(headerFilters().filters());
  }

  private HeaderFilters headerFilters() {
    return new HeaderFilters(headers, headerFormats);
  }

  private static FieldFilter parseField(String text) {
    String[] parts = text.split("=", 2);
    if (parts.length < 2 || !(parts[0].isEmpty() || parts[0].startsWith("/"))) {
      throw new BadInputException(
          "--where", "--where '" + text + "': expected /POINTER=VALUE, such as /customer/id=42");
    }
    return FieldFilter.newBuilder().setPointer(parts[0]).setValue(parts[1]).build();
  }

  private ByteString parseKey(String text) {
    try {
      return decoding.keyFormat().parse(text);
    } catch (IllegalArgumentException e) {
      throw new BadInputException(
          "--key",
          "--key '%s': %s for --key-format %s"
              .formatted(text, e.getMessage(), decoding.keyFormat()));
    }
  }

  /** Returns a hint if the record's encoding prevents it from matching a filter. */
  Optional<String> encodingMismatchHint(ReadRecord record) {
    return (key != null && record.hasKey() ? keyMismatch(record) : Optional.<String>empty())
        .or(() -> hasValueFilter() ? valueMismatch(record) : Optional.empty())
        .or(() -> headerFilters().mismatchHint(record));
  }

  private Optional<String> valueMismatch(ReadRecord record) {
    if (!record.getDecodedValue().getJson().isEmpty()) {
      return Optional.empty();
    }
    if (!decoding.decodes() && hasSchema(record, record.getValue(), "__value_schema_id")) {
      return Optional.of("the values have a schema ID; add --decode to search their JSON");
    }
    return contains == null || ByteFormat.isText(record.getValue())
        ? Optional.empty()
        : Optional.of("the values are binary, and --contains searches their bytes for UTF-8 text");
  }

  private Optional<String> keyMismatch(ReadRecord record) {
    ByteString bytes = record.getKey();
    ByteFormat keyFormat = decoding.keyFormat();
    if (!record.getDecodedKey().getJson().isEmpty()) {
      return Optional.of(
          "--key must match the entire decoded key, such as "
              + example(record.getDecodedKey().getJson()));
    }
    boolean text = ByteFormat.isText(bytes);
    if (keyFormat == ByteFormat.TEXT ? text : keyFormat.canFormat(bytes) && !text) {
      return Optional.empty();
    }
    if (text) {
      return Optional.of("the keys are text; omit --key-format");
    }
    ByteFormat likelyFormat = ByteFormat.likelyFor(bytes);
    return Optional.of(
        "the keys are binary; use --key-format %s, such as %s%s"
            .formatted(
                likelyFormat,
                example(likelyFormat.format(bytes)),
                !decoding.decodes() && hasSchema(record, bytes, "__key_schema_id")
                    ? ", or --decode if they have a schema"
                    : ""));
  }

  private static String example(String key) {
    return "--key " + ShellText.quote(DisplayText.truncate(key, EXAMPLE_COLUMNS));
  }

  private static boolean hasSchema(ReadRecord record, ByteString data, String schemaHeader) {
    return (data.size() > 4
            && data.byteAt(0) == 0
            && data.substring(1).asReadOnlyByteBuffer().getInt() > 0)
        || record.getHeadersList().stream()
            .anyMatch(header -> header.getKey().equals(schemaHeader));
  }
}
