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
  private final List<LookupRequest> lookups;
  private final List<Map<TopicPartition, OffsetSpec>> requests;
  private LookupRequest current;
  private Map<TopicPartition, ListOffsetsResultInfo> response = Map.of();

  AdminClient(Admin admin, List<LookupRequest> lookups) {
    this.admin = admin;
    this.lookups = List.copyOf(lookups);
    this.requests = lookups.stream().map(LookupRequest::kafkaRequest).toList();
    this.current = lookups.get(0);
  }

  @Override
  public void send(int index) throws Exception {
    current = lookups.get(index);
    response = admin.listOffsets(requests.get(index)).all().get(60, TimeUnit.SECONDS);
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
