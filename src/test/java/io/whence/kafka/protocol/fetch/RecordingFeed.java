package io.whence.kafka.protocol.fetch;

import io.whence.kafka.Bandwidth;
import io.whence.kafka.KafkaFault;
import io.whence.model.TopicId;
import io.whence.model.TopicPartition;
import io.whence.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A {@link PartitionFeed} that records its deliveries, and checks that they are not concurrent and
 * are in offset order. Thread-safe.
 */
class RecordingFeed implements PartitionFeed {
  private volatile Bandwidth bandwidth = Bandwidth.UNLIMITED;
  private final TopicPartition partition;
  private final TopicId topicId;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final List<KafkaFault> faults = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private final AtomicInteger calls = new AtomicInteger();
  private final AtomicInteger activeCalls = new AtomicInteger();
  private volatile FetchPosition position;
  private volatile @Nullable FetchedBounds bounds;
  private volatile int unchangedCalls;
  private volatile int fetches;
  private volatile boolean failing;
  private volatile Consumer<RecordingFeed> hook = feed -> {};

  RecordingFeed(String topic, int partition, TopicId topicId) {
    this(topic, partition, topicId, new FetchPosition(0, -1));
  }

  RecordingFeed(String topic, int partition, TopicId topicId, FetchPosition position) {
    this.partition = new TopicPartition(topic, partition);
    this.topicId = topicId;
    this.position = position;
  }

  /** Sets an action for each delivery that has records. */
  void onRecords(Consumer<RecordingFeed> action) {
    hook = action;
  }

  @Override
  public TopicPartition partition() {
    return partition;
  }

  @Override
  public TopicId topicId() {
    return topicId;
  }

  @Override
  public FetchPosition position() {
    recordEvent("position");
    return position;
  }

  @Override
  public void fetched(ByteBuffer batches, FetchedBounds leaderBounds) {
    if (activeCalls.incrementAndGet() != 1) {
      throw new IllegalStateException("concurrent calls to fetched()");
    }
    try {
      calls.incrementAndGet();
      if (batches.hasRemaining()) {
        fetches++;
        hook.accept(this);
        append(batches);
      }
      failing = false;
      bounds = leaderBounds;
    } finally {
      activeCalls.decrementAndGet();
    }
  }

  private synchronized void append(ByteBuffer batches) {
    RecordBatch batch = new RecordBatch();
    FetchPosition next = position;
    for (int batchStart = 0;
        batchStart < batches.limit();
        batchStart += (int) batch.sizeInBytes()) {
      batch.wrap(batches, batchStart);
      if (!batch.isCrcValid() || batch.nextOffset() <= next.nextOffset()) {
        throw new IllegalStateException(
            "corrupt or out-of-order batch ending at " + batch.nextOffset() + ", position " + next);
      }
      next = new FetchPosition(batch.nextOffset(), batch.partitionLeaderEpoch());
    }
    byte[] copy = new byte[batches.remaining()];
    batches.duplicate().get(copy);
    bytes.writeBytes(copy);
    position = next;
  }

  @Override
  public void unchanged(FetchedBounds leaderBounds) {
    calls.incrementAndGet();
    unchangedCalls++;
    failing = false;
    bounds = leaderBounds;
  }

  @Override
  public void diverged(int leaderEpoch, long endOffset) {
    recordEvent("diverged " + leaderEpoch + " " + endOffset);
    position = new FetchPosition(Math.min(position.nextOffset(), endOffset), leaderEpoch);
  }

  @Override
  public void outOfRange() {
    recordEvent("outOfRange");
  }

  @Override
  public void failed(KafkaFault fault) {
    calls.incrementAndGet();
    synchronized (this) {
      faults.add(fault);
    }
    failing = true;
  }

  private synchronized void recordEvent(String event) {
    calls.incrementAndGet();
    events.add(event);
  }

  /** Changes the position without notifying the fetcher. */
  void moveTo(FetchPosition newPosition) {
    position = newPosition;
  }

  long nextOffset() {
    return position.nextOffset();
  }

  @Nullable FetchedBounds bounds() {
    return bounds;
  }

  /** Returns whether the last call reported a fault. */
  boolean isFailing() {
    return failing;
  }

  int unchangedCount() {
    return unchangedCalls;
  }

  int fetchCount() {
    return fetches;
  }

  int callCount() {
    return calls.get();
  }

  synchronized byte[] bytes() {
    return bytes.toByteArray();
  }

  synchronized List<KafkaFault> faults() {
    return List.copyOf(faults);
  }

  synchronized List<String> events() {
    return List.copyOf(events);
  }

  void limit(Bandwidth limit) {
    bandwidth = limit;
  }

  @Override
  public Bandwidth bandwidth() {
    return bandwidth;
  }
}
