package io.whence.bench.lookup;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Sends lookups with {@code Admin.listOffsets}. Thread safety: single-writer. */
final class AdminClient implements LookupClient {
  private final Admin admin;
  private final List<LookupRequest> questions;
  private final List<Map<TopicPartition, OffsetSpec>> requests;
  private LookupRequest current;
  private Map<TopicPartition, ListOffsetsResultInfo> response = Map.of();

  AdminClient(Admin admin, List<LookupRequest> questions) {
    this.admin = admin;
    this.questions = List.copyOf(questions);
    this.requests = questions.stream().map(LookupRequest::kafkaRequest).toList();
    this.current = questions.get(0);
  }

  @Override
  public void ask(int question) throws Exception {
    current = questions.get(question);
    response = admin.listOffsets(requests.get(question)).all().get(60, TimeUnit.SECONDS);
  }

  @Override
  public long[] offsets() {
    long[] offsets = new long[current.partitions()];
    for (int i = 0; i < offsets.length; i++) {
      offsets[i] = response.get(current.partition(i)).offset();
    }
    return offsets;
  }
}
