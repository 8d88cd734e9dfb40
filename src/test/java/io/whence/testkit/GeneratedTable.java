package io.whence.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;

/** A table of the manual that is generated from the code. Not thread-safe. */
public final class GeneratedTable {
  private final StringBuilder table = new StringBuilder();

  public GeneratedTable(List<String> headings) {
    add(headings);
    add(Collections.nCopies(headings.size(), "---"));
  }

  public void add(List<String> cells) {
    table.append("| ").append(String.join(" | ", cells)).append(" |\n");
  }

  /**
   * Checks that the page has this table between the comments "begin NAME" and "end NAME". With
   * {@code -Dwhence.docs.write=true}, writes it there first.
   */
  public void verify(Path page, String name) throws IOException {
    String begin = "<!-- begin " + name + " -->";
    String end = "<!-- end " + name + " -->";
    String text = Files.readString(page);
    assertThat(text).containsSubsequence(begin, end);
    String before = text.substring(0, text.indexOf(begin) + begin.length());
    String expected = before + "\n\n" + table + "\n" + text.substring(text.indexOf(end));
    if (Boolean.getBoolean("whence.docs.write")) {
      Files.writeString(page, expected);
    }
    assertThat(Files.readString(page))
        .as("regenerate: mvn test -Dtest='*DocTest' -Dwhence.docs.write=true")
        .isEqualTo(expected);
  }
}
