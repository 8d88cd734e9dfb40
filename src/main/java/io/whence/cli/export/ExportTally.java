package io.whence.cli.export;

import io.whence.cli.output.DisplayText;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.text.NumericHeaders;
import io.whence.v1.ExportCounts;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.ExportRecordsResponse;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** Adds up what the server reports about the records that it examined. Not thread-safe. */
final class ExportTally {
  private long examined;
  private long outsideWindow;
  private long json;
  private long notJson;
  private long searchedAsBytes;
  private long undecodable;
  private long withoutEventTime;
  private String withoutEventTimeExample = "";

  /** The indexes of the {@code where} filters whose field exists in some record. */
  private final Set<Integer> foundFields = new HashSet<>();

  private boolean serverIsOld;
  private final Set<String> oldServerWarnings = new LinkedHashSet<>();

  void add(ExportRecordsRequest request, ExportRecordsResponse response) {
    undecodable += response.getUndecodableOmittedCount();
    if (withoutEventTime == 0) {
      withoutEventTimeExample = response.getWithoutEventTimeExample();
    }
    withoutEventTime += response.getWithoutEventTimeCount();
    ExportCounts counts = response.getCounts();
    examined += counts.getExamined();
    outsideWindow += counts.getOutsideWindow();
    json += counts.getJson();
    notJson += counts.getNotJson();
    searchedAsBytes += counts.getSearchedAsBytes();
    for (int i = 0; i < counts.getWithFieldCount(); i++) {
      if (counts.getWithField(i) > 0) {
        foundFields.add(i);
      }
    }
    if (!response.hasCounts()) {
      onOldServer(request);
    }
  }

  private void onOldServer(ExportRecordsRequest request) {
    serverIsOld = true;
    if (request.hasContains()) {
      oldServerWarnings.add(
          "matches may be missing: the server is too old to ignore JSON spacing and escapes in --contains");
    }
    if (request.getHeadersList().stream()
        .anyMatch(header -> header.hasValue() && NumericHeaders.isNumeric(header.getKey()))) {
      oldServerWarnings.add(
          "matches may be missing: the server is too old to read Spring's headers as numbers without --header-format");
    }
    if (request.getRangesList().stream().anyMatch(ExportRange::hasLastLeaderEpoch)) {
      oldServerWarnings.add(
          "the server is too old to check that no unclean leader election happened before this read resumed");
    }
  }

  /** Discards the count of records without an event time, which the caller has reported. */
  void forgetUntimedRecords() {
    withoutEventTime = 0;
  }

  /** Warns about records to which a filter could not be applied, or that had no event time. */
  void reportOmissions(ExportRecordsRequest request, OutputOptions output) {
    oldServerWarnings.forEach(
        warning -> output.warn(warning + "; upgrade it, or use --bootstrap-server"));
    if (undecodable > 0) {
      output.warn(
          "matches may be missing: "
              + Plurals.count(undecodable, "record")
              + " could not be decoded; to see why, export with --decode and no filter");
    }
    if (searchedAsBytes > 0) {
      output.warn(
          "matches may be missing: "
              + Plurals.count(searchedAsBytes, "record")
              + " with a schema ID did not match as bytes; add --decode");
    }
    if (notJson > 0) {
      output.warn(
          "--where skipped " + Plurals.count(notJson, "record") + " whose value is not JSON");
    }
    if (withoutEventTime > 0) {
      output.warn(
          "%s %s without a usable event time; the first is %s"
              .formatted(
                  request.hasToMs() ? "left out" : "included",
                  Plurals.count(withoutEventTime, "record"),
                  withoutEventTimeExample));
    }
  }

  /** Reports an empty result, with the fields that exist in none of the tested records. */
  void reportNoMatch(ExportRecordsRequest request, OutputOptions output) {
    String outside =
        outsideWindow == 0
            ? ""
            : ", including " + Plurals.count(outsideWindow, "record") + " outside the time window";
    output.warn(
        "no records match"
            + (serverIsOld ? "" : "; examined " + Plurals.count(examined, "record") + outside));
    for (int i = 0; json > 0 && i < request.getWhereCount(); i++) {
      if (!foundFields.contains(i)) {
        output.warn(
            "--where: the field %s is absent from the %s tested; check its spelling and nesting"
                .formatted(
                    DisplayText.printable(request.getWhere(i).getPointer()),
                    Plurals.count(json, "JSON value")));
      }
    }
  }
}
