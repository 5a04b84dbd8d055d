package io.quorate.system.bench.age;

import static io.quorate.system.harness.ResultTable.cell;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Objects;

/** Draws a small chart for each figure, with a line for each system. All axes begin at zero. */
final class TrendPlot {
  private static final List<String> COLORS = List.of("#0b62c4", "#c26a00");
  private static final int COLUMNS = 3;
  private static final int CELL_WIDTH = 290;
  private static final int CELL_HEIGHT = 130;
  private static final int WIDTH = 207;
  private static final int HEIGHT = 75;

  private TrendPlot() {}

  static String svg(List<AgeingSystem> systems) {
    List<String> titles = List.copyOf(systems.get(0).trends().keySet());
    int rows = (titles.size() + COLUMNS - 1) / COLUMNS;
    StringBuilder svg =
        new StringBuilder(
            cell(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='11'>%n",
                COLUMNS * CELL_WIDTH, rows * CELL_HEIGHT + 35));
    svg.append("<rect width='100%' height='100%' fill='white'/>\n");
    for (int i = 0; i < systems.size(); i++) {
      svg.append(
          cell(
              "<text x='%d' y='20' font-size='14' fill='%s'>— %s</text>%n",
              60 + 100 * i, COLORS.get(i), systems.get(i).name()));
    }
    for (int i = 0; i < titles.size(); i++) {
      String title = titles.get(i);
      List<Trend> lines =
          systems.stream()
              .map(system -> system.trends().get(title))
              .filter(Objects::nonNull)
              .toList();
      svg.append(
          cell(
              "<g transform='translate(%d %d)'>%n%s</g>%n",
              60 + i % COLUMNS * CELL_WIDTH, 60 + i / COLUMNS * CELL_HEIGHT, chart(title, lines)));
    }
    return svg.append("</svg>\n").toString();
  }

  private static String chart(String title, List<Trend> lines) {
    double highest = lines.stream().flatMapToDouble(Trend::values).max().orElseThrow();
    double top =
        BigDecimal.valueOf(highest * 1.1).round(new MathContext(2, RoundingMode.UP)).doubleValue();
    StringBuilder chart =
        new StringBuilder()
            .append(cell("<text y='-10' font-weight='bold'>%s</text>%n", title))
            .append(cell("<path d='M0 0V%dH%d' fill='none' stroke='#999'/>%n", HEIGHT, WIDTH))
            .append(label(-5, 6, Trend.format(top)))
            .append(label(-5, HEIGHT, "0"))
            .append(label(4, HEIGHT + 14, "1"))
            .append(label(WIDTH, HEIGHT + 14, "tenth 10"));
    for (int i = 0; i < lines.size(); i++) {
      chart.append(
          cell("<polyline fill='none' stroke='%s' stroke-width='2' points='", COLORS.get(i)));
      for (int tenth = 1; tenth <= Trend.TENTHS; tenth++) {
        chart.append(
            cell(
                " %d,%.1f",
                (tenth - 1) * WIDTH / (Trend.TENTHS - 1),
                HEIGHT * (1 - lines.get(i).at(tenth) / top)));
      }
      chart.append("'/>\n");
    }
    return chart.toString();
  }

  private static String label(int right, int y, String text) {
    return cell("<text x='%d' y='%d' text-anchor='end' fill='#555'>%s</text>%n", right, y, text);
  }
}
