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

  static void check(Manifests manifests, Problems problems) {
    ResourceRequirements resources = manifests.container().getResources();
    Quantity limit = resources.getLimits().get("memory");
    problems.require(
        limit != null && limit.equals(resources.getRequests().get("memory")),
        "resources: the memory request must equal the limit");
    problems.require(
        !resources.getLimits().containsKey("cpu"), "resources: a CPU limit causes throttling");
    if (limit == null) {
      return;
    }
    String options = manifests.variable("JDK_JAVA_OPTIONS");
    long memory = Quantity.getAmountInBytes(limit).longValueExact();
    long heap = memory * Long.parseLong(option(options, "-XX:MaxRAMPercentage=(\\d+)")) / 100;
    String direct = option(options, "-XX:MaxDirectMemorySize=(\\d+[kmgKMG]?)");
    long jvmBytes = heap + new MemorySizeConverter().convert(direct).asLongValue() + JVM_OVERHEAD;
    problems.require(
        jvmBytes <= memory * 9 / 10,
        "resources: of %s MiB Java may take %s, which leaves too little for the page cache",
        memory / MIB,
        jvmBytes / MIB);
    String processors = resources.getRequests().get("cpu").getAmount();
    problems.require(
        processors.equals(option(options, "-XX:ActiveProcessorCount=(\\d+)")),
        "resources: %s CPUs differ from ActiveProcessorCount",
        processors);
  }

  /** Returns the container's JVM options as a list. */
  static List<String> options(Manifests manifests) {
    return List.of(manifests.variable("JDK_JAVA_OPTIONS").trim().split("\\s+", -1));
  }

  private static String option(String options, String pattern) {
    Matcher matcher = Pattern.compile(pattern + "(?: |$)").matcher(options);
    return matcher.find() ? matcher.group(1) : "0";
  }
}
