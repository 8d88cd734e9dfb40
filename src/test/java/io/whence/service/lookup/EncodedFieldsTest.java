package io.whence.service.lookup;

import static io.whence.testkit.ProtoSamples.unsetFields;
import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.OffsetRange;
import io.whence.model.Position;
import io.whence.model.TimeWindow;
import io.whence.model.WindowResolution;
import io.whence.remote.Bounded;
import io.whence.service.request.Target;
import io.whence.testkit.ProtoSamples;
import io.whence.testkit.Seeds;
import io.whence.v1.Origin;
import io.whence.v1.Outcome;
import io.whence.v1.PositionKind;
import io.whence.v1.ResolveTimestampResponse;
import io.whence.v1.ResolveWindowResponse;
import io.whence.v1.StreamResolveTimestampResponse;
import io.whence.v1.TimestampAnswer;
import io.whence.v1.TimestampColumns;
import io.whence.v1.TimestampQueryResult;
import io.whence.v1.WindowAnswer;
import io.whence.v1.WindowQueryResult;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/**
 * Checks the hand-written lookup encoders against the descriptors of their messages. A field that
 * is added to a message fails these tests until its encoder writes it.
 */
class EncodedFieldsTest {
  private static final int ROUNDS = 200;
  private static final Target TARGET =
      new Target(PositionKind.POSITION_KIND_ALL_AFTER, new Position.AllAfter(-7), -7, true);

  private final ProtoSamples samples = new ProtoSamples(Seeds.random());
  private final TimestampEncoder encoder = new TimestampEncoder();
  private final TimestampResults rows = new TimestampResults();
  private int lastNumber;

  /** Follows a result from one node's columns to the row that another node returns. */
  @Test
  void timestampAnswerWithEveryField_survivesColumnAndRowEncoding() throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      // Failed and bounded rows are encoded by the generated classes.
      TimestampAnswer.Builder answer = sampleAnswer().clearError().clearBounded();
      rows.reset(1);
      rows.setFromPeer(0, columns(answer.build()), 0);
      beginResult();
      encoder.writeAnswer(rows, 0, TARGET);

      assertThat(endResult().getAnswers(0)).isEqualTo(answer.setOrigin(Origin.ORIGIN_PEER).build());
    }
  }

  @Test
  void failedAndBoundedAnswers_fillEveryColumn() throws IOException {
    TimestampAnswer failed = sampleAnswer().clearBounded().build();
    TimestampAnswer bounded = sampleAnswer().clearError().setOrigin(Origin.ORIGIN_BROKER).build();

    TimestampColumns columns = columns(failed, bounded);

    assertThat(unsetFields(columns)).isEmpty();
    assertThat(columns.getOriginList()).containsExactly(failed.getOrigin(), bounded.getOrigin());
    assertThat(columns.getErrors(0).getError()).isEqualTo(failed.getError());
    assertThat(columns.getBounded(0).getBounded()).isEqualTo(bounded.getBounded());
    assertThat(unsetFields(columns.getBounded(0))).isEmpty();
  }

  @Test
  void timestampResponseWithEveryField_isEncodedCompletely() throws IOException {
    var response = samples.fill(ResolveTimestampResponse.newBuilder());
    TimestampQueryResult.Builder result =
        response
            .getResultsBuilder(0)
            .setPositionKind(TARGET.kind())
            .setTargetTimestampMs(TARGET.timestampMs());
    result.setColumns(columns(result.getAnswers(0)));

    encoder.begin(response.getSource(), response.getServerTimeMs());
    encoder.beginResult(result.getQueryIndex(), result.getTopic(), TARGET);
    encoder.writePartitionCount(result.getPartitionCount());
    encoder.writeAnswer(rows, 0, TARGET);
    encoder.writeQueryError(result.getError());
    encoder.writeColumns(rows, 0, 1, TARGET, true);
    encoder.writePartitionListAge(result.getPartitionListAgeMs());
    encoder.endResult();
    encoder.writeEventTimeFields(response.getEventTimesMap());

    var stream = samples.fill(StreamResolveTimestampResponse.newBuilder()).setResponse(response);
    assertThat(
            StreamResolveTimestampResponse.parseFrom(
                encoder.streamResponse(stream.getTag()).buffer()))
        .isEqualTo(stream.build());
  }

  /** Returns a sample whose derived fields agree with its record and {@link #TARGET}. */
  private TimestampAnswer.Builder sampleAnswer() {
    TimestampAnswer.Builder answer = samples.fill(TimestampAnswer.newBuilder());
    return answer
        .setOutcome(Outcome.OUTCOME_FOUND)
        .setDistanceMs(answer.getRecord().getTimestampMs() - TARGET.timestampMs());
  }

  private TimestampColumns columns(TimestampAnswer... answers) throws IOException {
    rows.reset(answers.length);
    for (int row = 0; row < answers.length; row++) {
      rows.set(row, answers[row]);
    }
    beginResult();
    encoder.writeColumns(rows, 0, answers.length, TARGET, true);
    return endResult().getColumns();
  }

  private void beginResult() {
    encoder.begin("source", 0);
    encoder.beginResult(0, "topic", TARGET);
  }

  private TimestampQueryResult endResult() throws IOException {
    encoder.endResult();
    return ResolveTimestampResponse.parseFrom(encoder.response().buffer()).getResults(0);
  }

  @Test
  void windowResponseWithEveryField_isEncodedCompletely() throws Exception {
    var response = samples.fill(ResolveWindowResponse.newBuilder());
    WindowQueryResult.Builder result = response.getResultsBuilder(0);
    result.setToMs(result.getFromMs() + 1);
    var remainder =
        new Bounded.ScanRemainder(new OffsetRange(1, 5), true, 6, 7, true, ByteBuffer.allocate(8));
    var found = new Bounded<>((WindowResolution) modelSample(WindowResolution.class), remainder);
    WindowAnswer answer =
        WindowProtos.answer(1, found, 2).toBuilder()
            .setCompactionCheckAgeMs(3)
            .setUntimedCount(4)
            .setOpenTransaction(true)
            .build();
    result.setAnswers(0, answer);
    result.addAnswersBuilder().setOutcome(Outcome.OUTCOME_FAILED).setError(result.getError());

    WindowEncoder windows = new WindowEncoder(response.getSource(), response.getServerTimeMs(), 2);
    windows.beginResult(
        result.getQueryIndex(),
        result.getTopic(),
        new TimeWindow(result.getFromMs(), result.getToMs()),
        OptionalInt.of(result.getPartitionCount()));
    windows.writeAnswer(1, new WindowLookup.Result(found, 4, true), 2, 3);
    windows.writePartitionError(0, result.getError());
    windows.writeQueryError(result.getError());
    windows.writePartitionListAge(result.getPartitionListAgeMs());
    windows.endResult();
    windows.writeEventTimeFields(response.getEventTimesMap());

    assertThat(ResolveWindowResponse.parseFrom(windows.response().buffer()))
        .isEqualTo(response.build());
    assertThat(unsetFields(answer)).containsExactly("error");
    assertThat(unsetFields(answer.getRange())).isEmpty();
    assertThat(unsetFields(answer.getFirstRecord())).isEmpty();
    assertThat(unsetFields(answer.getBounds())).isEmpty();
  }

  /**
   * Creates a model value in which every flag is set and the numbers are distinct and ascending.
   */
  private Object modelSample(Class<?> type) throws ReflectiveOperationException {
    if (type.isEnum()) {
      return type.getEnumConstants()[0];
    } else if (type == boolean.class) {
      return true;
    } else if (!type.isRecord()) {
      return lastNumber += 1000;
    }
    Class<?>[] types =
        Arrays.stream(type.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    Object[] values = new Object[types.length];
    for (int i = 0; i < types.length; i++) {
      values[i] = modelSample(types[i]);
    }
    return type.getDeclaredConstructor(types).newInstance(values);
  }
}
