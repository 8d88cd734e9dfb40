package io.whence.cli.options;

import io.whence.cli.output.BadInputException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The topic argument of commands that operate on a whole topic rather than on partitions. Populated
 * by picocli.
 */
public final class TopicNameOption {
  @Parameters(arity = "0..1", paramLabel = "TOPIC", description = "Same as --topic.")
  private @Nullable String argument;

  @Option(
      names = {"--topic", "-t"},
      paramLabel = "TOPIC",
      description = "Topic name.")
  private @Nullable String option;

  public String topic() {
    if ((argument == null) == (option == null)) {
      throw new BadInputException(
          "--topic", "specify exactly one topic, as an argument or with --topic");
    }
    return Objects.requireNonNull(argument == null ? option : argument);
  }
}
