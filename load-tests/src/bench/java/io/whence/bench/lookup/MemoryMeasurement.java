package io.whence.bench.lookup;

import io.whence.bench.Machine;
import io.whence.bench.data.Shape;
import io.whence.bench.report.Goal;
import io.whence.bench.report.Section;
import io.whence.bench.report.Table;
import io.whence.model.TimestampType;
import io.whence.timeline.SegmentTimeline;
import io.whence.timeline.SegmentTimelineBuilder;
import io.whence.timeline.TimelineHit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongUnaryOperator;

/**
 * Measures the memory per record of a segment's timeline, its in-memory timestamp index. Thread
 * safety: immutable.
 */
record MemoryMeasurement() implements Measurement {
  private static final int BATCH_RECORDS = 1000;
  private static final int KAFKA_ENTRY_BYTES = 12;
  private static final int CHECKS = 1000;
  private static final int OUTLIER_INTERVAL = 100_000;
  private static final long DAY_MS = 86_400_000;
  private static final int MAX_LATENESS_MS = 7_200_000;
  private static final Map<Shape, Double> MAX_BYTES_PER_RECORD = new EnumMap<>(Shape.class);

  static {
    MAX_BYTES_PER_RECORD.put(Shape.EVERY_MS, 1.1);
    MAX_BYTES_PER_RECORD.put(Shape.ABOUT_EVERY_MS, 1.1);
    MAX_BYTES_PER_RECORD.put(Shape.EVERY_1_TO_20_MS, 1.6);
    MAX_BYTES_PER_RECORD.put(Shape.TEN_PER_MS, 0.3);
    MAX_BYTES_PER_RECORD.put(Shape.EVERY_10_MS, 1.1);
    MAX_BYTES_PER_RECORD.put(Shape.JITTERED, 2.0);
    MAX_BYTES_PER_RECORD.put(Shape.JITTERED_1_S, 2.0);
    MAX_BYTES_PER_RECORD.put(Shape.DISORDERED, 2.1);
  }

  @Override
  public String name() {
    return "memory";
  }

  @Override
  public Section measure(Settings settings) {
    List<List<Object>> rows = new ArrayList<>();
    List<Goal> goals = new ArrayList<>();
    int records = settings.memoryRecords();
    for (Shape shape : Shape.values()) {
      Machine.progress(name() + ": " + shape.title());
      SegmentTimeline active = timeline(shape::timestampMs, records);
      SegmentTimeline sealed = active.packed();
      check(shape, records, sealed);

      rows.add(row(shape.title(), records, active, sealed));

      goals.add(
          Goal.atMost(
              MAX_BYTES_PER_RECORD.get(shape),
              shape.title(),
              "bytes per record",
              (double) sealed.sizeInBytes() / records));
    }
    rows.add(withOutliers("a day late", records, ms -> ms - DAY_MS));
    rows.add(withOutliers("without a timestamp", records, ms -> -1));
    rows.add(withLateRecords(3, records));
    rows.add(withLateRecords(100, records));
    return new Section(
        name(),
        Map.of("size", "timelines of " + records + " records; independent of hardware"),
        List.of(
            new Table(
                "Memory of a preloaded segment",
                List.of(
                    "timestamps",
                    "records",
                    "bytes, sealed",
                    "bytes per record, sealed",
                    "bytes per record, active",
                    "sealed ÷ Kafka's 12 bytes per index entry"),
                rows)),
        goals,
        List.of());
  }

  private static List<Object> withOutliers(String kind, int records, LongUnaryOperator outlier) {
    LongUnaryOperator usual = Shape.JITTERED::timestampMs;
    SegmentTimeline active =
        timeline(
            i -> (i % OUTLIER_INTERVAL == 1 ? usual.andThen(outlier) : usual).applyAsLong(i),
            records);
    String title = "%s, one in %,d %s".formatted(Shape.JITTERED.title(), OUTLIER_INTERVAL, kind);
    return row(title, records, active, active.packed());
  }

  private static List<Object> withLateRecords(int percent, int records) {
    Random random = new Random(1);
    SegmentTimeline active =
        timeline(
            i ->
                Shape.JITTERED.timestampMs(i)
                    - (random.nextInt(100) < percent ? random.nextInt(MAX_LATENESS_MS) : 0),
            records);
    String title = "%s, %d%% up to two hours late".formatted(Shape.JITTERED.title(), percent);
    return row(title, records, active, active.packed());
  }

  private static List<Object> row(
      String title, int records, SegmentTimeline active, SegmentTimeline sealed) {
    double bytes = (double) sealed.sizeInBytes() / records;
    return List.of(
        title,
        records,
        sealed.sizeInBytes(),
        bytes,
        (double) active.sizeInBytes() / records,
        bytes / KAFKA_ENTRY_BYTES);
  }

  private static SegmentTimeline timeline(LongUnaryOperator timestampMs, int records) {
    SegmentTimelineBuilder builder = new SegmentTimelineBuilder();
    for (int i = 0; i < records; i++) {
      if (i % BATCH_RECORDS == 0) {
        builder.beginBatch(i, TimestampType.CREATE_TIME, 0);
      }
      builder.addRecord(i, timestampMs.applyAsLong(i));
    }
    return builder.build();
  }

  private static void check(Shape shape, int records, SegmentTimeline timeline) {
    TimelineHit hit = new TimelineHit();
    long lastMs = shape.timestampMs(records - 1);
    for (int i = 0; i < CHECKS; i++) {
      long ms = Shape.BASE_MS + (lastMs - Shape.BASE_MS) * i / CHECKS;
      timeline.firstAtOrAfter(0, ms, hit);
      long expected = shape.firstAtOrAfter(ms, records).orElseThrow();
      if (hit.offset() != expected) {
        throw new WrongResultException(
            "timeline of %s: %d instead of %d".formatted(shape, hit.offset(), expected));
      }
    }
  }
}
