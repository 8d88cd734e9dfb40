package io.whence.cli.export;

import com.google.protobuf.ByteString;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.ShellText;
import io.whence.v1.ReadRecord;
import io.whence.v1.RecordHeader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The parsed values of {@code --header} and {@code --header-format}. Immutable. */
final class HeaderFilters {
  private static final int EXAMPLE_COLUMNS = 100;

  /** The format of each header name. The empty name has the default. */
  private final Map<String, ByteFormat> formats = new HashMap<>();

  private final List<RecordHeader> filters;

  /** Throws {@link BadInputException} if an option is invalid. */
  HeaderFilters(List<String> headers, List<String> headerFormats) {
    headerFormats.forEach(this::addFormat);
    filters = headers.stream().map(this::parse).toList();
    for (String name : formats.keySet()) {
      if (filters.stream()
          .noneMatch(
              filter -> filter.hasValue() && (name.isEmpty() || filter.getKey().equals(name)))) {
        throw new BadInputException(
            "--header-format",
            "--header-format requires --header " + (name.isEmpty() ? "NAME" : name) + "=VALUE");
      }
    }
  }

  List<RecordHeader> filters() {
    return filters;
  }

  private void addFormat(String text) {
    int separator = text.lastIndexOf('=');
    ByteFormat format =
        Arrays.stream(ByteFormat.values())
            .filter(each -> each.toString().equalsIgnoreCase(text.substring(separator + 1)))
            .findFirst()
            .orElseThrow(
                () ->
                    new BadInputException(
                        "--header-format",
                        "--header-format '%s': expected a type of %s"
                            .formatted(text, Arrays.toString(ByteFormat.values()))));
    formats.put(text.substring(0, Math.max(0, separator)), format);
  }

  private ByteFormat formatOf(String name) {
    return formats.getOrDefault(name, formats.getOrDefault("", ByteFormat.TEXT));
  }

  private RecordHeader parse(String text) {
    String[] parts = text.split("=", 2);
    if (parts[0].isEmpty()) {
      throw new BadInputException("--header", "--header '" + text + "': expected NAME=VALUE");
    }
    RecordHeader.Builder filter = RecordHeader.newBuilder().setKey(parts[0]);
    ByteFormat format = formatOf(parts[0]);
    try {
      return (parts.length == 2 ? filter.setValue(format.parse(parts[1])) : filter).build();
    } catch (IllegalArgumentException e) {
      throw new BadInputException(
          "--header",
          "--header '%s': %s for --header-format %s".formatted(text, e.getMessage(), format));
    }
  }

  /** Returns a hint if one of the record's headers has another format than its filter. */
  Optional<String> mismatchHint(ReadRecord record) {
    return record.getHeadersList().stream()
        .filter(RecordHeader::hasValue)
        .filter(
            header ->
                filters.stream()
                    .anyMatch(
                        filter -> filter.hasValue() && filter.getKey().equals(header.getKey())))
        .flatMap(header -> mismatchHint(header).stream())
        .findFirst();
  }

  private Optional<String> mismatchHint(RecordHeader header) {
    ByteString value = header.getValue();
    ByteFormat format = formatOf(header.getKey());
    boolean text = ByteFormat.isText(value);
    if (format == ByteFormat.TEXT
        ? text || HeaderText.number(header).isPresent()
        : format.canFormat(value) && !text) {
      return Optional.empty();
    } else if (text) {
      return Optional.of("the header " + header.getKey() + " is text; omit its --header-format");
    }
    ByteFormat likely = ByteFormat.likelyFor(value);
    String example = DisplayText.truncate(likely.format(value), EXAMPLE_COLUMNS);
    return Optional.of(
        "the header %s is binary; use --header-format %s, such as --header %s"
            .formatted(header.getKey(), likely, ShellText.quote(header.getKey() + "=" + example)));
  }
}
