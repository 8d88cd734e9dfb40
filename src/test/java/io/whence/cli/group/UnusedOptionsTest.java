package io.whence.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import io.whence.cli.CommandFixture;
import io.whence.cli.FakeServer;
import io.whence.v1.CommitOffsetResponse;
import io.whence.v1.GetGroupLagResponse;
import io.whence.v1.ListGroupsResponse;
import io.whence.v1.ListTopicsResponse;
import io.whence.v1.PlanResetResponse;
import io.whence.v1.SourceKind;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnusedOptionsTest extends CommandFixture {
  @ParameterizedTest
  @CsvSource({
    "lag g --sort offsets, --sort",
    "lag --all-groups --sort offsets,",
    "lag g --rounds 2, --rounds",
    "lag g --rounds 2 --watch,",
    "lag g --verbose, --verbose",
    "lag g --sum --offsets, --sum",
    "lag g --state --offsets, --state",
    "lag g --members --offsets,",
    "lag g --members --offsets --format csv, --offsets",
    "lag g --sum --format json, --sum",
    "groups --zone UTC,",
    "offsets g --yes, --yes",
    "offsets g --csv --zone UTC, --zone",
    "offsets g --delete --yes,",
    "commit g t:0=1 --dry-run --writer me, --writer",
    "reset g --to-latest --export --zone UTC, --zone",
    "reset g --to-time 2024-03-09T14:00 --export --zone UTC,",
    "reset g --to-latest --dry-run --writer me, --writer",
  })
  void optionWithoutEffect_causesAWarning(String line, String unused) {
    server.fail(FakeServer.failure(Code.PERMISSION_DENIED, "ACCESS_DENIED", "denied", Map.of()));

    assertThat(run(line.split(" "))).isEqualTo(2);

    assertThat(out + "" + err).contains("ACCESS_DENIED");
    assertThat(err.toString().lines().filter(text -> text.contains("has no effect")))
        .hasSize(unused == null ? 0 : 1)
        .allMatch(text -> text.startsWith("whence: warning: " + unused + " "));
  }

  @ParameterizedTest
  @CsvSource({"SOURCE_KIND_KAFKA, true", "SOURCE_KIND_EMBEDDED, false"})
  void commitWithWriterOption_warnsThatOptionHasNoEffectOnlyForKafkaSource(
      SourceKind kind, boolean warns) {
    ListTopicsResponse.Builder topics = ListTopicsResponse.newBuilder();
    topics.addSourcesBuilder().setKind(kind);
    server.answer(CommitOffsetResponse.getDefaultInstance()).answer(topics.build());

    assertThat(run("commit", "g", "t:0=1", "--writer", "me")).isZero();

    assertThat(err.toString().contains("--writer has no effect")).isEqualTo(warns);
  }

  @Test
  void listGroupsWithStateFilter_sourceReportsNoGroupStates_printsAWarning() {
    ListGroupsResponse.Builder listing = ListGroupsResponse.newBuilder().setSource("disk");
    listing.addGroupsBuilder().setGroup("g");
    server.answer(listing.build());

    assertThat(run("groups", "--state", "stable")).isZero();

    assertThat(err.toString()).contains("source 'disk' reports no group states");
  }

  @ParameterizedTest
  @CsvSource({
    "lag g --zone UTC --format csv, --zone",
    "groups --zone UTC --format json, --zone",
    "reset g --to-latest --unit s, --unit",
    "reset g --by-duration 1h --allow-unusual-time, --allow-unusual-time",
  })
  void timeOptionWithoutEffect_causesOneWarning(String line, String unused) {
    server.answer(
        switch (line.split(" ", -1)[0]) {
          case "lag" -> GetGroupLagResponse.getDefaultInstance();
          case "groups" -> ListGroupsResponse.getDefaultInstance();
          default -> PlanResetResponse.getDefaultInstance();
        });

    assertThat(run(line.split(" "))).isIn(0, 4);

    assertThat(err.toString()).containsOnlyOnce(unused + " has no effect");
  }
}
