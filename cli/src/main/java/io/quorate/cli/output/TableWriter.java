package io.quorate.cli.output;

import io.quorate.cli.Shell;
import io.quorate.proto.bytes.ControlCharacters;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Streams rows as a text table. The first rows determine the column widths, so that a large result
 * is not held in memory; wider cells in later rows overflow their column.
 */
final class TableWriter<T> implements RowWriter<T> {
  /** The number of rows that are buffered to compute the column widths. */
  private static final int SAMPLE = 200;

  private static final String GAP = "  ";

  private record Line(List<String> cells, @Nullable String note) {}

  private final Shell shell;
  private final Table<T> table;
  private final List<Line> waiting = new ArrayList<>();
  private int[] widths = {};

  TableWriter(Shell shell, Table<T> table) {
    this.shell = shell;
    this.table = table;
  }

  @Override
  public void write(T row) {
    List<String> cells =
        table.columns().stream()
            .map(column -> ControlCharacters.escape(column.cell().apply(row)))
            .toList();
    Line line = new Line(cells, table.note().apply(row));
    if (widths.length > 0) {
      print(line);
      return;
    }
    waiting.add(line);
    if (waiting.size() == SAMPLE) {
      printWaiting();
    }
  }

  @Override
  public void end() {
    if (widths.length == 0 && !waiting.isEmpty()) {
      printWaiting();
    }
  }

  private void printWaiting() {
    List<String> headers = table.columns().stream().map(Table.Column::header).toList();
    int[] measured = new int[headers.size()];
    for (int i = 0; i < measured.length; i++) {
      measured[i] = length(headers.get(i));
      for (Line row : waiting) {
        measured[i] = Math.max(measured[i], length(row.cells().get(i)));
      }
    }
    widths = measured;
    print(headers);
    waiting.forEach(this::print);
    waiting.clear();
  }

  private void print(Line row) {
    print(row.cells());
    if (row.note() != null) {
      shell.out().println(" ".repeat(widths[0]) + GAP + ControlCharacters.escape(row.note()));
    }
  }

  private void print(List<String> cells) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < cells.size(); i++) {
      String cell = cells.get(i);
      String padding = " ".repeat(Math.max(0, widths[i] - length(cell)));
      boolean last = i == cells.size() - 1;
      line.append(i == 0 ? "" : GAP);
      if (table.columns().get(i).number()) {
        line.append(padding).append(cell);
      } else {
        line.append(Colours.state(shell, cell)).append(last ? "" : padding);
      }
    }
    shell.out().println(line);
  }

  private static int length(String cell) {
    return cell.codePointCount(0, cell.length());
  }
}
