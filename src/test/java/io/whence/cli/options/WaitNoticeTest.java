package io.whence.cli.options;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.GroupOffsetsServiceGrpc;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class WaitNoticeTest {
  private static final String ERASE = "\r\u001b[K";

  private final StringWriter terminal = new StringWriter();
  private final OutputOptions output =
      OutputOptions.defaults(
          new CommandLine(CommandLine.Model.CommandSpec.create())
              .setErr(new PrintWriter(terminal))
              .getCommandSpec());
  private final Queue<Runnable> ticks = new ArrayDeque<>();
  private long nowMs;
  private final WaitNotice notice =
      new WaitNotice(output, () -> TimeUnit.MILLISECONDS.toNanos(nowMs), ticks::add);
  private ClientCall.Listener<?> server;

  @BeforeEach
  void useTerminal() {
    System.setProperty("whence.progress", "true");
  }

  @AfterEach
  void leaveTerminal() {
    output.progress("");
    System.clearProperty("whence.progress");
  }

  @Test
  void callsInARow_areShownAfterTwoSecondsAndErasedBeforeTheResult() {
    startAndWait(1_500);
    finish();
    assertThat(terminal.toString()).isEmpty();

    startAndWait(600);
    finish();
    assertThat(terminal.toString()).isEqualTo(ERASE + "measuring lag (2s)" + ERASE);
  }

  @Test
  void pauseBetweenCalls_startsANewWait() {
    startAndWait(1_500);
    finish();
    nowMs += 5_000;
    startAndWait(1_500);

    assertThat(terminal.toString()).isEmpty();
  }

  @Test
  void warning_getsALineOfItsOwn() {
    startAndWait(3_000);
    output.warn("slow");

    assertThat(terminal.toString())
        .isEqualTo(ERASE + "measuring lag (3s)" + ERASE + "whence: slow\n");
  }

  @Test
  void progressOfTheCommand_isKept() {
    output.progress("50% read");
    startAndWait(3_000);
    finish();

    assertThat(terminal.toString()).isEqualTo(ERASE + "50% read");
  }

  private void startAndWait(long ms) {
    notice
        .interceptCall(
            GroupOffsetsServiceGrpc.getGetGroupLagMethod(),
            CallOptions.DEFAULT,
            new SilentChannel())
        .start(new ClientCall.Listener<>() {}, new Metadata());
    nowMs += ms;
    ticks.remove().run();
  }

  private void finish() {
    server.onClose(Status.OK, new Metadata());
  }

  private final class SilentChannel extends Channel {
    @Override
    public String authority() {
      return "test";
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
      return new ClientCall<>() {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          server = listener;
        }

        @Override
        public void request(int count) {}

        @Override
        public void cancel(String message, Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Q message) {}
      };
    }
  }
}
