package io.whence.service.access;

import io.smallrye.mutiny.Uni;
import io.whence.auth.Permission;
import io.whence.auth.Resource;
import io.whence.model.OffsetRange;
import io.whence.source.BrokerWait;
import io.whence.source.ExpectedDownload;
import io.whence.source.OnDemandIndex;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Authorizes access to on-demand indexes (topic indexes that are built when queries need them), and
 * audits their changes. Thread-safe.
 */
record IndexView(String source, OnDemandIndex index, CallAccess access) implements OnDemandIndex {
  @Override
  public State state(String topic) {
    access.require(Permission.LOOKUP, Resource.topic(source, topic));
    return index.state(topic);
  }

  @Override
  public Uni<Optional<ExpectedDownload>> estimate(
      String topic, long fromMs, Map<Integer, OffsetRange> indexed, BrokerWait wait) {
    access.require(Permission.LOOKUP, Resource.topic(source, topic));
    return index.estimate(topic, fromMs, indexed, wait);
  }

  @Override
  public void start(String topic, long fromMs) {
    change("start-index", topic, () -> index.start(topic, fromMs));
  }

  @Override
  public void drop(String topic) {
    change("drop-index", topic, () -> index.drop(topic));
  }

  private void change(String event, String topic, Runnable change) {
    Resource resource = Resource.topic(source, topic);
    access.require(Permission.ADMIN, resource);
    Map<String, Object> before = describe(index.state(topic));
    change.run();
    access
        .audit(event, resource)
        .with("before", before)
        .with("after", describe(index.state(topic)))
        .write();
  }

  private static Map<String, Object> describe(State state) {
    Map<String, Object> fields =
        new TreeMap<>(Map.of("started", state.started(), "pinned", state.pinned()));
    state.fromMs().ifPresent(ms -> fields.put("from_ms", ms));
    return fields;
  }

  /**
   * Returns an empty list, because notices can name topics that the caller is not authorized to
   * see. A notice is an internal message that informs other Whence nodes that a topic was queried.
   */
  @Override
  public List<Notice> drainNotices() {
    return List.of();
  }

  @Override
  public void receive(Notice notice) {
    if (access.allows(Permission.LOOKUP, Resource.topic(source, notice.topic()))) {
      index.receive(notice);
    }
  }
}
