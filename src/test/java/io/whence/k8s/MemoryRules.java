package io.whence.k8s;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.quarkus.runtime.configuration.MemorySizeConverter;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks that the JVM's memory and CPU options fit the pod's resources. */
final class MemoryRules {
  private static final long MIB = 1 << 20;

  /** Metaspace, the code cache, thread stacks and GC structures. */
  private static final long JVM_OVERHEAD = 300 * MIB;

  private MemoryRules() {}

  static void check(Rendered rendered, Problems problems) {
    ResourceRequirements resources = rendered.container().getResources();
    Quantity limit = resources.getLimits().get("memory");
    problems.unless(
        limit != null && limit.equals(resources.getRequests().get("memory")),
        "resources: the memory request must equal the limit");
    problems.unless(
        !resources.getLimits().containsKey("cpu"), "resources: a CPU limit causes throttling");
    if (limit == null) {
      return;
    }
    String options = rendered.variable("JDK_JAVA_OPTIONS");
    long memory = Quantity.getAmountInBytes(limit).longValueExact();
    long heap = memory * Long.parseLong(option(options, "-XX:MaxRAMPercentage=(\\d+)")) / 100;
    String direct = option(options, "-XX:MaxDirectMemorySize=(\\d+[kmgKMG]?)");
    long java = heap + new MemorySizeConverter().convert(direct).asLongValue() + JVM_OVERHEAD;
    problems.unless(
        java <= memory * 9 / 10,
        "resources: of %s MiB Java may take %s, which leaves too little for the page cache",
        memory / MIB,
        java / MIB);
    String processors = resources.getRequests().get("cpu").getAmount();
    problems.unless(
        processors.equals(option(options, "-XX:ActiveProcessorCount=(\\d+)")),
        "resources: %s CPUs differ from ActiveProcessorCount",
        processors);
  }

  /** Returns the options of the container as words. */
  static List<String> options(Rendered rendered) {
    return List.of(rendered.variable("JDK_JAVA_OPTIONS").trim().split("\\s+", -1));
  }

  private static String option(String options, String pattern) {
    Matcher matcher = Pattern.compile(pattern + "(?: |$)").matcher(options);
    return matcher.find() ? matcher.group(1) : "0";
  }
}
