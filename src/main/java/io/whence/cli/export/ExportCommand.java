package io.whence.cli.export;

import com.google.protobuf.ByteString;
import io.whence.cli.options.Client;
import io.whence.cli.options.QueryOptions;
import io.whence.cli.options.ServerOptions;
import io.whence.cli.options.TimeOptions;
import io.whence.cli.options.TimeText;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.ExitCode;
import io.whence.cli.output.OutputOptions;
import io.whence.cli.output.PartitionSet;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.IsolationLevel;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.TopicPartitions;
import io.whence.v1.WindowQuery;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Resolves a time window and prints its records. Thread safety: single-writer. */
@Command(
    name = "export",
    description = "Print the records of a time window as JSON Lines or raw values.",
    mixinStandardHelpOptions = true,
    footerHeading = "%n",
    footer = TimeOptions.HELP)
public final class ExportCommand implements Callable<Integer> {
  /** What shells report for a program that SIGPIPE ended. */
  private static final int CLOSED_PIPE = 141;

  @Mixin private ServerOptions server = new ServerOptions();
  @Mixin private QueryOptions query = new QueryOptions();
  @Mixin private TimeOptions times = new TimeOptions();
  @Spec private @Nullable CommandSpec spec;

  @Option(
      names = "--from",
      required = true,
      paramLabel = "TIME",
      description = "Start of the window, inclusive.")
  private String from = "";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "TIME",
      description = "End of the window, exclusive.")
  private String to = "";

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "jsonl (default), or raw for each value followed by a newline.")
  private RecordPrinter.Format format = RecordPrinter.Format.jsonl;

  @Option(names = "--key", paramLabel = "TEXT", description = "Only records with exactly this key.")
  private @Nullable String key;

  @Option(
      names = "--contains",
      paramLabel = "TEXT",
      description = "Only records whose value contains this text.")
  private @Nullable String contains;

  @Option(names = "--limit", paramLabel = "N", description = "Print at most N records.")
  private long limit = Long.MAX_VALUE;

  @Option(
      names = "--merge",
      description = "Order all records by timestamp. Large windows are sorted in TMPDIR.")
  private boolean merge;

  @Option(
      names = "--allow-bounded",
      description = "Without an index, do not search the rest of the log for late records.")
  private boolean allowBounded;

  private final OutputStream out;

  public ExportCommand() {
    this(new StandardOutput());
  }

  ExportCommand(OutputStream out) {
    this.out = out;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (limit < 1) {
      throw new BadInputException("--limit", "--limit " + limit + ": must be at least 1");
    }
    TimeText start = TimeText.parse("--from", from, times);
    TimeText end = TimeText.parse("--to", to, times);
    Stream.of(start.note(), end.note()).filter(note -> !note.isEmpty()).forEach(this::note);
    try (Client client = server.connect()) {
      ExportPlan plan =
          new ExportPlanner(client, windowRequest(client, start, end)).plan(allowBounded);
      reportGaps(plan);
      long records = export(client, plan, filters(plan));
      boolean heldBack = (merge || records < limit) && reportHeldBack(client, plan);
      if (heldBack || plan.tally.hasFailures()) {
        return ExitCode.SOME_FAILED;
      }
      if (records == 0) {
        note("no records match");
      }
      return records == 0 ? ExitCode.NOTHING_FOUND : ExitCode.ANSWERED;
    } catch (StandardOutput.ClosedPipeException e) {
      return CLOSED_PIPE;
    } catch (IOException e) {
      note("the export is incomplete: " + e.getMessage());
      return ExitCode.SOME_FAILED;
    }
  }

  private ResolveWindowRequest windowRequest(Client client, TimeText start, TimeText end) {
    ResolveWindowRequest.Builder request =
        ResolveWindowRequest.newBuilder()
            .setSource(server.source())
            .setIsolationLevel(query.isolationLevel())
            .setAllowUnusualTime(times.allowUnusualTime());
    for (TopicPartitions scope : query.scopes(client, server.source())) {
      request.addQueries(
          WindowQuery.newBuilder()
              .setTopic(scope.getTopic())
              .addAllPartitions(scope.getPartitionsList())
              .setFrom(start.point())
              .setTo(end.point()));
    }
    return request.build();
  }

  private ExportRecordsRequest filters(ExportPlan plan) {
    ExportRecordsRequest.Builder request =
        ExportRecordsRequest.newBuilder()
            .setSource(server.source())
            .setIsolationLevel(query.isolationLevel())
            .setFromMs(plan.fromMs)
            .setToMs(plan.toMs);
    Optional.ofNullable(key).map(ByteString::copyFromUtf8).ifPresent(request::setKey);
    Optional.ofNullable(contains).map(ByteString::copyFromUtf8).ifPresent(request::setContains);
    return request.build();
  }

  private void reportGaps(ExportPlan plan) {
    if (plan.tally.hasFailures()) {
      note("the export is incomplete, because these partitions failed:");
      plan.tally.printFailuresToStderr(output());
    }
    if (!plan.trimmed.isEmpty()) {
      note("retention may have deleted records of this window in " + plan.trimmed);
    }
    if (!plan.wholeLogs.isEmpty()) {
      note("reading all of " + plan.wholeLogs + ", because locating the window needs a scan");
    }
    if (plan.skippedOffsets > 0) {
      note(plan.skippedOffsets + " offsets are not searched for late records");
    }
  }

  /** Returns whether any matching record is at or above the last stable offset. */
  private boolean reportHeldBack(Client client, ExportPlan plan)
      throws IOException, InterruptedException {
    PartitionSet held = new PartitionSet();
    RecordSink sink = (range, record) -> held.add(range.getTopic(), range.getPartition());
    new ExportReader(client, sink, () -> {}, new ExportProgress(output()), Long.MAX_VALUE)
        .read(
            filters(plan).toBuilder()
                .setIsolationLevel(IsolationLevel.ISOLATION_LEVEL_READ_UNCOMMITTED)
                .build(),
            plan.unstable);
    if (!held.isEmpty()) {
      note(
          "the export is incomplete: an open transaction holds back records in "
              + held
              + "; retry after it ends, or omit --read-committed");
    }
    return !held.isEmpty();
  }

  private long export(Client client, ExportPlan plan, ExportRecordsRequest filters)
      throws IOException, InterruptedException {
    RecordPrinter printer = new RecordPrinter(out, format);
    ExportProgress progress = new ExportProgress(output());
    RecordSink direct =
        (range, record) -> {
          progress.beforeOutput();
          printer.accept(range, record);
        };
    long sortBytes = Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 4);
    try (TimestampSorter sorter = new TimestampSorter(sortBytes, limit)) {
      ExportReader reader =
          new ExportReader(
              client, merge ? sorter : direct, printer, progress, merge ? Long.MAX_VALUE : limit);
      try {
        search(reader, filters, plan.earlier, "earlier");
        reader.read(filters, plan.ranges);
        search(reader, filters, plan.later, "later");
      } catch (CallFailedException e) {
        // With --merge, nothing is printed until every record has been read.
        if (!merge && reader.records() > 0) {
          note("the export is incomplete");
        }
        throw e;
      }
      sorter.drainTo(printer);
      printer.flush();
      return reader.records();
    }
  }

  private void search(
      ExportReader reader, ExportRecordsRequest filters, List<ExportRange> ranges, String side)
      throws IOException, InterruptedException {
    if (!ranges.isEmpty() && !reader.reachedLimit()) {
      long offsets =
          ranges.stream().mapToLong(range -> range.getEndOffset() - range.getStartOffset()).sum();
      note(
          "searching "
              + offsets
              + " "
              + side
              + " offsets for late records; --allow-bounded skips this");
      reader.read(filters, ranges);
    }
  }

  private void note(String text) {
    output().warn(text);
  }

  private OutputOptions output() {
    return OutputOptions.defaults(Objects.requireNonNull(spec));
  }
}
