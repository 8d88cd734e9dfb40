package io.whence.cli.group;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.GroupLag;
import io.whence.v1.LagSum;
import io.whence.v1.ListGroupsResponse;
import io.whence.v1.LogBounds;
import io.whence.v1.PartitionError;
import io.whence.v1.PartitionLag;
import io.whence.v1.RecordInfo;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Formats lag as JSON. For backward compatibility, newer fields appear only with --wide, unless
 * they explain why a value is missing.
 */
final class LagJson {
  /**
   * For each message, the highest field number that is printed even if it has its default value.
   */
  private static final Map<Descriptor, Integer> LAST_ALWAYS_PRINTED_FIELDS =
      Map.of(
          GetGroupLagResponse.getDescriptor(), GetGroupLagResponse.SERVER_TIME_MS_FIELD_NUMBER,
          GroupLag.getDescriptor(), GroupLag.ERROR_FIELD_NUMBER,
          LagSum.getDescriptor(), LagSum.PARTITIONS_UNCOUNTED_FIELD_NUMBER,
          PartitionLag.getDescriptor(), PartitionLag.ERROR_FIELD_NUMBER,
          LogBounds.getDescriptor(), Integer.MAX_VALUE,
          RecordInfo.getDescriptor(), Integer.MAX_VALUE,
          PartitionError.getDescriptor(), Integer.MAX_VALUE);

  private LagJson() {}

  static String of(GetGroupLagResponse lag, boolean wide) {
    return wide ? OutputOptions.json(lag) : withoutWideFields(lag);
  }

  /**
   * Merges a group listing into a lag document. If both have the same field, the value from the lag
   * document is kept.
   */
  static String withListing(String lag, ListGroupsResponse listing) {
    JsonObject merged = JsonParser.parseString(lag).getAsJsonObject();
    JsonParser.parseString(OutputOptions.json(listing))
        .getAsJsonObject()
        .asMap()
        .forEach(merged.asMap()::putIfAbsent);
    return new GsonBuilder().setPrettyPrinting().create().toJson(merged);
  }

  private static String withoutWideFields(GetGroupLagResponse lag) {
    GetGroupLagResponse.Builder narrow = lag.toBuilder();
    for (GroupLag.Builder group : narrow.getResultsBuilderList()) {
      if (group.hasSum()) {
        group.getSumBuilder().clearTrend().clearCatchUpMs().clearRetentionMarginMs();
      }
      for (PartitionLag.Builder row : group.getPartitionsBuilderList()) {
        row.clearTrend().clearTrendWindowMs().clearCatchUpMs().clearRetentionMarginMs();
        row.clearBacklogOffsets();
      }
    }
    Set<FieldDescriptor> alwaysPrinted =
        LAST_ALWAYS_PRINTED_FIELDS.entrySet().stream()
            .flatMap(
                last ->
                    last.getKey().getFields().stream()
                        .filter(field -> field.getNumber() <= last.getValue()))
            .filter(field -> !field.hasPresence())
            .collect(Collectors.toSet());
    try {
      return JsonFormat.printer().includingDefaultValueFields(alwaysPrinted).print(narrow);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot serialize the response as JSON", e);
    }
  }
}
