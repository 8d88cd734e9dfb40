package io.whence.cli.replay;

import com.google.common.hash.Hashing;
import com.google.common.hash.HashingInputStream;
import io.whence.cli.export.ExportProgress;
import io.whence.cli.export.TopicSummaries;
import io.whence.cli.options.Client;
import io.whence.cli.output.BadInputException;
import io.whence.cli.output.CallFailedException;
import io.whence.cli.output.Failure;
import io.whence.cli.output.OutputOptions;
import io.whence.v1.ExportRange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the input of {@code whence replay} from a file written by {@code whence export}. The
 * records are numbered from 0, like the offsets of one partition.
 *
 * <p>The input is read twice: once to validate the records and once to send them. It is therefore
 * first copied to a temporary file, which allows the input to be a pipe and ensures that both
 * passes see the same records. Not thread-safe.
 */
final class FileInput implements ReplayInput {
  private final String name;
  private final FileChannel snapshot;
  private final String hash;
  private final Client client;
  private final String source;
  private final SchemaFetcher schemas;
  private final ReplayEncoder encoder;
  private final OutputOptions output;

  /**
   * Copies the named file to a temporary file. The name "-" selects standard input.
   *
   * @param client a connection to the destination
   * @param source the name of the Whence source (a Kafka cluster, for example) that contains the
   *     destination topic
   * @param schemas is closed with this input
   * @param trustNumbers whether to accept integers that an editing tool may have rounded
   */
  FileInput(
      String name,
      Client client,
      String source,
      SchemaFetcher schemas,
      boolean trustNumbers,
      OutputOptions output)
      throws IOException {
    this.schemas = schemas;
    this.encoder = new ReplayEncoder(schemas::fetch, trustNumbers);
    this.name = name.equals("-") ? "standard input" : name;
    this.client = client;
    this.source = source;
    this.output = output;
    try (HashingInputStream input = new HashingInputStream(Hashing.sha256(), open(name))) {
      snapshot =
          FileChannel.open(
              Files.createTempFile("whence-replay", ""),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      input.transferTo(Channels.newOutputStream(snapshot));
      hash = input.hash().toString();
    } catch (IOException e) {
      throw new IOException(
          "cannot copy %s to a temporary file (%s); set TMPDIR to a directory with enough space"
              .formatted(this.name, e.getMessage()),
          e);
    }
  }

  private static InputStream open(String name) throws IOException {
    if (name.equals("-")) {
      return System.in;
    }
    Path file = Path.of(name);
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new BadInputException(
          "--from-file", "--from-file " + name + " does not exist or is not a readable file");
    }
    return Files.newInputStream(file);
  }

  @Override
  public String fingerprint() {
    return hash;
  }

  @Override
  public ReplayState plan(ReplayState.Identity identity, Destination destination)
      throws IOException {
    ReplayFile file = parse();
    Set<String> topics = new HashSet<>();
    Set<Map.Entry<String, Integer>> partitions = new HashSet<>();
    ValueFormCheck forms = new ValueFormCheck(destination::sample);
    long count = 0;
    for (Optional<ReplayRecord> record = file.next();
        record.isPresent();
        record = file.next(), count++) {
      if (topics.add(file.topic())
          && !file.topic().isEmpty()
          && destination.requiresEqualPartitionCounts()) {
        comparePartitionCount(file.topic(), destination);
      }
      partitions.add(Map.entry(file.topic(), record.get().partition()));
      forms.add(record.get(), file.topic(), encoder.lastValueForm());
      destination.check(record.get());
    }
    if (count == 0) {
      output.warn(name + " has no records");
    }
    forms.report(output);
    ExportRange allRecords = ExportRange.newBuilder().setEndOffset(count).build();
    ReplayState state =
        new ReplayState(identity, 0, Long.MAX_VALUE, count == 0 ? List.of() : List.of(allRecords));
    if (destination.mixesPartitions(topics.size(), partitions.size())) {
      state.markMerged();
    }
    return state;
  }

  /**
   * Checks that the destination has as many partitions as the exported topic. The file does not
   * store that count, so this looks up the exported topic, which often still exists.
   */
  private void comparePartitionCount(String topic, Destination destination) {
    try {
      destination.requireSamePartitionCount(TopicSummaries.of(client, source, topic));
    } catch (CallFailedException e) {
      throw new BadInputException(
          "--partition-by",
          "cannot compare the partition count of %s (%s); add --partition-by key, or --partition-by number to keep the original partition numbers"
              .formatted(topic, Failure.of(e).message()));
    }
  }

  @Override
  public void read(ReplayState state, Sink sink) throws IOException {
    ExportProgress progress = new ExportProgress(output);
    try {
      for (ExportRange range : state.remaining()) {
        ReplayFile file = parse();
        long index = 0;
        for (Optional<ReplayRecord> record = file.next();
            record.isPresent();
            record = file.next(), index++) {
          if (index >= range.getStartOffset()) {
            sink.add(record.get(), range, index);
            progress.show(index, Math.min(1, (double) index / (double) range.getEndOffset()));
          }
        }
      }
    } finally {
      progress.erase();
    }
  }

  private ReplayFile parse() throws IOException {
    return new ReplayFile(name, Channels.newInputStream(snapshot.position(0)), encoder);
  }

  @Override
  public void close() throws IOException {
    try (schemas) {
      snapshot.close();
    }
  }
}
