package io.quorate.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Defines the output of a result's rows: table columns and JSON.
 *
 * @param note a text of any length, which is printed below its row; null for none
 * @param json converts a row to JSON
 */
public record Table<T>(
    List<Column<T>> columns,
    Function<T, ? extends @Nullable String> note,
    Function<T, JsonNode> json) {

  /** A column; numbers are right-aligned. */
  record Column<T>(String header, boolean number, Function<T, String> cell) {}

  public Table {
    columns = List.copyOf(columns);
  }

  /** Creates a table whose rows use the default JSON serialization. */
  public static <T> Table<T> of(Class<T> rows) {
    return Table.<T>of(JsonOutput::tree);
  }

  public static <T> Table<T> of(Function<T, JsonNode> json) {
    return new Table<>(List.of(), row -> null, json);
  }

  /** Adds a text column; null is shown as a dash. */
  public Table<T> text(String header, Function<T, ? extends @Nullable String> cell) {
    return with(
        new Column<>(header, false, row -> Objects.requireNonNullElse(cell.apply(row), "-")));
  }

  /** Adds a numeric column; null is shown as a dash. */
  public Table<T> number(String header, Function<T, ? extends @Nullable Number> cell) {
    return with(new Column<>(header, true, row -> Objects.toString(cell.apply(row), "-")));
  }

  /** Adds a line below each row, for a text that would make a column too wide. */
  public Table<T> withNote(Function<T, ? extends @Nullable String> text) {
    return new Table<>(columns, text, json);
  }

  private Table<T> with(Column<T> column) {
    List<Column<T>> more = new ArrayList<>(columns);
    more.add(column);
    return new Table<>(more, note, json);
  }
}
