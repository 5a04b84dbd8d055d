package io.quorate.system.bench;

import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.MarkedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The figures as they come, printed at once and written between two marks of a document. */
public final class DocumentTable {
  private final String mark;
  private final String head;
  private final List<String> rows = new ArrayList<>();
  private String conditions;
  private final WantedTime begun = WantedTime.now();

  /**
   * An empty table.
   *
   * @param mark the name of the marks that it goes between
   */
  public DocumentTable(String mark, String... columns) throws IOException {
    this.mark = mark;
    this.head = row(columns) + "\n" + "|---".repeat(columns.length) + "|\n";
    conditions =
        String.format(
            "%s; %s cores shared by the servers and the load generator; JDK %s; load average %s"
                + " before the run",
            LocalDate.now(ZoneOffset.UTC),
            Runtime.getRuntime().availableProcessors(),
            Runtime.version().feature(),
            Files.readString(Path.of("/proc/loadavg")).split(" ", 2)[0]);
    System.out.println(conditions);
  }

  /** Adds to what is said about the machine. */
  public void condition(String words) {
    System.out.println(words);
    conditions += "; " + words;
  }

  public void add(String... cells) {
    System.out.println(String.join(" · ", cells));
    rows.add(row(cells));
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |";
  }

  /** Updates the table in docs/BENCHMARKS.md. Rows that were not measured stay. */
  public void write() throws IOException {
    Path document = Distribution.find().root().resolve("docs/BENCHMARKS.md");
    MarkedText marked = new MarkedText(document, mark);
    marked.replace(text() + notMeasured(marked.present()));
    System.out.println("wrote " + document);
  }

  /** The rows of the same table that this run lacks, each with the date of its own run. */
  String notMeasured(String present) {
    int from = present.indexOf(head);
    if (from < 0) {
      return "";
    }
    String date = " (of " + present.split(";", 2)[0] + ")";
    StringBuilder kept = new StringBuilder();
    for (String row : present.substring(from + head.length()).lines().toList()) {
      String cell = row.substring(0, row.indexOf(" |"));
      String title = cell.replaceFirst(" \\(of \\d{4}-.*\\)$", "");
      if (rows.stream().noneMatch(measured -> measured.startsWith(title + " |"))) {
        kept.append('\n').append(cell.equals(title) ? title + date : cell);
        kept.append(row.substring(cell.length()));
      }
    }
    return kept.toString();
  }

  String text() throws IOException {
    return String.format(
        Locale.ROOT,
        "%s; %.0f %% of the CPU time went to other machines of the host.\n\n%s%s",
        conditions,
        WantedTime.now().stolenPercentSince(begun),
        head,
        String.join("\n", rows));
  }
}
