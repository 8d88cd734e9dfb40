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
 * Formats consumer group lag as JSON. For backward compatibility, fields that were added in later
 * releases appear only with --wide. The exception is fields that explain why a value is missing,
 * which appear whenever they are set.
 */
final class LagJson {
  /**
   * Maps each protobuf message type to a field number. Fields up to and including that number are
   * printed even if they have their default value.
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
   * Adds the fields of a ListGroups response to the JSON of a lag response. If both have a field
   * with the same name, the value from the lag response is kept.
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
    GetGroupLagResponse.Builder trimmedResponse = lag.toBuilder();
    for (GroupLag.Builder group : trimmedResponse.getResultsBuilderList()) {
      group.clearAllowedDelayMs();
      if (group.hasSum()) {
        group.getSumBuilder().clearTrend().clearCatchUpMs().clearRetentionMarginMs();
      }
      for (PartitionLag.Builder row : group.getPartitionsBuilderList()) {
        row.clearTrend().clearTrendWindowMs().clearCatchUpMs().clearRetentionMarginMs();
        row.clearBacklogOffsets().clearUnsubscribed();
      }
    }
    Set<FieldDescriptor> alwaysPrinted =
        LAST_ALWAYS_PRINTED_FIELDS.entrySet().stream()
            .flatMap(
                entry ->
                    entry.getKey().getFields().stream()
                        .filter(field -> field.getNumber() <= entry.getValue()))
            .filter(field -> !field.hasPresence())
            .collect(Collectors.toSet());
    try {
      return JsonFormat.printer().includingDefaultValueFields(alwaysPrinted).print(trimmedResponse);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("cannot serialize the response as JSON", e);
    }
  }
}
