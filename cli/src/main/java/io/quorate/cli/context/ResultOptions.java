package io.quorate.cli.context;

import io.quorate.cli.output.Format;
import io.quorate.cli.output.OutputOptions;
import io.quorate.cli.output.RowWriter;
import io.quorate.cli.output.Table;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/** {@link GatewayOptions} with an output format, for commands that print a result. */
public class ResultOptions extends GatewayOptions {
  @Mixin protected OutputOptions output = new OutputOptions();

  /** Returns the requested output format; null if none was given. */
  public @Nullable Format format() {
    return output.format();
  }

  /** Whether the output is for people, and not JSON or YAML. */
  public boolean printsText() {
    return format() == null || format() == Format.TABLE;
  }

  /** A writer of rows to stdout; the caller closes it. */
  public <T> RowWriter<T> rows(Table<T> table) {
    return output.rows(shell, table);
  }

  public <T> void print(Table<T> table, Iterable<? extends T> rows) {
    output.print(shell, table, rows);
  }

  /** Prints one result: with {@code text} by default, or as JSON or YAML if requested. */
  public <T> void print(T result, Function<T, String> text) {
    output.print(shell, result, text);
  }
}
