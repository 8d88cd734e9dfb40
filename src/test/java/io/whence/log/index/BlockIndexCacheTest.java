package io.whence.log.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.whence.log.leader.LeaderLogFixture;
import io.whence.testkit.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockIndexCacheTest {
  @TempDir Path directory;

  private LeaderLogFixture open(BlockIndexCache cache) {
    LeaderLogFixture testLog =
        LeaderLogFixture.open(directory, "segment.bytes", 1024, "index.interval.bytes", 100);
    for (int i = 0; i < 60; i++) {
      testLog.append(i, i);
    }
    testLog.memory = LeaderLogFixture.memoryOf(cache);
    return testLog.reopen();
  }

  private static List<StoredBlocks> stored(LeaderLogFixture testLog) {
    return testLog.snapshot().views().stream()
        .map(view -> view.index().blocks())
        .filter(StoredBlocks.class::isInstance)
        .map(StoredBlocks.class::cast)
        .toList();
  }

  @Test
  void randomAccess_cacheStaysWithinSizeLimitAndReturnsCorrectIndexes() {
    Random random = Seeds.random();
    long bytes = 2500;
    BlockIndexCache cache = new BlockIndexCache(bytes);
    try (LeaderLogFixture testLog = open(cache)) {
      List<StoredBlocks> allBlocks = stored(testLog);
      long allBytes = allBlocks.stream().mapToLong(blocks -> blocks.read().sizeInBytes()).sum();
      assertThat(allBytes).isGreaterThan(2 * bytes);
      for (int i = 0; i < 2000; i++) {
        StoredBlocks blocks = allBlocks.get(random.nextInt(allBlocks.size()));
        assertThat(cache.get(blocks).blockCount()).isEqualTo(blocks.blockCount());
        assertThat(cache.cachedBytes()).isBetween(1L, bytes);
        if (random.nextInt(20) == 0) {
          cache.remove(blocks);
        }
      }
      allBlocks.forEach(cache::remove);
      assertThat(cache.cachedBytes()).isZero();
    }
  }

  @Test
  void cachedIndex_isReusedUntilEvictedAsLeastRecentlyUsed() {
    BlockIndexCache cache = new BlockIndexCache(2500);
    try (LeaderLogFixture testLog = open(cache)) {
      List<StoredBlocks> allBlocks = stored(testLog);
      BlockIndex first = cache.get(allBlocks.get(0));
      for (StoredBlocks blocks : allBlocks) {
        cache.get(blocks);
        assertThat(cache.get(allBlocks.get(0))).isSameAs(first);
      }
      allBlocks.subList(1, allBlocks.size()).forEach(cache::get);
      assertThat(cache.get(allBlocks.get(0))).isNotSameAs(first);
    }
  }

  @Test
  void concurrentCacheMisses_loadIndexOnlyOnce() throws Exception {
    BlockIndexCache cache = new BlockIndexCache(1 << 20);
    int threads = 8;
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try (LeaderLogFixture testLog = open(cache)) {
      StoredBlocks blocks = stored(testLog).get(0);
      long segmentBytes = testLog.snapshot().segments().get(0).sizeBytes();
      deleteFile(testLog);
      cache.remove(blocks);
      testLog.disk.resetReadBytes();
      CyclicBarrier start = new CyclicBarrier(threads);
      List<Future<BlockIndex>> results = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        results.add(
            pool.submit(
                () -> {
                  start.await(60, TimeUnit.SECONDS);
                  return cache.get(blocks);
                }));
      }
      BlockIndex first = results.get(0).get(60, TimeUnit.SECONDS);
      for (Future<BlockIndex> result : results) {
        assertThat(result.get(60, TimeUnit.SECONDS)).isSameAs(first);
      }
      assertThat(testLog.disk.readBytes()).isEqualTo(segmentBytes);
    } finally {
      pool.shutdownNow();
    }
  }

  private static void deleteFile(LeaderLogFixture testLog) throws IOException {
    Files.delete(testLog.file(0, ".blockindex"));
  }

  @Test
  void negativeCacheSize_isRejected() {
    assertThatThrownBy(() -> new BlockIndexCache(-1)).hasMessageContaining("-1");
  }
}
