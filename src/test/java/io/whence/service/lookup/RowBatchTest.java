package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.grpc.GrpcCalls;
import io.whence.grpc.RecordedResponses;
import io.whence.log.LogSnapshot;
import io.whence.log.TestLogs;
import io.whence.resolve.LogResolver;
import io.whence.resolve.RandomLog;
import io.whence.resolve.RandomLogGenerator;
import io.whence.testkit.Seeds;
import io.whence.v1.IsolationLevel;
import io.whence.v1.LatestPosition;
import io.whence.v1.Outcome;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares batched lookups with single-partition queries, which do not use {@link RowBatch}. */
class RowBatchTest extends TimestampLookupFixture {
  private static final int LOGS = 40;
  private static final int PARTITIONS = 150;

  private final List<TestLogs.Loaded> loaded = new ArrayList<>();
  private final List<Long> times = new ArrayList<>(List.of(0L, Long.MAX_VALUE));

  @AfterEach
  void closeLogs() {
    loaded.forEach(TestLogs.Loaded::close);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void randomLogs_batchedLookupsMatchIndividualLookups(boolean confirmed) throws IOException {
    long seed = Seeds.seed();
    Random random = new Random(seed);
    List<LogSnapshot> snapshots = generate(seed);
    logs.put("random", PARTITIONS, partition -> snapshots.get(partition % LOGS));
    if (confirmed) {
      logs.follow(partitions -> Map.of());
    }
    long found = 0;
    for (int round = 0; round < 200; round++) {
      TimestampQuery all = query("random").toBuilder().setPosition(position(random)).build();
      IsolationLevel isolation = IsolationLevel.forNumber(1 + random.nextInt(2));
      List<TimestampAnswer> batched = resolve(List.of(all), isolation);
      List<TimestampQuery> singles =
          IntStream.range(0, PARTITIONS)
              .mapToObj(p -> all.toBuilder().addPartitions(p).build())
              .toList();

      assertThat(batched).as("seed %d: %s", seed, all).isEqualTo(resolve(singles, isolation));
      found += batched.stream().filter(row -> row.getOutcome() == Outcome.OUTCOME_FOUND).count();
    }
    assertThat(found).isGreaterThan(50L * PARTITIONS);
  }

  private List<LogSnapshot> generate(long seed) throws IOException {
    for (int i = 0; i < LOGS; i++) {
      RandomLog log = new RandomLogGenerator(seed + i).generate();
      Path path = Files.createDirectory(directory.resolve("random-" + i));
      log.write(path);
      loaded.add(
          TestLogs.load(
              path, log.indexIntervalBytes(), log.effectiveStartOffset(), log.highWatermark()));
      for (long ms : log.distinctTimestamps()) {
        times.add(ms);
      }
    }
    return loaded.stream().map(TestLogs.Loaded::log).toList();
  }

  private Position position(Random random) {
    TimePoint time =
        TimePoint.newBuilder().setEpochMs(times.get(random.nextInt(times.size()))).build();
    return switch (random.nextInt(5)) {
      case 0 -> Position.newBuilder().setLatest(LatestPosition.getDefaultInstance()).build();
      case 1, 2 -> Position.newBuilder().setAtOrBefore(time).build();
      default -> Position.newBuilder().setAtOrAfter(time).build();
    };
  }

  private List<TimestampAnswer> resolve(List<TimestampQuery> queries, IsolationLevel isolation)
      throws IOException {
    ResolveTimestampRequest request =
        ResolveTimestampRequest.newBuilder()
            .addAllQueries(queries)
            .setIsolationLevel(isolation)
            .setAllowUnusualTime(true)
            .build();
    RecordedResponses call = new RecordedResponses();
    GrpcCalls.sliced(
        many, call, scope -> new TimestampLookup(new LogResolver(), request, scope, workspaces));
    loop.runAll();

    return ResolveTimestampResponse.parseFrom(call.messages.get(0)).getResultsList().stream()
        .flatMap(result -> result.getAnswersList().stream())
        .toList();
  }
}
