package io.quorate.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.Shell;
import java.io.PrintStream;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The output format options of all commands that print results. */
public final class OutputOptions {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      converter = FormatConverter.class,
      description = "table, json, jsonl (one object a line) or yaml (default: table).")
  @Nullable Format format;

  @Option(names = "--json", description = "The same as -o json.")
  boolean json;

  /** Returns the requested output format; null if none was given. */
  public @Nullable Format format() {
    return json ? Format.JSON : format;
  }

  /** Returns a writer that streams rows to stdout; the caller closes it. */
  public <T> RowWriter<T> rows(Shell shell, Table<T> table) {
    Format chosen = format();
    PrintStream out = shell.out();
    Function<T, JsonNode> json = table.json();
    return switch (chosen == null ? Format.TABLE : chosen) {
      case TABLE -> new TableWriter<>(shell, table);
      case JSON -> new DocumentWriter<>(out, DocumentWriter.JSON, json.andThen(JsonNode::toString));
      case JSONL -> new DocumentWriter<>(out, DocumentWriter.LINES, row -> json.apply(row) + "\n");
      case YAML -> new DocumentWriter<>(out, DocumentWriter.YAML, json.andThen(Yaml::sequenceItem));
    };
  }

  /** Prints all rows in the requested format. */
  public <T> void print(Shell shell, Table<T> table, Iterable<? extends T> rows) {
    RowWriter<T> writer = rows(shell, table);
    rows.forEach(writer::write);
    writer.end();
  }

  /** Prints one result: with {@code text} by default, or as JSON or YAML if requested. */
  public <T> void print(Shell shell, T result, Function<T, String> text) {
    Format chosen = format();
    switch (chosen == null ? Format.TABLE : chosen) {
      case TABLE -> shell.out().println(text.apply(EscapedResult.of(result)));
      case JSON -> shell.out().println(JsonOutput.tree(result).toPrettyString());
      case JSONL -> shell.out().println(JsonOutput.tree(result));
      case YAML -> shell.out().print(Yaml.document(JsonOutput.tree(result)));
    }
  }

  /** Parses a format name; the error lists the valid names. */
  static final class FormatConverter implements ITypeConverter<Format> {
    @Override
    public Format convert(String value) {
      for (Format format : Format.values()) {
        if (format.name().toLowerCase(Locale.ROOT).equals(value)) {
          return format;
        }
      }
      throw new TypeConversionException(
          "\"" + value + "\" is not one of table, json, jsonl and yaml");
    }
  }

  public boolean isJsonLines() {
    return format() == Format.JSONL;
  }
}
