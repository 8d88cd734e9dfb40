package io.whence.cli.group;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Failure;
import io.whence.cli.output.OutcomeUnknownException;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.ApplyResetResponse;
import io.whence.v1.PlanResetResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the offset reset plans of several consumer groups, one group at a time. If the server
 * rejects one group's plan, the remaining plans are still applied. Any other failure, such as an
 * unreachable server, stops the run. The outcome of every group is reported, even after a failure
 * or an interrupt. One thread applies the plans, and a shutdown hook may print the summary
 * concurrently.
 */
final class ResetPlanExecutor {
  private enum Outcome {
    RESET,
    NOT_RESET,
    PARTLY_RESET,
    OUTCOME_UNKNOWN,
    NOT_ATTEMPTED
  }

  private final List<PlanResetResponse> plans;
  private final OutputOptions output;
  private final Outcome[] outcomes;
  private final List<ApplyResetResponse> applyResponses = new ArrayList<>();
  private final Map<Integer, Failure> failures = new TreeMap<>();

  ResetPlanExecutor(List<PlanResetResponse> plans, OutputOptions output) {
    this.plans = plans;
    this.output = output;
    outcomes = new Outcome[plans.size()];
    Arrays.fill(outcomes, Outcome.NOT_ATTEMPTED);
  }

  /**
   * Applies the plans in order, and returns the exit code of the last failure, or 0 if all plans
   * were applied. The last failure is also the most severe, because the run stops at the first
   * failure that is not a rejection.
   */
  int apply(Function<PlanResetResponse, ApplyResetResponse> applyPlan) {
    Thread onInterrupt = new Thread(this::printSummary);
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    Failure lastFailure = null;
    for (int i = 0;
        i < plans.size() && (lastFailure == null || lastFailure.exitCode() == ExitCode.REJECTED);
        i++) {
      Failure failure = apply(i, applyPlan);
      if (failure != null) {
        lastFailure = failure;
        failures.put(i, failure);
        printFailure(plans.get(i).getGroup(), failure);
      }
    }
    Runtime.getRuntime().removeShutdownHook(onInterrupt);
    if (output.json()) {
      printJson(lastFailure);
    }
    if (lastFailure == null) {
      return ExitCode.SUCCESS;
    }
    printSummary();
    return lastFailure.exitCode();
  }

  private @Nullable Failure apply(
      int index, Function<PlanResetResponse, ApplyResetResponse> applyPlan) {
    setOutcome(index, Outcome.OUTCOME_UNKNOWN);
    try {
      applyResponses.add(applyPlan.apply(plans.get(index)));
      setOutcome(index, Outcome.RESET);
      return null;
    } catch (CallFailedException e) {
      Failure failure = Failure.of(e);
      setOutcome(
          index,
          failure.metadata().containsKey("applied_count")
              ? Outcome.PARTLY_RESET
              : Outcome.NOT_RESET);
      return failure;
    } catch (OutcomeUnknownException e) {
      return Failure.of(e);
    }
  }

  private synchronized void setOutcome(int index, Outcome outcome) {
    outcomes[index] = outcome;
  }

  private void printFailure(String group, Failure failure) {
    if (!output.json()) {
      output.warn("the reset of group '" + group + "' failed:");
      failure.print(output.commandSpec());
      output.err().flush();
    }
  }

  private synchronized void printSummary() {
    for (Outcome outcome : Outcome.values()) {
      List<String> groups =
          IntStream.range(0, plans.size())
              .filter(i -> outcomes[i] == outcome)
              .mapToObj(i -> "'" + plans.get(i).getGroup() + "'")
              .toList();
      if (!groups.isEmpty()) {
        output.warn(
            "%s (%s of %s groups): %s"
                .formatted(
                    label(outcome).replace('_', ' '),
                    groups.size(),
                    plans.size(),
                    String.join(", ", groups)));
      }
    }
  }

  /**
   * Prints the results as a JSON document. After a failure, the document also lists the unfinished
   * groups and has the same top-level {@code error} object as for other commands.
   */
  private void printJson(@Nullable Failure lastFailure) {
    if (lastFailure == null) {
      output.line(ResetOutput.toJsonList(applyResponses));
      return;
    }
    JsonObject document =
        JsonParser.parseString(ResetOutput.toJsonList(applyResponses)).getAsJsonObject();
    JsonArray unfinished = new JsonArray();
    for (int i = 0; i < plans.size(); i++) {
      if (outcomes[i] != Outcome.RESET) {
        JsonObject group = new JsonObject();
        group.addProperty("group", plans.get(i).getGroup());
        group.addProperty("outcome", label(outcomes[i]));
        Failure failure = failures.get(i);
        if (failure != null) {
          group.add("error", errorJson(failure));
        }
        unfinished.add(group);
      }
    }
    document.add("unfinished", unfinished);
    document.add("error", errorJson(lastFailure));
    output.line(new GsonBuilder().setPrettyPrinting().create().toJson(document));
  }

  private static JsonObject errorJson(Failure failure) {
    JsonObject metadata = new JsonObject();
    new TreeMap<>(failure.metadata()).forEach(metadata::addProperty);
    JsonObject error = new JsonObject();
    error.addProperty("status", failure.status());
    error.addProperty("reason", failure.reason());
    error.addProperty("message", failure.message());
    error.add("metadata", metadata);
    error.addProperty("hint", failure.hint());
    return error;
  }

  private static String label(Outcome outcome) {
    return outcome.name().toLowerCase(Locale.ROOT);
  }
}
