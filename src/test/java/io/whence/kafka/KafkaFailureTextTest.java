package io.whence.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;

class KafkaFailureTextTest {
  @Test
  void adminTimeoutMessage_keepsCallNameAndDropsTimestamps() {
    TimeoutException failure =
        new TimeoutException(
            "Call(callName=listOffsets(api=LIST_OFFSETS), deadlineMs=1796076186435, tries=1,"
                + " nextAllowedTryMs=1796076186518) timed out at 1796076186436 after 1 attempt(s)",
            new DisconnectException("Cancelled LIST_OFFSETS request with correlation id 7"));
    assertThat(KafkaFailureText.of(new ExecutionException(failure)))
        .isEqualTo("listOffsets(api=LIST_OFFSETS) timed out");
    for (String waitReason : List.of("for a node assignment", "to send the call")) {
      failure = new TimeoutException("Timed out waiting " + waitReason + ". Call: listTopics");
      assertThat(KafkaFailureText.of(failure)).isEqualTo("listTopics timed out");
    }
  }

  @Test
  void repeatedAdminTimeout_producesIdenticalText() {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:1"))) {
      String first = listTopicsTimeoutText(admin);
      assertThat(first).contains("listTopics").doesNotContainPattern("\\d");
      assertThat(listTopicsTimeoutText(admin)).isEqualTo(first);
      admin.close(Duration.ZERO);
    }
  }

  private static String listTopicsTimeoutText(Admin admin) {
    try {
      return "unexpected response: "
          + admin.listTopics(new ListTopicsOptions().timeoutMs(1)).names().get();
    } catch (ExecutionException e) {
      return KafkaFailureText.of(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void exceptionWithoutMessage_isDescribedByClassName() {
    assertThat(KafkaFailureText.of(new TimeoutException(""))).isEqualTo("TimeoutException");
    assertThat(KafkaFailureText.of(new ExecutionException(new DisconnectException())))
        .isEqualTo("DisconnectException");
  }
}
