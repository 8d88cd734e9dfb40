package io.whence.service.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.whence.model.LogBounds;
import io.whence.model.OffsetRange;
import io.whence.model.Origin;
import io.whence.model.Outcome;
import io.whence.model.RecordStamp;
import io.whence.model.TimeWindow;
import io.whence.model.TimestampType;
import io.whence.model.WindowResolution;
import io.whence.remote.Bounded;
import io.whence.source.PartitionLogs;
import io.whence.testkit.Seeds;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.WindowQueryResult;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.Test;

class WindowEncoderTest {
  private final Random random = Seeds.random();
  private boolean usesLargestNumbers;

  @Test
  void randomResults_encodeToTheSameBytesAsGeneratedProtobufCode() {
    for (int round = 0; round < 200; round++) {
      usesLargestNumbers = round % 10 == 0; // These answers need a two-byte length.
      WindowEncoder encoder = new WindowEncoder("prod", round, 0);
      var expected = ResolveWindowResponse.newBuilder().setSource("prod").setServerTimeMs(round);
      for (int query = 0; query < 3; query++) {
        expected.addResults(result(encoder, query));
      }
      assertThat(ByteString.copyFrom(encoder.response().buffer()))
          .isEqualTo(expected.build().toByteString());
    }
  }

  private WindowQueryResult result(WindowEncoder encoder, int query) {
    int count = random.nextInt(100);
    var result =
        WindowQueryResult.newBuilder()
            .setQueryIndex(query)
            .setTopic("t")
            .setFromMs(-1)
            .setToMs(query)
            .setPartitionCount(count);
    encoder.beginResult(query, "t", new TimeWindow(-1, query), OptionalInt.of(count));
    for (int partition = 0; partition < count; partition++) {
      WindowResolution window = window();
      long stalenessMs = number();
      long compactionMs = random.nextBoolean() ? PartitionLogs.NO_AGE : number();
      Bounded<WindowResolution> found =
          new Bounded<>(
              window,
              random.nextBoolean()
                  ? null
                  : new Bounded.ScanRemainder(
                      new OffsetRange(1, 5),
                      true,
                      number(),
                      number(),
                      random.nextBoolean(),
                      ByteBuffer.allocate(random.nextInt(300))));
      long untimedCount = number();
      var lookup = new WindowLookup.Result(found, untimedCount, false);
      encoder.writeAnswer(partition, lookup, stalenessMs, compactionMs);
      var expected =
          WindowProtos.answer(partition, found, stalenessMs).toBuilder()
              .setUntimedCount(untimedCount);
      if (compactionMs >= 0) {
        expected.setCompactionCheckAgeMs(compactionMs);
      }
      result.addAnswers(expected);
    }
    encoder.endResult();
    return result.build();
  }

  private WindowResolution window() {
    boolean found = usesLargestNumbers || random.nextBoolean();
    long start = number();
    return new WindowResolution(
        randomElement(Outcome.values()),
        found ? new OffsetRange(start, start + number()) : null,
        number(),
        number(),
        found ? record() : null,
        found ? record() : null,
        new LogBounds(start, start + number()),
        random.nextBoolean(),
        randomElement(Origin.values()));
  }

  private RecordStamp record() {
    return new RecordStamp(
        number(), number() - 1, randomElement(TimestampType.values()), random.nextInt(300) - 1);
  }

  /** Returns a non-negative number of any varint length. */
  private long number() {
    return random.nextLong() >>> 2 >>> (usesLargestNumbers ? 0 : random.nextInt(Long.SIZE));
  }

  private <T> T randomElement(T[] values) {
    return values[random.nextInt(values.length)];
  }
}
