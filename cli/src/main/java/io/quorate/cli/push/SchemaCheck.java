package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.DialectId;
import com.networknt.schema.path.NodePath;
import com.networknt.schema.resource.InputStreamSource;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.FileErrors;
import io.quorate.proto.file.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A JSON Schema, and the files that it applies to. It never uses the network. Not thread-safe. */
final class SchemaCheck {
  private final String argument;
  private final Path file;
  private final @Nullable NamePatterns names;
  private final Schema typed;
  private final Schema untyped;
  private boolean isUsed;

  /** Loads the schema of an argument {@code [GLOB=]FILE}. */
  SchemaCheck(String argument) throws IOException {
    this.argument = argument;
    int equals = argument.indexOf('=');
    names = equals < 0 ? null : new NamePatterns(List.of(argument.substring(0, equals)));
    file = Path.of(argument.substring(equals + 1));
    SourceNode root = read(file);
    try {
      SchemaLocation dialect =
          SchemaLocation.of(root.json().path("$schema").asText(DialectId.DRAFT_2020_12));
      List<String> errors = violations(registry(false).getSchema(dialect), root);
      if (!errors.isEmpty()) {
        throw CliException.error("invalid schema: " + errors.get(0));
      }
      SchemaLocation location = SchemaLocation.of(file.toUri().toString());
      typed = registry(false).getSchema(location, root.json());
      untyped = registry(true).getSchema(location, root.json());
      typed.initializeValidators();
    } catch (SchemaException | IllegalArgumentException e) {
      throw invalid(file, e);
    }
  }

  private static SchemaRegistry registry(boolean readsStringsAsTypes) {
    SchemaRegistryConfig config =
        SchemaRegistryConfig.builder()
            .locale(Locale.ENGLISH)
            .formatAssertionsEnabled(true)
            .typeLoose(readsStringsAsTypes)
            .build();
    return SchemaRegistry.withDefaultDialect(
        SpecificationVersion.DRAFT_2020_12,
        builder ->
            builder
                .schemaRegistryConfig(config)
                .resourceLoaders(loaders -> loaders.add(SchemaCheck::load)));
  }

  /** Returns null only for the standard's own schemas, which are in the library's jar. */
  private static @Nullable InputStreamSource load(AbsoluteIri iri) {
    if (iri.toString().startsWith("classpath:")) {
      return null;
    }
    return () -> {
      if (!iri.toString().startsWith("file:")) {
        throw new IOException(
            iri
                + " is never fetched; save it as a file, and refer to it by a relative path from a schema without a URL as $id");
      }
      return new ByteArrayInputStream(
          read(Path.of(URI.create(iri.toString()))).json().toString().getBytes(UTF_8));
    };
  }

  private static SourceNode read(Path file) throws IOException {
    List<SourceNode> documents =
        SourceFormat.of(file.toString())
            .orElse(SourceFormat.JSON)
            .parse(file.toString(), TextFile.read(file));
    if (documents.size() != 1) {
      throw CliException.error(file + " must have exactly one schema");
    }
    return documents.get(0);
  }

  private static CliException invalid(Path file, RuntimeException error) {
    Throwable cause = error;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return new CliException(
        ExitCode.ERROR,
        "invalid schema: "
            + file
            + ": "
            + (cause instanceof IOException io ? FileErrors.text(io) : cause.getMessage()),
        error);
  }

  /**
   * Whether the glob matches. Without a glob, the schema applies to the files that are parsed
   * anyway.
   */
  boolean appliesTo(String name, boolean isParsed) {
    return names == null ? isParsed : names.matches(name);
  }

  /** Returns the violations, each with its file and line. */
  List<String> check(SourceNode document, SourceFormat format) {
    isUsed = true;
    try {
      return violations(format.hasTypes() ? typed : untyped, document);
    } catch (SchemaException | IllegalArgumentException e) {
      throw invalid(file, e);
    } catch (StackOverflowError e) {
      throw new CliException(
          ExitCode.ERROR,
          "invalid schema: " + file + ": a $ref or a pattern recurses too deeply",
          e);
    }
  }

  private static List<String> violations(Schema schema, SourceNode document) {
    List<String> errors = new ArrayList<>();
    for (var violation : schema.validate(document.json())) {
      NodePath path = violation.getInstanceLocation();
      SourceNode node = document;
      for (int i = 0; i < path.getNameCount(); i++) {
        node = node.children().getOrDefault(path.getName(i), node);
      }
      if (violation.getProperty() != null) {
        node = node.children().getOrDefault(violation.getProperty(), node);
      }
      errors.add(node.line() + (path.getNameCount() == 0 ? "" : ": ") + violation);
    }
    return errors;
  }

  /** A mistyped glob must not switch the check off. */
  void requireUsed() {
    if (!isUsed) {
      throw CliException.error("--schema " + argument + " applies to no file");
    }
  }
}
