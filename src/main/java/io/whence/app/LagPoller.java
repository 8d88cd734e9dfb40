package io.whence.app;

import io.whence.app.threads.NamedThreads;
import io.whence.app.threads.PeriodicThread;
import io.whence.lag.LagPollResult;
import io.whence.lag.LagSurvey;
import io.whence.model.Cancellation;
import io.whence.model.ErrorReason;
import io.whence.model.FailureText;
import io.whence.model.WhenceException;
import io.whence.ops.LagGauges;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;

/**
 * Periodically computes the lag of one source's consumer groups, on a dedicated thread. Not
 * thread-safe.
 */
final class LagPoller implements AutoCloseable {
  private static final Logger LOG = Logger.getLogger("io.whence.lag");
  private static final int STOP_TIMEOUT_SECONDS = 5;

  private final String source;

  /** Computes the lag of the groups for each poll. */
  private final LagSurvey survey;

  private final LagGauges gauges;
  private final ScheduledExecutorService scheduler;
  private volatile boolean closing;

  /** The problem that was logged last, or an empty string if the last poll succeeded. */
  private String lastProblem = "";

  private LagPoller(String source, LagSurvey survey, LagGauges gauges) {
    this.source = source;
    this.survey = survey;
    this.gauges = gauges;
    scheduler = new PeriodicThread(new NamedThreads("whence-lag-" + source));
  }

  /**
   * Schedules the first poll after one interval.
   *
   * @param gauges receives the results, and is closed with the poller
   * @param interval the pause between polls
   */
  static LagPoller start(String source, LagSurvey survey, LagGauges gauges, Duration interval) {
    LagPoller poller = new LagPoller(source, survey, gauges);
    ScheduledFuture<?> unused =
        poller.scheduler.scheduleWithFixedDelay(
            poller::poll, interval.toMillis(), interval.toMillis(), TimeUnit.MILLISECONDS);
    return poller;
  }

  /**
   * Computes the lag once and updates the gauges. After a failure, the next scheduled poll tries
   * again.
   */
  private void poll() {
    Cancellation cancellation =
        () -> {
          if (closing) {
            throw WhenceException.of(ErrorReason.DRAINING, "the server is shutting down");
          }
        };
    long startNanos = System.nanoTime();
    try {
      LagPollResult result = survey.poll(cancellation);
      gauges.update(result, System.nanoTime() - startNanos);
      logIfChanged(result.problem());
      for (String warning : result.vanishedOffsets()) {
        LOG.warnf("committed offsets disappeared: source=%s: %s", source, warning);
      }
    } catch (RuntimeException e) {
      if (!closing) {
        gauges.recordFailedPoll();
        logIfChanged(FailureText.of(e));
        LOG.debug("lag poll failed", e);
      }
    }
  }

  private void logIfChanged(String newProblem) {
    if (newProblem.isEmpty() && !lastProblem.isEmpty()) {
      LOG.infof("lag polling recovered: source=%s", source);
    } else if (!newProblem.equals(lastProblem)) {
      LOG.warnf("lag poll failed for some or all groups: source=%s: %s", source, newProblem);
    }
    lastProblem = newProblem;
  }

  /** Stops polling and cancels the running poll, without waiting for it. */
  void stop() {
    closing = true;
    scheduler.shutdown();
  }

  /**
   * Stops polling and waits for the running poll. The poll is not interrupted, because that would
   * close the file channels that it is reading.
   */
  @Override
  public void close() {
    stop();
    try {
      if (!scheduler.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warnf("timed out stopping the lag poller: source=%s", source);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    gauges.close();
  }
}
