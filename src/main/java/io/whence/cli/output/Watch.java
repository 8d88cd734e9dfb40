package io.whence.cli.output;

import java.time.Duration;

/**
 * Repeats a query for {@code --watch}, until it is interrupted or has run {@code rounds} times.
 * Each repetition is a round. A failure in the first round ends the command. In later rounds, a
 * temporary failure is only printed, and the query is repeated. Immutable.
 */
public record Watch(Duration interval, long rounds, Pause pause) {
  private static final String CLEAR = "\u001b[H\u001b[2J";

  /** Sleeps between rounds. This is an interface so that tests can avoid sleeping. */
  public interface Pause {
    void await(Duration interval) throws InterruptedException;
  }

  /**
   * Sends the requests of one round. The result is printed separately, so that a failed request
   * leaves the previous output on the screen.
   */
  public interface Round {
    Result query();
  }

  /** A result that has not been printed yet. */
  public interface Result {
    /** Prints the result and returns the exit code. */
    int print();
  }

  /** Runs the rounds; returns the exit code of the last one. */
  public int run(OutputOptions output, Round round) {
    int exitCode = ExitCode.SUCCESS;
    try {
      for (long i = 0; i < rounds; i++) {
        if (i > 0) {
          pause.await(interval);
        }
        exitCode = runRound(output, round, i == 0);
        if (output.out().checkError()) {
          break; // The reader closed the pipe.
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return exitCode;
  }

  private int runRound(OutputOptions output, Round round, boolean first) {
    Result result;
    try {
      result = round.query();
    } catch (CallFailedException e) {
      Failure failure = Failure.of(e);
      if (first || failure.exitCode() == ExitCode.REJECTED) {
        throw e;
      }
      failure.print(output.commandSpec());
      output.err().flush();
      return failure.exitCode();
    }
    if (output.isTerminal() && !interval.isZero()) {
      output.out().print(CLEAR);
    }
    return result.print();
  }
}
