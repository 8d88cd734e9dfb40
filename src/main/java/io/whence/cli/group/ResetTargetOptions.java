package io.whence.cli.group;

import io.whence.cli.options.PositionChoice;
import io.whence.cli.options.TimeArgument;
import io.whence.cli.options.TimeOptions;
import io.whence.v1.ResetTarget;
import io.whence.v1.ResetToCurrent;
import io.whence.v1.ResetToEarliest;
import io.whence.v1.ResetToLatest;
import io.whence.v1.ResetToMaxTimestamp;
import io.whence.v1.ResetToSourceGroup;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/**
 * The options that specify the position to which a consumer group's offsets are reset. Exactly one
 * of these options must be given. Not thread-safe.
 */
final class ResetTargetOptions {
  @Option(
      names = {"--to-time", "--to-datetime"},
      paramLabel = "TIME",
      description = "First record (lowest offset) with a timestamp at or after TIME.")
  private @Nullable String time;

  @Option(
      names = "--by-duration",
      paramLabel = "DURATION",
      description = "First record at or after now minus DURATION, such as 90m, 2h or 3d.")
  private @Nullable String duration;

  @Option(names = "--to-earliest", description = "Log start offset.")
  private boolean earliest;

  @Option(names = "--to-latest", description = "Log end offset.")
  private boolean latest;

  @Option(names = "--to-max-timestamp", description = "Record with the largest timestamp.")
  private boolean maxTimestamp;

  @Option(names = "--to-offset", paramLabel = "N", description = "Offset N.")
  private @Nullable Long offset;

  @Option(
      names = "--shift-by",
      paramLabel = "N",
      description = "Committed offset plus N. A negative N rewinds.")
  private @Nullable Long shift;

  @Option(
      names = "--to-current",
      description = "Current committed offsets. Also shows partitions without a committed offset.")
  private boolean current;

  @Option(
      names = "--to-group",
      paramLabel = "GROUP",
      description = "Committed offsets of another group.")
  private @Nullable String group;

  @Option(
      names = "--from-file",
      paramLabel = "FILE",
      description =
          "Offsets from a CSV file (- for standard input), as exported by kafka-consumer-groups:"
              + " topic,partition,offset or group,topic,partition,offset. Also reads a plan saved with --format csv.")
  private @Nullable String file;

  @ArgGroup(exclusive = false)
  private @Nullable SourceGroup sourceGroup;

  private String note = "";

  /**
   * The options for copying a group's position from another source, such as the Kafka cluster from
   * which the topics are mirrored.
   */
  static final class SourceGroup {
    @Option(
        names = "--from-source",
        required = true,
        paramLabel = "NAME",
        description =
            "The group's position in another source with the same records, translated by"
                + " timestamp. If the translation is inexact, records are replayed rather than skipped.")
    private String source = "";

    @Option(
        names = "--from-group",
        paramLabel = "GROUP",
        description = "Group ID in --from-source. Default: the same ID.")
    private String group = "";

    @Option(
        names = "--mirror-prefix",
        paramLabel = "PREFIX",
        description = "Prefix that mirroring added to the topic names, such as 'east.'.")
    private String topicPrefix = "";

    @Option(
        names = "--mirror-topic",
        paramLabel = "ORIGINAL=MIRROR",
        description = "A topic in --from-source and the name of its mirror. Repeatable.")
    private Map<String, String> topicNames = new LinkedHashMap<>();
  }

  /** Returns the value of {@code --from-file}, or empty if that option was not given. */
  Optional<String> file() {
    return Optional.ofNullable(file);
  }

  boolean isTime() {
    return time != null;
  }

  /**
   * Returns a note that explains how an ambiguous time argument was interpreted, or an empty string
   * if there is no such note.
   */
  String note() {
    return note;
  }

  /** Builds the request's reset target. Not used with {@code --from-file}. */
  ResetTarget target(TimeOptions options, List<String> arguments) {
    ResetTarget.Builder target = ResetTarget.newBuilder();
    if (time != null) {
      boolean usesDatetimeAlias =
          arguments.stream().anyMatch(argument -> argument.startsWith("--to-datetime"));
      TimeArgument text =
          TimeArgument.parse(usesDatetimeAlias ? "--to-datetime" : "--to-time", time, options);
      note = text.note();
      target.setAtOrAfter(text.point());
    } else if (duration != null) {
      target.setAtOrAfter(PositionChoice.parseDurationAgo("--by-duration", duration));
    } else if (earliest) {
      target.setEarliest(ResetToEarliest.getDefaultInstance());
    } else if (latest) {
      target.setLatest(ResetToLatest.getDefaultInstance());
    } else if (maxTimestamp) {
      target.setMaxTimestamp(ResetToMaxTimestamp.getDefaultInstance());
    } else if (offset != null) {
      target.setOffset(offset);
    } else if (shift != null) {
      target.setShiftBy(shift);
    } else if (current) {
      target.setCurrent(ResetToCurrent.getDefaultInstance());
    } else if (group != null) {
      target.setGroup(group);
    } else if (sourceGroup != null) {
      target.setSourceGroup(
          ResetToSourceGroup.newBuilder()
              .setSource(sourceGroup.source)
              .setTopicPrefix(sourceGroup.topicPrefix)
              .putAllTopicNames(sourceGroup.topicNames)
              .setGroup(sourceGroup.group));
    }
    return target.build();
  }

  /** Describes the reset target for the heading of the printed reset plan. */
  String describe() {
    if (time != null || duration != null) {
      return "at or after";
    }
    if (offset != null) {
      return "offset " + offset;
    }
    if (shift != null) {
      return "shift by " + shift;
    }
    if (group != null) {
      return "the offsets of group " + group;
    }
    if (file != null) {
      return "the offsets of " + file;
    }
    if (sourceGroup != null) {
      return "the position of "
          + (sourceGroup.group.isEmpty() ? "the group" : "group " + sourceGroup.group)
          + " in source "
          + sourceGroup.source;
    }
    return earliest ? "earliest" : latest ? "latest" : maxTimestamp ? "max timestamp" : "current";
  }
}
