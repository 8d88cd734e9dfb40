package io.whence.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.Code;
import io.grpc.Status;
import io.whence.cli.CommandFixture;
import io.whence.cli.FakeServer;
import io.whence.cli.Invocation;
import io.whence.cli.Whence;
import io.whence.cli.options.ServerOptions;
import io.whence.testkit.Command;
import io.whence.v1.DescribeTopicResponse;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ResolveWindowRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

class ProfileSelectionTest extends CommandFixture {
  private final Map<String, String> environment = new HashMap<>();
  @TempDir private Path home;
  private Path directory;

  @BeforeEach
  void saveProfiles() throws IOException {
    environment.put("XDG_CONFIG_HOME", home.toString());
    directory = Files.createDirectory(home.resolve("whence"));
    Files.writeString(directory.resolve("token"), "prod-token");
    Files.writeString(directory.resolve("client.properties"), "");
    Files.writeString(
        directory.resolve("profiles.yaml"),
        """
        prod:
          server: %1$s
          source: main
          token-file: token
          zone: Asia/Tokyo
        open:
          server: %1$s
        kafka:
          bootstrap-server: kafka:9092
          command-config: client.properties
          schema-registry: http://registry
        broken:
          server: %1$s
          token-file: hunter2
        tls:
          server: node-1:9000
          tls-ca: client.properties
          tls-cert: token
          tls-key: token
          token-file: token
        """
            .formatted(server.address()));
    server.answerAll(ProfileSelectionTest::emptyResponse);
  }

  @Test
  void profile_suppliesServerSourceTokenAndZone() {
    whence("window t --from 2024-03-09T09:00 --profile prod");

    assertThat(server.tokens()).containsOnly("Bearer prod-token");
    assertThat(server.request(ResolveWindowRequest.class).toString())
        .contains("source: \"main\"", "Asia/Tokyo");
  }

  @Test
  void options_overrideTheirKeys() throws IOException {
    Path token = Files.writeString(home.resolve("mine"), "my-token");
    environment.put("WHENCE_PROFILE", "kafka");

    whence(
        "window t --from 2024-03-09T09:00 --profile=prod --source s --zone Europe/Paris --token-file "
            + token);

    assertThat(server.tokens()).containsOnly("Bearer my-token");
    assertThat(server.request(ResolveWindowRequest.class).toString())
        .contains("source: \"s\"", "Europe/Paris");
  }

  @ParameterizedTest
  @ValueSource(strings = {"prod", "kafka", "broken"})
  void otherAddress_getsNothingFromTheProfilesConnection(String profile) throws IOException {
    environment.put("WHENCE_PROFILE", profile);
    try (FakeServer other = FakeServer.start().answerAll(ProfileSelectionTest::emptyResponse)) {
      assertThat(whence("topics --server " + other.address())).as("%s", err).isZero();

      assertThat(other.tokens()).isEmpty();
      assertThat(other.request(ListTopicsRequest.class).getSource()).isEmpty();
      assertThat(err.toString()).contains("replaces the connection and credentials of profile");
    }
  }

  @Test
  void repeatedAddress_keepsTheProfilesConnection() {
    assertThat(whence("topics --profile prod --server " + server.address())).as("%s", err).isZero();

    assertThat(server.tokens()).containsOnly("Bearer prod-token");
    assertThat(err.toString()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          topics --profile kafka | topics --profile=kafka --bootstrap-server=kafka:9092 --command-config=CLIENT
          topics --profile kafka --bootstrap-server b | topics --bootstrap-server b
          topics --profile kafka --dir=d | topics --dir=d
          topics --profile prod --bootstrap-server b | topics --bootstrap-server b
          topics --profile tls --server s | topics --profile=tls --tls=true --tls-ca=CLIENT --server s
          topics --profile tls --server s --tls=false | topics --profile=tls --server s --tls=false
          topics --profile prod --server s | topics --profile=prod --server s
          describe -- --profile | describe -- --profile
          replay t --profile kafka --to-bootstrap-server b \
          | replay --profile=kafka --bootstrap-server=kafka:9092 --command-config=CLIENT t --to-bootstrap-server b
          replay t --to-profile kafka \
          | replay --to-bootstrap-server=kafka:9092 --to-command-config=CLIENT t --to-profile kafka
          """)
  void credentials_accompanyOnlyTheirOwnAddress(String typed, String expanded) {
    assertThat(
            new ProfileSelection(environment)
                .expand(new CommandLine(new Whence()), typed.split(" ")))
        .containsExactly(expanded.replace("CLIENT", directory + "/client.properties").split(" "));
  }

  @Test
  void profile_ignoresTheConnectionVariables() {
    Command.run(
        List.of(
            "env",
            "XDG_CONFIG_HOME=" + home,
            "WHENCE_SERVER=not an address",
            "WHENCE_TOKEN=other-token",
            "WHENCE_TLS=true",
            "WHENCE_TLS_CA=missing.pem",
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Whence.class.getName(),
            "topics",
            "--profile=open"),
        Path.of("."),
        Duration.ofMinutes(2));

    assertThat(server.requests(ListTopicsRequest.class)).hasSize(1);
    assertThat(server.tokens()).isEmpty();
  }

  @Test
  void profileAndServerVariables_requireAnOptionToChoose() {
    environment.putAll(Map.of("WHENCE_PROFILE", "prod", "WHENCE_SERVER", server.address()));

    assertThat(whence("topics")).isEqualTo(2);
    assertThat(err.toString()).contains("WHENCE_PROFILE and WHENCE_SERVER are both set");
    assertThat(server.requests(Object.class)).isEmpty();
    assertThat(whence("topics --profile prod")).isZero();
    assertThat(whence("topics --server " + server.address())).as("%s", err).isZero();
  }

  @Test
  void invalidFile_affectsOnlyCommandsThatUseAProfile() throws IOException {
    Files.writeString(directory.resolve("profiles.yaml"), "[");
    environment.put("WHENCE_PROFILE", "");
    assertThat(whence("topics --server " + server.address())).as("%s", err).isZero();
    environment.put("WHENCE_PROFILE", "prod");
    assertThat(whence("topics --help")).isZero();
    assertThat(whence("completion")).isZero();
    assertThat(err.toString()).isEmpty();

    assertThat(whence("topics --format json")).isEqualTo(2);
    assertThat(out.toString()).contains("\"error\"", "line 1: invalid YAML");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          topics --profile prd | did you mean 'prod'?
          topics --profile x | use one of prod, open, kafka, broken
          topics --profile= | needs exactly one name
          topics --profile --format table | needs exactly one name
          topics --profile prod --profile open | needs exactly one name
          --profile prod topics | goes after the command
          index --profile prod | followed by a subcommand: start or drop
          index orders --profile prod | followed by a subcommand: start or drop
          policy --profile prod | followed by a subcommand: check
          topics --profile broken | line 14: 'token-file' names a file that does not exist
          topics --profile kafka --tls | line 8) sets --bootstrap-server, --command-config.
          replay t --to-topic u --to-profile prod | names a server
          replay t --to-topic u --to-profile kafka --to-bootstrap-server b | cannot be combined
          """)
  void invalidSelection_isRejectedBeforeConnecting(String arguments, String message) {
    assertThat(whence(arguments)).isEqualTo(2);

    assertThat(err.toString()).contains(message).doesNotContain("hunter2");
    assertThat(server.requests(Object.class)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "append t:0 --value v",
        "commit g t:0=1",
        "create t",
        "delete t",
        "index drop t",
        "index start t",
        "offsets g --delete",
        "offsets g t --delete-offsets",
        "replay t --to-topic u --apply",
        "reset g --to-earliest --apply",
        "trim t:0 --before-offset 1"
      })
  void changingCommand_namesTheProfileAndClusterFirst(String arguments) {
    environment.put("WHENCE_PROFILE", "prod");
    server.fail(Status.PERMISSION_DENIED.asRuntimeException());

    whence(arguments);

    assertThat(err.toString())
        .startsWith("whence: profile 'prod': server " + server.address() + ", source main\n");
  }

  @Test
  void replayToAnotherSource_namesTheDestination() {
    server.fail(Status.PERMISSION_DENIED.asRuntimeException());

    whence("replay t --to-topic u --profile prod --to-source backup");

    assertThat(err.toString().lines()).element(1).isEqualTo("whence: writing to source backup");
  }

  @ParameterizedTest
  @ValueSource(strings = {"topics", "offsets g --format json", "resolve t --latest --format json"})
  void readingCommand_printsNoNoteOrWarningAboutTheProfile(String arguments) {
    whence(arguments + " --profile prod");

    assertThat(server.requests(Object.class)).isNotEmpty();
    assertThat(err.toString()).doesNotContain("profile", "--zone");
  }

  @ParameterizedTest
  @CsvSource({
    "lag g, ' --profile prod'",
    "lag g --source s --tls=false, ' --profile prod --source s --tls=false'",
    "lag g --server other:1, ' --server other:1'"
  })
  void suggestedCommand_selectsTheSameConnection(String typed, String suggested) {
    environment.put("WHENCE_PROFILE", "prod");
    ProfileSelection selection = new ProfileSelection(environment);
    CommandLine parser = new CommandLine(new Whence());
    CommandSpec lag =
        parser.parseArgs(selection.expand(parser, typed.split(" "))).subcommand().commandSpec();
    selection.applyTo(lag);

    assertThat(ServerOptions.profileArguments(lag)).isEqualTo(suggested);
  }

  @Test
  void describe_suggestsIndexingWithTheSameProfile() {
    DescribeTopicResponse.Builder response = DescribeTopicResponse.newBuilder();
    response.getTopicBuilder().setTopic("t");
    response.getIndexBuilder().getEstimateBuilder().setOffsetCount(5);
    server.answer(response.build());
    environment.put("WHENCE_PROFILE", "prod");

    whence("describe t --profile open");

    assertThat(out.toString()).contains("to start: whence index start t --profile open\n");
  }

  @Test
  void rejectedCall_explainsThatTheTokenVariableIsIgnored() {
    server.fail(FakeServer.failure(Code.UNAUTHENTICATED, "UNAUTHENTICATED", "no token", Map.of()));

    assertThat(whence("topics --profile open")).isEqualTo(2);

    assertThat(err.toString())
        .contains("a profile ignores WHENCE_TOKEN", "line 6) sets --server.")
        .containsOnlyOnce("WHENCE_TOKEN");
  }

  @ParameterizedTest
  @ValueSource(strings = {"table", "json"})
  void profilesCommand_listsAllAndReportsMissingFiles(String format) {
    assertThat(whence("profiles --format " + format)).isEqualTo(1);

    assertThat(out.toString())
        .containsSubsequence("prod", "Asia/Tokyo", "open", "kafka:9092", "broken");
    assertThat(err.toString()).hasLineCount(1).contains("line 14: 'token-file'");
    assertThat(out + " " + err).doesNotContain("hunter2", "prod-token");
  }

  @Test
  void completionScript_offersTheNamesInTheFile() throws IOException {
    whence("completion");
    Files.writeString(home.resolve("completion"), out.toString());
    String script =
        "XDG_CONFIG_HOME=$PWD; source ./completion; COMP_WORDS=(whence lag --profile '');"
            + " COMP_CWORD=3; COMP_LINE='whence lag --profile '; _complete_whence 2>/dev/null;"
            + " echo \"${COMPREPLY[*]}\"";

    assertThat(Command.run(List.of("bash", "-c", script), home, Duration.ofMinutes(1)).strip())
        .isEqualTo("prod open kafka broken tls");
  }

  private int whence(String arguments) {
    return Invocation.run(environment, out, err, arguments.split(" "));
  }

  private static Object emptyResponse(Object request) {
    try {
      Class<?> type = Class.forName(request.getClass().getName().replace("Request", "Response"));
      return type.getMethod("getDefaultInstance").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }
}
