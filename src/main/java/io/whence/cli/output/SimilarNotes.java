package io.whence.cli.output;

import io.whence.cli.output.TextTable.Cell;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Shortens long notes that differ only in their numbers and times. Each row keeps its own values,
 * and the shared sentence becomes a footnote. Immutable.
 */
record SimilarNotes(List<Cell> cells, List<String> footnotes) {
  private static final Pattern VALUE =
      Pattern.compile("(?<=^| )(?:\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z|\\d+)(?=[ ,;:]|$)");
  private static final int MIN_LENGTH = 50;

  static SimilarNotes of(List<Cell> cells) {
    Map<String, List<Integer>> rowsBySentence = new LinkedHashMap<>();
    for (int row = 0; row < cells.size(); row++) {
      String sentence = VALUE.matcher(cells.get(row).text()).replaceAll("…");
      rowsBySentence.computeIfAbsent(sentence, key -> new ArrayList<>()).add(row);
    }
    List<Cell> shortened = new ArrayList<>(cells);
    List<String> footnotes = new ArrayList<>();
    rowsBySentence.forEach(
        (sentence, rows) -> {
          if (sentence.length() >= MIN_LENGTH
              && rows.stream().map(cells::get).distinct().count() > 1) {
            String mark = "[" + (footnotes.size() + 1) + "] ";
            footnotes.add(mark + sentence);
            rows.forEach(row -> shortened.set(row, values(mark, cells.get(row))));
          }
        });
    return new SimilarNotes(shortened, footnotes);
  }

  private static Cell values(String mark, Cell note) {
    return new Cell(
        VALUE
            .matcher(note.text())
            .results()
            .map(MatchResult::group)
            .collect(Collectors.joining(", ", mark, "")),
        note.style());
  }
}
