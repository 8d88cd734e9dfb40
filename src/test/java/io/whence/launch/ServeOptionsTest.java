package io.whence.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServeOptionsTest {
  private final Map<String, String> settings = new HashMap<>();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  private OptionalInt apply(String line) {
    return new ServeOptions(settings::put)
        .apply(line.split(" "), new PrintWriter(out), new PrintWriter(err));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--data=/a=b|whence.data|/a=b",
        "--data @pom.xml|whence.data|@pom.xml",
        "--data ${HOME}/x|whence.data|${HOME}/x",
        "--archive=very-old=/a,/b=c|whence.archive.very-old.dirs|/a,/b=c",
        "--kafka prod=a:1,b:2|whence.kafka.prod.bootstrap|a:1,b:2",
        "--cluster c|whence.cluster.name|c",
        "--advertise h:1|whence.cluster.advertise|h:1",
        "--salvage old|whence.archive.old.salvage|true",
        "--no-embedded --no-embedded|whence.embedded.enabled|false",
        "--allow-plaintext|whence.grpc.allow-plaintext|true",
        "--port 1 --port 0|whence.grpc.port|0",
        "--port 1 -Dwhence.grpc.port=2|whence.grpc.port|2",
        "-Dwhence.grpc.port=2 --port 1|whence.grpc.port|1",
        "-Da.\"b.c\".d=\"x=y\"|a.\"b.c\".d|\"x=y\"",
        "-Da=|a|''"
      })
  void validOption_setsMatchingConfigKey(String line, String key, String value) {
    assertThat(apply(line)).isEmpty();
    assertThat(settings).isEqualTo(Map.of(key, value));
  }

  @Test
  void repeatableOptions_eachOccurrenceSetsItsKey() {
    assertThat(apply("--archive a=/x --archive b=/y -Dc=1 -Dd=2")).isEmpty();
    assertThat(settings)
        .containsOnlyKeys("whence.archive.a.dirs", "whence.archive.b.dirs", "c", "d");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--data|--data",
        "--data=|--data requires a value",
        "--port 65536|--port '65536': expected a port",
        "--http-port x|--http-port 'x'",
        "--archive /x|expected NAME=DIR",
        "--kafka a=|expected NAME=HOST:PORT",
        "--salvage Old|invalid source name 'Old'",
        "--archive embedded=/x|is reserved",
        "--archive a=/x --kafka a=b:1|defined twice",
        "--no-embedded=false|--no-embedded",
        "-Dx|expected -DKEY=VALUE",
        "--unknown|--unknown",
        "extra|extra"
      })
  void invalidOption_printsUsageErrorAndExitsWithCode2(String line, String message) {
    assertThat(apply(line)).hasValue(2);
    assertThat(err.toString()).contains(message, "whence serve --help").doesNotContain("Exception");
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void helpOption_printsUsageAndExitsWithCode0() {
    assertThat(apply("-h")).hasValue(0);
    assertThat(out.toString()).contains("Usage: whence serve", "--tls-client-ca");
  }
}
