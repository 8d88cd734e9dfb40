package io.whence.service.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.whence.model.LogBounds;
import io.whence.model.Origin;
import io.whence.resolve.Histogram;
import io.whence.v1.peer.SearchResult;
import org.junit.jupiter.api.Test;

class SearchResultsTest {
  private static final LogBounds TRIMMED = new LogBounds(5, 6);

  @Test
  void histogramWithEmptyFirstBucket_isFlaggedOnlyIfAnOlderPeerSentIt() {
    SearchResult current =
        SearchResults.of(new Histogram(new long[] {0, 1}, 0, null, TRIMMED, false, Origin.MEMORY));
    SearchResult older = current.toBuilder().clearHistogramStartCut().build();

    assertThat(SearchResults.histogram(current, TRIMMED).affectedByDeletion()).isFalse();
    assertThat(SearchResults.histogram(older, TRIMMED).affectedByDeletion()).isTrue();
  }
}
