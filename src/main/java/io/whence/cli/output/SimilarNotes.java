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
 * Shortens a table's notes column when several rows contain the same long sentence with different
 * numbers or timestamps. The sentence is printed once as a footnote, and each cell keeps only the
 * footnote marker and its own numbers and timestamps. Immutable.
 */
record SimilarNotes(List<Cell> cells, List<String> footnotes) {
  private static final Pattern NUMBER_OR_TIMESTAMP =
      Pattern.compile("(?<=^| )(?:\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z|\\d+)(?=[ ,;:]|$)");
  private static final int MIN_LENGTH = 50;

  static SimilarNotes of(List<Cell> cells) {
    Map<String, List<Integer>> rowsBySentence = new LinkedHashMap<>();
    for (int row = 0; row < cells.size(); row++) {
      String sentence = NUMBER_OR_TIMESTAMP.matcher(cells.get(row).text()).replaceAll("…");
      rowsBySentence.computeIfAbsent(sentence, key -> new ArrayList<>()).add(row);
    }
    List<Cell> shortened = new ArrayList<>(cells);
    List<String> footnotes = new ArrayList<>();
    rowsBySentence.forEach(
        (sentence, rows) -> {
          if (sentence.length() >= MIN_LENGTH
              && rows.stream().map(cells::get).distinct().count() > 1) {
            String marker = "[" + (footnotes.size() + 1) + "] ";
            footnotes.add(marker + sentence);
            rows.forEach(row -> shortened.set(row, shortenedCell(marker, cells.get(row))));
          }
        });
    return new SimilarNotes(shortened, footnotes);
  }

  private static Cell shortenedCell(String marker, Cell note) {
    return new Cell(
        NUMBER_OR_TIMESTAMP
            .matcher(note.text())
            .results()
            .map(MatchResult::group)
            .collect(Collectors.joining(", ", marker, "")),
        note.style());
  }
}
