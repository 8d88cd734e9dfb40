package io.whence.cli.profile;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.cli.FakeServer;
import io.whence.testkit.Command;
import io.whence.testkit.KafkaBroker;
import io.whence.testkit.KafkaTopics;
import io.whence.testkit.SharedBroker;
import io.whence.testkit.Tags;
import io.whence.v1.ListTopicsRequest;
import io.whence.v1.ListTopicsResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs both kinds of profile through the launcher, which gives each a different class path. */
@Tag(Tags.SLOW)
class ProfileIT {
  @TempDir private Path home;

  @Test
  void serverProfile_reachesItsServer() throws IOException {
    try (FakeServer server = FakeServer.start().answer(ListTopicsResponse.getDefaultInstance())) {
      launch("server: " + server.address() + "\n  source: main", "topics");

      assertThat(server.request(ListTopicsRequest.class).getSource()).isEqualTo("main");
    }
  }

  @Test
  void brokersProfile_reachesKafka() throws Exception {
    try (KafkaBroker broker = SharedBroker.borrow();
        Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrapServers()))) {
      KafkaTopics.create(admin, "profiled", 1);

      assertThat(launch("bootstrap-server: " + broker.bootstrapServers(), "topics"))
          .contains("profiled");
    }
  }

  private String launch(String keys, String command) throws IOException {
    Path directory = Files.createDirectory(home.resolve("whence"));
    Files.writeString(directory.resolve("profiles.yaml"), "saved:\n  " + keys + "\n");
    return Command.run(
        List.of(
            "env",
            "XDG_CONFIG_HOME=" + home,
            "WHENCE_PROFILE=saved",
            "WHENCE_SERVER=",
            "WHENCE_SKIP_BUILD=1",
            "./whence",
            command),
        Path.of("."),
        Duration.ofMinutes(2));
  }
}
