package io.whence.bench.scale;

import io.whence.bench.ProcessStats;
import io.whence.bench.WhenceServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Locale;

/**
 * Samples the metrics of successive server processes, and keeps the peaks. Thread safety:
 * single-writer.
 */
final class ServerMetrics {
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private String scrape = "";
  private long peakResidentBytes;
  private long peakIndexBytes;
  private long budgetBytes;

  void sample(WhenceServer server) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + server.httpPort() + "/q/metrics");
    HttpRequest request = HttpRequest.newBuilder(uri).timeout(Duration.ofMinutes(1)).build();
    scrape = http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    peakIndexBytes = Math.max(peakIndexBytes, sum("whence_preload_bytes"));
    budgetBytes = Math.max(budgetBytes, sum("whence_preload_budget_bytes"));
    peakResidentBytes = Math.max(peakResidentBytes, ProcessStats.peakResidentBytes(server.pid()));
  }

  /** Returns the records that the last sampled process has fetched. */
  long fetchedRecords() {
    return sum("whence_kafka_records_total");
  }

  String progress() {
    return String.format(
        Locale.ROOT,
        "%,d records fetched; index peak %.0f of %.0f MB; resident peak %.0f MB",
        fetchedRecords(),
        peakIndexBytes / 1e6,
        budgetBytes / 1e6,
        peakResidentBytes / 1e6);
  }

  void report(Figures figures) {
    figures.putMegabytes("Peak resident memory", peakResidentBytes);
    figures.putMegabytes("Peak index memory", peakIndexBytes);
    figures.putMegabytes("Index budget", budgetBytes);
  }

  void requireWithinBudget() {
    if (peakIndexBytes == 0) {
      throw new IllegalStateException("the server reported no index memory");
    }
    if (peakIndexBytes > budgetBytes) {
      throw new IllegalStateException(
          "the index used %d bytes, but its budget is %d".formatted(peakIndexBytes, budgetBytes));
    }
  }

  private long sum(String name) {
    return (long)
        scrape
            .lines()
            .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
            .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
            .sum();
  }
}
