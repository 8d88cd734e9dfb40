package io.whence.bench.lag;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Prometheus scrape, keyed by metric name and group label. Thread safety: immutable.
 *
 * @param timeMs the time of the response, in epoch milliseconds
 */
record Scrape(Map<String, Double> values, long timeMs) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Pattern SAMPLE = Pattern.compile("(\\w+)(\\{.*})? (\\S+)");
  private static final Pattern GROUP = Pattern.compile("[{,]group=\"([^\"]*)\"");

  /** Returns an empty scrape if the process is not listening yet. */
  static Scrape of(URI uri) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(uri)
            .header("Accept", "text/plain")
            .timeout(Duration.ofMinutes(1))
            .build();
    Map<String, Double> values = new HashMap<>();
    try {
      HTTP.send(request, HttpResponse.BodyHandlers.ofLines())
          .body()
          .filter(line -> line.startsWith("whence_group_lag") || line.startsWith("kafka_"))
          .map(SAMPLE::matcher)
          .filter(Matcher::matches)
          .forEach(sample -> values.put(key(sample), Double.valueOf(sample.group(3))));
    } catch (ConnectException e) {
      values.clear();
    }
    return new Scrape(values, System.currentTimeMillis());
  }

  private static String key(Matcher sample) {
    Matcher group = GROUP.matcher(sample.group());
    return group.find() ? sample.group(1) + " " + group.group(1) : sample.group(1);
  }

  double value(String metric) {
    return values.getOrDefault(metric, 0.0);
  }

  OptionalDouble value(String metric, String group) {
    Double value = values.get(metric + " " + group);
    return value == null ? OptionalDouble.empty() : OptionalDouble.of(value);
  }
}
