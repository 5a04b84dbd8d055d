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
 * @param json converts a row to JSON
 */
public record Table<T>(List<Column<T>> columns, Function<T, JsonNode> json) {

  /** A column; numbers are right-aligned. */
  record Column<T>(String header, boolean number, Function<T, String> cell) {}

  public Table {
    columns = List.copyOf(columns);
  }

  /** Creates a table whose rows use the default JSON serialization. */
  public static <T> Table<T> of(Class<T> rows) {
    return new Table<>(List.of(), JsonOutput::tree);
  }

  public static <T> Table<T> of(Function<T, JsonNode> json) {
    return new Table<>(List.of(), json);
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

  private Table<T> with(Column<T> column) {
    List<Column<T>> more = new ArrayList<>(columns);
    more.add(column);
    return new Table<>(more, json);
  }
}
