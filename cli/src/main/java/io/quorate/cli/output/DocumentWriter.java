package io.quorate.cli.output;

import java.io.PrintStream;
import java.util.function.Function;

/**
 * Streams rows as JSON, JSON lines or YAML.
 *
 * @param <T> a row
 */
final class DocumentWriter<T> implements RowWriter<T> {
  /**
   * The prefix, separator and suffix around the rows.
   *
   * @param empty the whole document when there are no rows
   */
  record Frame(String start, String between, String end, String empty) {}

  /** The API's list format, with one row per line for readability. */
  static final Frame JSON = new Frame("{\"items\":[\n  ", ",\n  ", "\n]}\n", "{\"items\":[]}\n");

  static final Frame YAML = new Frame("items:\n", "", "", "items: []\n");
  static final Frame LINES = new Frame("", "", "", "");

  private final PrintStream out;
  private final Frame frame;
  private final Function<T, String> text;
  private boolean any;

  DocumentWriter(PrintStream out, Frame frame, Function<T, String> text) {
    this.out = out;
    this.frame = frame;
    this.text = text;
  }

  @Override
  public void write(T row) {
    out.print((any ? frame.between() : frame.start()) + text.apply(row));
    any = true;
  }

  @Override
  public void end() {
    out.print(any ? frame.end() : frame.empty());
  }
}
