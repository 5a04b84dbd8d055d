package io.quorate.cli.push;

import io.quorate.cli.UsageChecks;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses a file whose settings become keys. The application's own parser never sees that file, so
 * this one warns or fails where they may disagree. Single-use.
 */
final class SettingsParser {
  private static final int MAX_WARNINGS = 50;

  private final String file;
  private final Consumer<String> log;
  private final Consumer<String> errors;
  private int warnings;

  SettingsParser(String file, Consumer<String> log, Consumer<String> errors) {
    this.file = file;
    this.log = log;
    this.errors = errors;
  }

  SourceNode parse(String text, SourceFormat format, @Nullable EnvDialect dialect)
      throws IOException {
    UsageChecks.check(
        dialect == null || format == SourceFormat.ENV, "--dialect is only for a .env file");
    SourceFormat.requireText(file, text);
    SourceNode root =
        switch (format) {
          case JSON, JSONC -> JsonSource.parseWithComments(file, text);
          case YAML -> yaml(text);
          case PROPERTIES -> PropertiesSource.parse(file, text);
          case ENV ->
              dialect == null
                  ? EnvSource.parseAndCompare(file, text, errors)
                  : EnvSource.parse(file, text, dialect);
        };
    if (!root.json().isObject()) {
      throw root.line().error("expected names with values, not a list or a single value");
    }
    return root;
  }

  private SourceNode yaml(String text) {
    List<SourceNode> documents = YamlSource.parse(file, text);
    if (documents.size() > 1) {
      throw documents
          .get(1)
          .line()
          .error(
              "a second YAML document begins; "
                  + Ambiguities.SPRING_ADVICE
                  + "; otherwise push each document separately");
    }
    Ambiguities.inYaml(file, text, this::warn);
    return documents.isEmpty() ? SourceNode.object(new SourceLine(file, 1)) : documents.get(0);
  }

  private void warn(String message) {
    warnings++;
    if (warnings <= MAX_WARNINGS) {
      log.accept("warning: " + message);
    } else if (warnings == MAX_WARNINGS + 1) {
      log.accept("warning: " + file + " has more such lines");
    }
  }
}
