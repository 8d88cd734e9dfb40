package io.whence.bench.lookup;

import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.whence.bench.Caller;
import io.whence.bench.Session;
import io.whence.testkit.BytesMarshaller;
import io.whence.v1.GetGroupLagRequest;
import io.whence.v1.GroupOffsetsServiceGrpc;
import io.whence.v1.GroupQuery;
import io.whence.v1.LatestPosition;
import io.whence.v1.Outcome;
import io.whence.v1.Position;
import io.whence.v1.ResolveTimestampRequest;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolveWindowRequest;
import io.whence.v1.ResolverServiceGrpc;
import io.whence.v1.TimePoint;
import io.whence.v1.TimestampQueryResult;
import io.whence.v1.WindowQuery;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;

/**
 * The calls that are measured against a {@link FollowingLab}. Each caller checks its first response
 * to each request.
 */
record FollowingCalls(FollowingLab lab, List<Question> questions) {
  private static final long WINDOW_MS = 400;
  private static final MethodDescriptor<ResolveTimestampRequest, ResolveTimestampResponse> RESOLVE =
      ResolverServiceGrpc.getResolveTimestampMethod();

  FollowingCalls(FollowingLab lab, int partitions) {
    this(lab, Question.of(lab.plan, partitions, 16));
  }

  /** Callers and the resources that they hold. */
  record Callers(List<? extends Caller> callers, Runnable release) implements Session {
    @Override
    public void close() {
      release.run();
    }
  }

  Session atOrAfter(boolean columnar) {
    return timestamps(
        q -> q.request().toBuilder().setColumnar(columnar),
        (q, response) -> q.check(offsets(response), "Whence"));
  }

  Session withIdlePartition() {
    return timestamps(
        FollowingCalls::withIdle,
        (q, response) -> {
          q.check(offsets(response), "Whence");
          require(
              response.getResults(1).getAnswers(0).getOutcome() == Outcome.OUTCOME_AFTER_END,
              "idle partition");
        });
  }

  private static ResolveTimestampRequest.Builder withIdle(Question question) {
    return question.request().toBuilder()
        .addQueries(
            question.request().getQueries(0).toBuilder()
                .setTopic(FollowingLab.IDLE_TOPIC)
                .clearPartitions());
  }

  Session atOrBefore() {
    return timestamps(
        q -> at(q, Position.newBuilder().setAtOrBefore(time(q.timestampMs() - 1))),
        (q, response) ->
            q.check(
                LongStream.of(offsets(response)).map(offset -> offset + 1).toArray(), "Whence"));
  }

  Session latest() {
    return timestamps(
        q -> at(q, Position.newBuilder().setLatest(LatestPosition.getDefaultInstance())),
        (q, response) -> checkEnds(offsets(response)));
  }

  /**
   * A columnar lookup that searches no index. Its response is smaller, because it has no records.
   */
  Session withoutSearch() {
    return timestamps(
        q ->
            at(q, Position.newBuilder().setLatest(LatestPosition.getDefaultInstance()))
                .setColumnar(true)
                .setLocalOnly(true),
        (q, response) -> checkEnds(offsets(response)));
  }

  Session window() {
    return bytes(
        ResolverServiceGrpc.getResolveWindowMethod(),
        q ->
            ResolveWindowRequest.newBuilder()
                .addQueries(
                    WindowQuery.newBuilder()
                        .setTopic(q.plan().topic())
                        .addAllPartitions(q.request().getQueries(0).getPartitionsList())
                        .setFrom(time(q.timestampMs() - WINDOW_MS))
                        .setTo(time(q.timestampMs())))
                .build(),
        (q, response) ->
            q.check(
                response.getResults(0).getAnswersList().stream()
                    .mapToLong(
                        answer ->
                            answer.getRecordCount()
                                + q.plan()
                                    .expectedOffset(
                                        answer.getPartition(), q.timestampMs() - WINDOW_MS)
                                    .orElseThrow())
                    .toArray(),
                "Whence"));
  }

  Session lag() {
    return bytes(
        GroupOffsetsServiceGrpc.getGetGroupLagMethod(),
        q ->
            GetGroupLagRequest.newBuilder()
                .addQueries(GroupQuery.newBuilder().setGroup(FollowingLab.GROUP))
                .build(),
        (q, response) ->
            require(
                response.getResults(0).getSum().getRecordLag()
                    == q.plan().partitions() * q.plan().records() / 2,
                "lag"));
  }

  /** Returns a no-op RPC with the requests and responses of {@link #atOrAfter}. */
  Session noOp(boolean columnar) {
    List<byte[]> requests = requests(columnar).stream().map(MessageLite::toByteArray).toList();
    var methods = noOpMethods(columnar);
    return new Callers(
        List.of(
            new Checked<>(
                questions,
                n -> call(0, methods.get(n), requests.get(n)),
                (q, response) ->
                    q.check(
                        offsets(RESOLVE.parseResponse(new ByteArrayInputStream(response))),
                        "no-op"))),
        () -> {});
  }

  /** Returns concurrent callers of the generated client. */
  Session generated(boolean columnar) {
    return concurrent(requests(columnar), n -> RESOLVE);
  }

  /** Like {@link #generated} with columns, but the server returns stored responses. */
  Session generatedNoOp() {
    var methods =
        noOpMethods(true).stream()
            .map(
                raw ->
                    raw.toBuilder(RESOLVE.getRequestMarshaller(), RESOLVE.getResponseMarshaller())
                        .build())
            .toList();
    return concurrent(requests(true), methods::get);
  }

  /** Like {@link #generated} with columns, with one idle partition in each request. */
  Session generatedWithIdlePartition() {
    return concurrent(
        questions.stream().map(q -> withIdle(q).setColumnar(true).build()).toList(), n -> RESOLVE);
  }

  private Session concurrent(
      List<ResolveTimestampRequest> requests,
      IntFunction<MethodDescriptor<ResolveTimestampRequest, ResolveTimestampResponse>> methods) {
    return new Callers(
        IntStream.range(0, FollowingLab.CALLERS)
            .mapToObj(
                caller ->
                    new Checked<>(
                        questions,
                        n -> call(caller, methods.apply(n), requests.get(n)),
                        (q, response) -> q.check(offsets(response), "Whence")))
            .toList(),
        () -> {});
  }

  private List<ResolveTimestampRequest> requests(boolean columnar) {
    return questions.stream()
        .map(q -> q.request().toBuilder().setColumnar(columnar).build())
        .toList();
  }

  private List<MethodDescriptor<byte[], byte[]>> noOpMethods(boolean columnar) {
    List<ResolveTimestampRequest> requests = requests(columnar);
    int first = columnar ? requests.size() : 0;
    return IntStream.range(0, requests.size())
        .mapToObj(
            n ->
                BytesClient.storeNoOp(
                    lab.channels.of(0), first + n, call(0, RESOLVE, requests.get(n)).toByteArray()))
        .toList();
  }

  private <Q, R> R call(int caller, MethodDescriptor<Q, R> method, Q request) {
    return ClientCalls.blockingUnaryCall(
        lab.channels.of(caller),
        method,
        CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
        request);
  }

  /** Returns concurrent callers of Kafka's admin client. */
  Session admins() {
    List<Admin> admins = Stream.generate(lab.broker::admin).limit(FollowingLab.CALLERS).toList();
    return new Callers(
        admins.stream()
            .map(
                admin -> new LookupCaller(new AdminClient(admin, questions), questions, "Kafka", 0))
            .toList(),
        () -> admins.forEach(Admin::close));
  }

  Session kafkaByTime() {
    KafkaSocket socket = new KafkaSocket(lab.brokerPort(), questions);
    return new Callers(List.of(new LookupCaller(socket, questions, "Kafka", 0)), socket::close);
  }

  Session kafkaLatest() {
    KafkaSocket socket =
        new KafkaSocket(
            lab.brokerPort(),
            List.of(new Question(lab.plan, 0, questions.get(0).partitions(), -1)));
    IntFunction<KafkaSocket> call =
        n -> {
          try {
            socket.ask(0);
            return socket;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    return new Callers(
        List.of(new Checked<>(questions, call, (q, asked) -> checkEnds(asked.offsets()))),
        socket::close);
  }

  private void checkEnds(long[] ends) {
    require(
        LongStream.of(ends).filter(end -> end >= lab.plan.records()).count()
            == questions.get(0).partitions(),
        "latest");
  }

  private Session timestamps(
      Function<Question, ResolveTimestampRequest.Builder> request,
      BiConsumer<Question, ResolveTimestampResponse> check) {
    return bytes(RESOLVE, q -> request.apply(q).build(), check);
  }

  private <Q extends MessageLite, R> Session bytes(
      MethodDescriptor<Q, R> method, Function<Question, Q> request, BiConsumer<Question, R> check) {
    var raw = BytesMarshaller.method(method.getServiceName(), method.getBareMethodName());
    List<byte[]> requests = questions.stream().map(q -> request.apply(q).toByteArray()).toList();
    return new Callers(
        List.of(
            new Checked<>(
                questions,
                n -> call(0, raw, requests.get(n)),
                (q, response) ->
                    check.accept(q, method.parseResponse(new ByteArrayInputStream(response))))),
        () -> {});
  }

  private static ResolveTimestampRequest.Builder at(Question question, Position.Builder position) {
    return ResolveTimestampRequest.newBuilder()
        .addQueries(question.request().getQueries(0).toBuilder().setPosition(position));
  }

  private static TimePoint.Builder time(long ms) {
    return TimePoint.newBuilder().setEpochMs(ms);
  }

  private static long[] offsets(ResolveTimestampResponse response) {
    TimestampQueryResult result = response.getResults(0);
    return result.hasColumns()
        ? result.getColumns().getOffsetList().stream().mapToLong(Long::longValue).toArray()
        : result.getAnswersList().stream()
            .mapToLong(answer -> answer.hasOffset() ? answer.getOffset() : -1)
            .toArray();
  }

  private static void require(boolean correct, String what) {
    if (!correct) {
      throw new WrongResultException("wrong result: " + what);
    }
  }

  private static final class Checked<R> implements Caller {
    private final List<Question> questions;
    private final IntFunction<R> send;
    private final BiConsumer<Question, R> check;
    private int calls = -1;
    private R response;

    Checked(List<Question> questions, IntFunction<R> send, BiConsumer<Question, R> check) {
      this.questions = questions;
      this.send = send;
      this.check = check;
    }

    @Override
    public void prepare() {
      calls++;
    }

    @Override
    public void call() {
      response = send.apply(calls % questions.size());
    }

    @Override
    public void check() {
      if (calls < questions.size()) {
        check.accept(questions.get(calls), response);
      }
    }
  }
}
