package io.whence.service.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.whence.model.ErrorReason;
import io.whence.model.WhenceException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionBudgetTest {
  private static final FieldPath FIELD = FieldPath.of("history");

  // In int arithmetic, the first product would overflow to a negative number and the second to 4.
  @ParameterizedTest
  @CsvSource({"21474837, 100, 2147483700", "1073741825, 4, 4294967300", "101, 1, 101"})
  void limitExceeded_errorIncludesTheRequestedCountAndTheLimit(
      int count, int weight, String value) {
    PartitionBudget budget = new PartitionBudget(100, "changes of offsets");

    WhenceException failure =
        catchThrowableOfType(WhenceException.class, () -> budget.add(count, weight, FIELD));

    assertThat(failure.reason()).isEqualTo(ErrorReason.LIMIT_EXCEEDED);
    assertThat(failure.metadata()).containsEntry("value", value).containsEntry("limit", "100");
  }

  @Test
  void countsUpToTheLimit_areAcceptedAndSummed() {
    PartitionBudget budget = new PartitionBudget(100, "changes of offsets");

    budget.add(10, 9, FIELD);
    budget.add(10, FIELD);

    assertThat(budget.total()).isEqualTo(100);
  }
}
