package io.quorate.system.harness;

import com.google.errorprone.annotations.FormatMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A Markdown table of measured figures, with sentences about the run that go before it. */
public final class ResultTable {
  private final String head;
  private final List<String> rows = new ArrayList<>();
  private final StringBuilder notes = new StringBuilder();

  public ResultTable(String... columns) {
    this.head = row(columns) + "\n" + "|---".repeat(columns.length) + "|\n";
  }

  /** Formats a cell the same way in every locale. */
  @FormatMethod
  public static String cell(String format, Object... values) {
    return String.format(Locale.ROOT, format, values);
  }

  public void add(String... cells) {
    rows.add(row(cells));
  }

  public void note(String sentence) {
    notes.append(' ').append(sentence);
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |";
  }

  /** The table alone. */
  public String text() {
    return head + String.join("\n", rows);
  }

  /** The table after a paragraph of the caption and the notes. */
  public String text(String caption) {
    return caption + notes + "\n\n" + text();
  }
}
