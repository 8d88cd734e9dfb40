package io.whence.cli.serverless;

import io.grpc.Status;
import io.whence.decode.RecordDecoder;
import io.whence.service.call.OpenSources;
import io.whence.source.kafka.BrokerUse;
import io.whence.v1.AppendEntry;
import io.whence.v1.AppendRequest;
import io.whence.v1.DescribeTopicRequest;
import io.whence.v1.ExportRange;
import io.whence.v1.ExportRecordsRequest;
import io.whence.v1.GetHistogramRequest;
import io.whence.v1.GetSchemaRequest;
import io.whence.v1.OffsetQuery;
import io.whence.v1.ReadRequest;
import io.whence.v1.ResolveOffsetRequest;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.TimestampQuery;
import io.whence.v1.WindowQuery;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Opens the Kafka cluster or log directories that a command accesses without a Whence server. Only
 * the topics named in the command's requests are opened, so that other topics are not scanned or
 * described. Only one thread may open and close the source, but any thread may call {@link #get}.
 */
final class SourceOpener implements Supplier<OpenSources>, AutoCloseable {
  private final LocalSource source;
  private final LocalThreads threads;
  private final Set<String> topics = new HashSet<>();
  private boolean allTopics;
  private @Nullable RecordDecoder decoder;
  private volatile @Nullable OpenSources openSources;

  SourceOpener(LocalSource source, LocalThreads threads) {
    this.source = source;
    this.threads = threads;
  }

  void allowAppends() {
    source.allowAppends();
  }

  void connectFor(Set<BrokerUse> uses) {
    source.connectFor(uses);
  }

  void expect(Collection<String> names) {
    if (openSources == null) {
      topics.addAll(names);
    }
  }

  void decodeWith(RecordDecoder decoder) {
    this.decoder = decoder;
  }

  void openFor(Object request) {
    List<String> requestedTopics = topicsOf(request).toList();
    if (openSources != null
        && (allTopics || (!requestedTopics.isEmpty() && topics.containsAll(requestedTopics)))) {
      return;
    }
    // If the source is already open, reopen it for all topics. Otherwise a command that requests
    // topics one at a time would reopen the source for each topic.
    allTopics = openSources != null || requestedTopics.isEmpty();
    close();
    topics.addAll(requestedTopics);
    String pattern =
        allTopics ? ".*" : topics.stream().map(Pattern::quote).collect(Collectors.joining("|"));
    try {
      OpenSources opened = source.open(Pattern.compile(pattern), allTopics, threads);
      String name = opened.catalog().all().get(0).name();
      openSources =
          decoder == null
              ? opened
              : new OpenSources(opened.catalog(), opened.groupOffsets(), Map.of(name, decoder));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.CANCELLED.withCause(e).asRuntimeException();
    }
  }

  /**
   * Returns the topics that a request names, or an empty stream if the request may need any topic
   * or consumer group.
   */
  private static Stream<String> topicsOf(Object request) {
    if (request instanceof ResolveTimestampRequest lookup) {
      return lookup.getQueriesList().stream().map(TimestampQuery::getTopic);
    } else if (request instanceof ResolveWindowRequest window) {
      return window.getQueriesList().stream().map(WindowQuery::getTopic);
    } else if (request instanceof ResolveOffsetRequest offsets) {
      return offsets.getQueriesList().stream().map(OffsetQuery::getTopic);
    } else if (request instanceof ExportRecordsRequest export) {
      return export.getRangesList().stream().map(ExportRange::getTopic);
    } else if (request instanceof AppendRequest append) {
      return append.getEntriesList().stream().map(AppendEntry::getTopic);
    } else if (request instanceof DescribeTopicRequest describe) {
      return Stream.of(describe.getTopic());
    } else if (request instanceof GetSchemaRequest schema) {
      return Stream.of(schema.getTopic());
    } else if (request instanceof GetHistogramRequest histogram) {
      return Stream.of(histogram.getTopic());
    }
    return request instanceof ReadRequest read ? Stream.of(read.getTopic()) : Stream.empty();
  }

  @Override
  public OpenSources get() {
    return Objects.requireNonNull(openSources);
  }

  @Override
  public void close() {
    openSources = null;
    source.close();
  }
}
