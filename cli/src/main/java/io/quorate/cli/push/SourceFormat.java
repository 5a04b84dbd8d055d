package io.quorate.cli.push;

import io.quorate.cli.CliException;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The formats of files with settings. */
enum SourceFormat {
  JSON(".*\\.json"),
  YAML(".*\\.ya?ml"),
  PROPERTIES(".*\\.properties"),
  ENV(".*\\.env|(.*/)?\\.env\\.[^/]*"),
  JSONC(".*\\.jsonc");

  private final Pattern names;

  SourceFormat(String names) {
    this.names = Pattern.compile(names, Pattern.CASE_INSENSITIVE);
  }

  static Optional<SourceFormat> of(String file) {
    return Stream.of(values()).filter(format -> format.names.matcher(file).matches()).findFirst();
  }

  /** Whether it has other values than strings. */
  boolean hasTypes() {
    return this == JSON || this == JSONC || this == YAML;
  }

  static void requireText(String file, String text) {
    if (text.indexOf('\0') >= 0) {
      throw CliException.error(file + ": " + TextFile.NOT_UTF_8);
    }
  }

  /** Returns the documents of a file. Only YAML can have none, or several. */
  List<SourceNode> parse(String file, String text) throws IOException {
    requireText(file, text);
    return switch (this) {
      case JSON -> List.of(JsonSource.parse(file, text));
      case JSONC -> List.of(JsonSource.parseWithComments(file, text));
      case YAML -> YamlSource.parse(file, text);
      case PROPERTIES -> List.of(PropertiesSource.parse(file, text));
      case ENV -> List.of(EnvSource.parse(file, text, EnvDialect.LITERAL));
    };
  }
}
