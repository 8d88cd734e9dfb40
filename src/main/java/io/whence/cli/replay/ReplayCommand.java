package io.whence.cli.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.whence.cli.export.Selection;
import io.whence.cli.options.ChangesCluster;
import io.whence.cli.options.Client;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.TimeOptions;
import io.whence.cli.options.Window;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.DisplayText;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.Failure;
import io.whence.cli.output.HelpLayout;
import io.whence.cli.output.OptionHelp;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.Plurals;
import io.whence.cli.output.ShellText;
import io.whence.cli.serverless.ClientFile;
import io.whence.v1.IsolationLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * Copies the selected records of a topic, or the records of an exported file, to a topic. Not
 * thread-safe.
 */
@Command(
    name = "replay",
    description = "Copy the records of a time window or an exported file to a topic.",
    mixinStandardHelpOptions = true,
    footerHeading = HelpLayout.EXAMPLE,
    footer = {
      "  whence replay orders-dlq --from '2h ago' --to-topic orders --partition-by key --dry-run",
      TimeOptions.HELP
    })
@OptionHelp(
    option = "--isolation-level",
    description =
        "read_committed or read_uncommitted. Default: read_committed, unlike in other commands.")
public final class ReplayCommand implements Callable<Integer>, ChangesCluster {
  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private Selection selection = new Selection();
  @Mixin private DestinationOptions target = new DestinationOptions();
  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = {"--apply", "--execute"},
      description =
          "Write the records. By default, replay only counts them and checks the destination.")
  private boolean apply;

  @Option(
      names = "--dry-run",
      description = "Only count and check the records. This is the default.")
  private boolean dryRun;

  @Option(
      names = "--from-file",
      paramLabel = "FILE",
      description =
          "Replay a JSON Lines export. Decoded keys and values are encoded with their schemas. Use"
              + " - for standard input.")
  private @Nullable String file;

  @Option(
      names = "--trust-numbers",
      description =
          "With --from-file, accept integers above 2^53 that jq 1.6 or JavaScript may have rounded.")
  private boolean trustNumbers;

  @Option(names = "--rate", paramLabel = "N", description = "Write at most N records per second.")
  private @Nullable Double rate;

  @Option(
      names = "--resume",
      paramLabel = "FILE",
      description = "Save progress in this file, and continue from it if it exists.")
  private @Nullable Path resume;

  @Override
  public Integer call() throws InterruptedException {
    if (rate != null && !(rate > 0)) {
      throw new BadInputException("--rate", "--rate " + rate + ": must be above 0");
    }
    if (apply && dryRun) {
      throw new BadInputException(
          "--dry-run", "--dry-run cannot be combined with --apply; remove one");
    }
    rejectUnusedOptions();
    Window window = selection.validate();
    try (Client client = file == null ? selection.connect(server) : server.connect();
        Destination destination =
            target.open(
                server,
                client,
                file == null ? selection.query.namedTopics() : List.of(),
                output());
        ReplayInput input = openInput(client, window)) {
      ReplayState.Identity identity =
          ReplayState.Identity.of(
              hash(input), destination.topic, describeClusters(client, destination));
      ReplayState state =
          resume != null && Files.exists(resume)
              ? load(resume, identity, destination)
              : plan(input, identity, destination);
      long total = apply ? copy(input, state, destination) : preview(input, state, destination);
      return total == 0 ? ExitCode.NOTHING_FOUND : ExitCode.SUCCESS;
    } catch (IOException e) {
      if (e.getCause() instanceof CallFailedException failed) {
        throw failed;
      }
      output().warn("the replay failed: " + e.getMessage());
      return ExitCode.SOME_FAILED;
    }
  }

  private ReplayInput openInput(Client client, Window window) throws IOException {
    if (file == null) {
      return new TopicInput(client, server.source(), selection, window, isolation(), output());
    }
    SchemaFetcher schemas = new SchemaFetcher(server, selection.filters.decoding, target.topic);
    return new MergedFileInput(
        new FileInput(file, client, server.source(), schemas, trustNumbers, output()), output());
  }

  private ReplayState plan(
      ReplayInput input, ReplayState.Identity identity, Destination destination)
      throws IOException, InterruptedException {
    destination.sampleKeys();
    ReplayState state = input.plan(identity, destination);
    KeyPlacement placement = destination.placement();
    state.usePartitioner(placement.rule());
    boolean checksKeys =
        destination.partitionsByKey()
            && (!placement.isCertain() || destination.sample().hasKeyPrefixes());
    // Check the keys' partitions and schema IDs before the first write. A file is already checked.
    if (apply && file == null && checksKeys) {
      input.read(
          state.withRanges(state.remaining()),
          (copy, range, offset) -> destination.partition(copy));
    }
    return state;
  }

  private ReplayState load(
      Path resumeFile, ReplayState.Identity identity, Destination destination) {
    ReplayState state = ReplayState.load(resumeFile, identity);
    if (destination.partitionsByKey()) {
      destination.resumeWith(state.partitioner());
    }
    if (state.isBounded()) {
      // A bounded replay skips some offsets, so it can miss records with out-of-order timestamps.
      output().warn("bounded result: this replay does not search all offsets for late records");
    }
    return state;
  }

  private void rejectUnusedOptions() {
    if (file != null) {
      parseResult().matchedArgs().forEach(this::requireValidWithFile);
    } else if (trustNumbers) {
      output().warn("--trust-numbers has no effect without --from-file");
    }
    if (!selection.filters.hasKeyOrValueFilter()) {
      Stream.of("--decode", "--tag-unions", "--schema")
          .filter(parseResult()::hasMatchedOption)
          .filter(
              name -> !name.equals("--schema") || !parseResult().hasMatchedOption("--event-time"))
          .forEach(
              name ->
                  output()
                      .warn(
                          name
                              + " has no effect without --key, --contains or --where, because replay copies bytes"));
    }
    if (parseResult().hasMatchedOption("--key-format") && !selection.filters.hasKey()) {
      output().warn("--key-format has no effect without --key, because replay copies bytes");
    }
  }

  private void requireValidWithFile(ArgSpec argument) {
    String name = name(argument);
    if (name.equals("--decode")) {
      throw new BadInputException(
          name, "--from-file does not need --decode; it encodes each record that has a schema ID");
    } else if (selectsRecords(argument)) {
      throw new BadInputException(
          name,
          name + " cannot be combined with --from-file; select the records when you export them");
    } else if (name.matches("--(to-(source|bootstrap-server|command-config)|dir)")) {
      throw new BadInputException(
          name,
          name
              + " cannot be combined with --from-file; name the destination with --server and --source, or with --bootstrap-server");
    }
  }

  /**
   * Returns the isolation level. The default is read_committed, because a copy of an aborted record
   * would be visible to all consumers of the destination topic.
   */
  private IsolationLevel isolation() {
    if (parseResult().hasMatchedOption("--isolation-level")
        || parseResult().hasMatchedOption("--read-committed")) {
      return selection.query.isolationLevel();
    }
    OptionSpec clientFile = parseResult().matchedOption("--command-config");
    if (clientFile != null
        && clientFile.<ClientFile>getValue().settings().containsKey("isolation.level")
        && !clientFile.<ClientFile>getValue().readsCommitted()) {
      output()
          .warn(
              "ignoring isolation.level in --command-config; to copy aborted records too, add"
                  + " --isolation-level read_uncommitted");
    }
    return IsolationLevel.ISOLATION_LEVEL_READ_COMMITTED;
  }

  /**
   * Returns a hash of the input and of the options that select, partition or change the records. A
   * replay can resume only if this hash is unchanged.
   */
  private String hash(ReplayInput input) throws IOException {
    String options =
        parseResult().matchedArgs().stream()
            .filter(
                argument ->
                    selectsRecords(argument)
                        || name(argument).matches("--(partition-by|drop-header)"))
            .map(argument -> name(argument) + argument.originalStringValues())
            .sorted()
            .collect(Collectors.joining("\n"));
    return Hashing.sha256().hashString(options + input.fingerprint(), UTF_8).toString();
  }

  /** Describes the clusters that the replay reads from and writes to, for the resume file. */
  private String describeClusters(Client client, Destination destination) {
    Object address = parseResult().matchedOptionValue("--bootstrap-server", client.server());
    Object origin = parseResult().matchedOptionValue("--dir", address);
    return "from " + (origin + " " + server.source()).strip() + " to " + destination.cluster;
  }

  private long preview(ReplayInput input, ReplayState state, Destination destination)
      throws IOException, InterruptedException {
    AtomicLong count = new AtomicLong();
    input.read(
        state,
        (copy, range, offset) -> {
          destination.check(copy);
          count.incrementAndGet();
        });
    printSummary("would copy", count.get(), state.copied(), destination);
    output().line("Nothing was written." + (count.get() > 0 ? " Add --apply to copy them." : ""));
    return state.copied() + count.get();
  }

  private long copy(ReplayInput input, ReplayState state, Destination destination)
      throws IOException, InterruptedException {
    long copiedEarlier = state.copied();
    if (resume != null) {
      // Save the end offsets before the first write. If the destination is also the input topic,
      // the writes advance its log end offset, and a resumed replay must not read the copies.
      state.saveTo(resume);
    }
    try (ReplayWriter writer = ReplayWriter.start(destination, state, rate)) {
      input.read(state, writer);
      writer.finish();
    } catch (IOException | RuntimeException e) {
      reportInterruption(state, e);
      throw e;
    }
    if (resume != null) {
      state.saveTo(resume);
    }
    destination.requireSameTopic();
    printSummary("copied", state.copied() - copiedEarlier, copiedEarlier, destination);
    return state.copied();
  }

  private void reportInterruption(ReplayState state, Exception failure) {
    String stoppedMessage =
        "the replay stopped with " + Plurals.count(state.copied(), "record") + " acknowledged";
    if (state.copied() == 0 && resume == null) {
      output().warn(stoppedMessage);
      return;
    }
    if (failure instanceof CallFailedException readFailure
        && List.of("STALE_TOPIC", "OFFSET_OUT_OF_RANGE")
            .contains(Failure.of(readFailure).reason())) {
      output()
          .warn(
              stoppedMessage
                  + "; the remaining records were deleted, so only a new replay can continue");
      return;
    }
    try {
      Path resumeFilePath =
          resume != null ? resume : Files.createTempFile("whence-replay", ".json");
      state.saveTo(resumeFilePath);
      output()
          .warn(
              stoppedMessage
                  + "; to continue, repeat the command with --resume "
                  + ShellText.quote(resumeFilePath.toString()));
    } catch (IOException e) {
      output().warn(stoppedMessage + ", and its latest progress is not saved");
    }
  }

  private void printSummary(String verb, long count, long copiedEarlier, Destination destination) {
    output()
        .line(
            DisplayText.printable(
                "%s %s to %s (%s, %s)%s"
                    .formatted(
                        verb,
                        Plurals.count(count, "record"),
                        destination.topic.getTopic(),
                        Plurals.count(destination.topic.getPartitionCount(), "partition"),
                        destination.cluster,
                        copiedEarlier == 0
                            ? ""
                            : ", after " + copiedEarlier + " in earlier runs")));
    if (count > 0) {
      destination.reportUnusedGlobs();
      if (destination.partitionsByKey()) {
        destination.placement().summary().map(DisplayText::printable).ifPresent(output()::line);
      }
    }
  }

  private boolean selectsRecords(ArgSpec argument) {
    return !name(argument).equals("--schema-registry")
        && Objects.requireNonNull(output().commandSpec().mixins().get("selection"))
            .args()
            .contains(argument);
  }

  private static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() : "TOPIC";
  }

  private ParseResult parseResult() {
    return output().commandSpec().commandLine().getParseResult();
  }

  private OutputOptions output() {
    return OutputOptions.defaults(Objects.requireNonNull(spec));
  }
}
