package io.whence.app.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.auth.Authenticator;
import io.whence.auth.Credentials;
import io.whence.testkit.ManualClock;
import io.whence.testkit.TextCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessLifecycleTest {
  @Test
  void reloadOfInvalidPolicyFile_keepsPreviousPolicyUntilFileIsValid(@TempDir Path directory)
      throws IOException {
    Path path = Files.writeString(directory.resolve("policy.yaml"), "grants: []");
    PolicyFile file = PolicyFile.load(path, new ManualClock(0), Runnable::run);
    Authenticator first = file.get();

    for (String text :
        List.of("grants: []", "", "grants: [", "grants: []" + "\n".repeat(1 << 20))) {
      Files.writeString(path, text);
      file.reload();
      assertThat(file.isFailing()).isEqualTo(!text.equals("grants: []"));
    }
    Files.delete(path);
    file.reload();
    assertThat(file.get()).isSameAs(first);

    Files.writeString(path, TextCalls.tokens("ci") + "grants: []");
    file.reload();
    assertThat(file.get().authenticate(new Credentials("Bearer secret-ci", "", null, null)))
        .isCompleted();
    assertThat(file.isFailing()).isFalse();
  }

  @Test
  void auditFileRotation_recreatesFileAndReportsEventsThatCouldNotBeWritten(@TempDir Path directory)
      throws IOException {
    Path path = directory.resolve("audit.jsonl");
    List<String> unwritten = new ArrayList<>();
    AuditFile file = AuditFile.open(path, new ManualClock(1_000), unwritten::add);
    String line = "{\"time\":\"1970-01-01T00:00:01.000Z\",\"n\":%s}";

    file.accept("{\"n\":1}");
    file.accept("{\"n\":2}");
    Path rotated = Files.move(path, directory.resolve("audit.1"));
    Files.createDirectory(path);
    file.accept("{\"n\":3}");
    Files.delete(path);
    file.accept("{\"n\":4}");

    assertThat(Files.readAllLines(rotated)).containsExactly(line.formatted(1), line.formatted(2));
    assertThat(unwritten).containsExactly(line.formatted(3));
    assertThat(Files.readAllLines(path)).containsExactly(line.formatted(4));
  }

  @Test
  void listeningOnNonLoopbackAddress_warnsUnlessAccessPolicyAndTlsAreConfigured() {
    assertThat(AccessLifecycle.insecureListenerWarning("127.0.0.1", false, false)).isEmpty();
    assertThat(AccessLifecycle.insecureListenerWarning("0.0.0.0", true, true)).isEmpty();
    assertThat(AccessLifecycle.insecureListenerWarning("0.0.0.0", false, true).orElseThrow())
        .contains("--policy");
    assertThat(AccessLifecycle.insecureListenerWarning("0.0.0.0", true, false).orElseThrow())
        .contains("enable TLS");
  }
}
