package io.whence.bench.steady;

import io.grpc.Channel;
import io.whence.bench.Caller;

/** A kind of call. Thread safety: immutable. */
enum Kind {
  /** Timestamp lookups. */
  LOOKUP("lookups", 4) {
    @Override
    Caller caller(Channel channel, int number) {
      return new Lookups(channel);
    }
  },
  /** Record appends. */
  APPEND("appends", 2) {
    @Override
    Caller caller(Channel channel, int number) {
      return new Appends(channel, number);
    }
  },
  /** Offset commits. */
  COMMIT("commits", 2) {
    @Override
    Caller caller(Channel channel, int number) {
      return new Commits(channel, number);
    }
  };

  private final String title;
  private final int callers;

  Kind(String title, int callers) {
    this.title = title;
    this.callers = callers;
  }

  /** Creates the caller with this index. */
  abstract Caller caller(Channel channel, int number);

  /** Returns the label for tables. */
  String title() {
    return title;
  }

  /** Returns the number of concurrent callers. */
  int callers() {
    return callers;
  }
}
