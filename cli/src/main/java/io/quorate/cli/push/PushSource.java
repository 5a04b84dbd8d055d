package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.cli.FileErrors;
import io.quorate.cli.Shell;
import io.quorate.cli.UsageChecks;
import io.quorate.cli.output.Units;
import io.quorate.proto.file.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The options that name the files of a push. It reads and checks them all, without a cluster.
 * Single-use.
 */
final class PushSource {
  private static final int MAX_ERRORS = 50;
  private static final int MAX_FILE_BYTES = 8 << 20;
  private static final int MAX_SHOWN_FILES = 5;
  private static final String DOTNET_SETTINGS = "appsettings*.json";

  @Parameters(
      paramLabel = "DIR|FILE",
      description = "A directory, a file of settings, or - for standard input.")
  String input;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "The format of FILE: env, properties, yaml or json (default: by its name).")
  @Nullable SourceFormat format;

  @Option(
      names = "--dialect",
      paramLabel = "READER",
      description =
          "Read a .env FILE as compose, node or python does (default: fail where they differ), or as literal text.")
  @Nullable EnvDialect dialect;

  @Option(
      names = "--jsonc",
      paramLabel = "GLOB",
      description = "Allow comments and trailing commas in these JSON files of DIR. Repeatable.")
  List<String> jsoncNames = new ArrayList<>();

  @Option(
      names = "--schema",
      paramLabel = "[GLOB=]FILE",
      description =
          "Check the matching files against a JSON Schema (default: all JSON and YAML files). Repeatable.")
  List<String> schemaArguments = new ArrayList<>();

  @Option(
      names = "--exclude",
      paramLabel = "GLOB",
      description = "Neither write nor delete the keys with these names. Repeatable.")
  List<String> exclusions = new ArrayList<>();

  @Option(
      names = "--with-env",
      description = "Push the .env files of DIR too, which often have secrets.")
  boolean takesEnvFiles;

  @Option(
      names = "--raw",
      paramLabel = "GLOB",
      description = "Store these files of DIR byte for byte, without any check. Repeatable.")
  List<String> rawNames = new ArrayList<>();

  private final List<SchemaCheck> schemas = new ArrayList<>();
  private final Set<String> errors = new LinkedHashSet<>();

  DesiredKeys read(String prefix, Shell shell) throws IOException {
    UsageChecks.check(
        !input.isEmpty(), "the name of the directory is empty; for the current one, give .");
    UsageChecks.check(!exclusions.contains(""), "--exclude is empty; name the keys, or omit it");
    for (String argument : schemaArguments) {
      schemas.add(new SchemaCheck(argument));
    }
    Path path = Path.of(input);
    DesiredKeys keys;
    try {
      keys =
          Files.isDirectory(path) ? directory(path, prefix, shell) : settings(path, prefix, shell);
    } catch (CliException e) {
      throw e.exitCode() == ExitCode.USAGE
          ? e
          : invalid(e.exitCode(), Stream.of(String.valueOf(e.getMessage())));
    }
    if (!errors.isEmpty()) {
      throw invalid(
          ExitCode.ERROR,
          Stream.concat(
              errors.stream().limit(MAX_ERRORS),
              errors.size() > MAX_ERRORS ? Stream.of("and more") : Stream.empty()));
    }
    schemas.forEach(SchemaCheck::requireUsed);
    return keys;
  }

  private static CliException invalid(int exitCode, Stream<String> errors) {
    return new CliException(exitCode, "invalid files; nothing was changed:")
        .followedBy(errors.map("  "::concat).toList());
  }

  private DesiredKeys directory(Path root, String prefix, Shell shell) throws IOException {
    UsageChecks.check(format == null, "--format is for one file, not for a directory");
    UsageChecks.check(dialect == null, "--dialect is for one .env file, not for a directory");
    NamePatterns jsonc =
        new NamePatterns(Stream.concat(Stream.of(DOTNET_SETTINGS), jsoncNames.stream()).toList());
    NamePatterns excluded =
        new NamePatterns(
            Stream.concat(NamePatterns.IGNORED.stream(), exclusions.stream()).toList());
    NamePatterns raw = new NamePatterns(rawNames);
    int converted = 0;
    SourceDirectory listing = SourceDirectory.list(root, excluded);
    Map<String, Path> files = listing.files();
    Set<String> ignored = listing.ignored();
    DesiredKeys keys = new DesiredKeys(prefix, listing::leavesOut);
    if (!ignored.isEmpty()) {
      shell.say(
          "note: skipped %s that git ignores: %s"
              .formatted(Units.count(ignored.size(), "file"), firstOf(ignored)));
    }
    checkEnvFiles(files.keySet(), shell);
    for (Map.Entry<String, Path> entry : files.entrySet()) {
      String file = entry.getValue().toString();
      try {
        if (Files.size(entry.getValue()) > MAX_FILE_BYTES) {
          throw DesiredKeys.oversized(file);
        }
        byte[] bytes = Files.readAllBytes(entry.getValue());
        byte[] value =
            raw.matches(entry.getKey()) ? bytes : checked(file, entry.getKey(), bytes, jsonc);
        converted += Arrays.equals(bytes, value) ? 0 : 1;
        keys.add(file, entry.getKey(), value);
      } catch (CliException e) {
        errors.add(String.valueOf(e.getMessage()));
      } catch (IOException e) {
        errors.add(FileErrors.text(e));
      }
      if (errors.size() > MAX_ERRORS) {
        break;
      }
    }
    if (converted > 0) {
      shell.say(
          "note: converted "
              + Units.count(converted, "file")
              + " to plain UTF-8 with LF; --raw keeps the bytes");
    }
    return keys;
  }

  /** A hidden one is usually personal. One such as {@code prod.env} is usually meant. */
  private void checkEnvFiles(Set<String> names, Shell shell) {
    List<String> found =
        names.stream().filter(name -> name.matches("(?s)(.*/)?\\.env(\\.[^/]*)?")).toList();
    if (!found.isEmpty() && !takesEnvFiles) {
      throw CliException.conflict(
          ".env files often have secrets, and this push includes "
              + firstOf(found)
              + "; skip them with --exclude GLOB, or add --with-env");
    }
    List<String> named =
        names.stream()
            .filter(name -> SourceFormat.of(name).equals(Optional.of(SourceFormat.ENV)))
            .toList();
    if (!named.isEmpty() && !takesEnvFiles) {
      shell.say(
          "warning: .env files often have secrets, and this push includes "
              + firstOf(named)
              + "; --exclude GLOB skips files");
    }
  }

  private static String firstOf(Collection<String> names) {
    return names.stream().limit(MAX_SHOWN_FILES).collect(Collectors.joining(", "))
        + (names.size() > MAX_SHOWN_FILES ? " and more" : "");
  }

  /** Returns the value for a file of a directory. */
  private byte[] checked(String file, String name, byte[] bytes, NamePatterns jsonc)
      throws IOException {
    Optional<SourceFormat> known = SourceFormat.of(name);
    boolean isParsed =
        known.filter(its -> its == SourceFormat.JSON || its == SourceFormat.YAML).isPresent();
    if (!isParsed && schemas.stream().noneMatch(schema -> schema.appliesTo(name, false))) {
      return FileContent.normalized(file, bytes);
    }
    String text = TextFile.decode(file + ", ", bytes);
    SourceFormat named = known.orElse(SourceFormat.JSON);
    SourceFormat its =
        named == SourceFormat.JSON && jsonc.matches(name) ? SourceFormat.JSONC : named;
    documents(its, file, text).forEach(document -> validate(document, its, name, isParsed));
    return text.getBytes(UTF_8);
  }

  private DesiredKeys settings(Path path, String prefix, Shell shell) throws IOException {
    String file = Shell.isStream(path) ? "the input" : input;
    byte[] bytes;
    try (InputStream in = Shell.isStream(path) ? shell.in() : Files.newInputStream(path)) {
      bytes = in.readNBytes(MAX_FILE_BYTES + 1);
    }
    UsageChecks.check(
        rawNames.isEmpty(),
        "--raw is for a directory; `quorate kv put` stores one file as one key");
    SourceFormat its =
        Optional.ofNullable(format)
            .or(() -> SourceFormat.of(input))
            .orElseThrow(() ->
                CliException.usage(
                    "the format of "
                        + file
                        + " is unknown; give --format, or store it as one key with `quorate kv put`"));
    if (bytes.length > MAX_FILE_BYTES) {
      throw CliException.error(
          file + " is larger than " + Units.bytes(MAX_FILE_BYTES) + "; use `quorate kv import`");
    }
    SourceNode root =
        new SettingsParser(file, shell::say, errors::add)
            .parse(TextFile.decode(file + ", ", bytes), its, dialect);
    validate(root, its, String.valueOf(path.getFileName()), true);
    DesiredKeys keys = new DesiredKeys(prefix, new NamePatterns(exclusions)::matches);
    if (root.json().isArray()) {
      keys.addList("");
    }
    flatten(root, "", keys);
    return keys;
  }

  /** An empty YAML file counts as an empty mapping, so that a schema can reject it. */
  private static List<SourceNode> documents(SourceFormat format, String file, String text)
      throws IOException {
    List<SourceNode> documents;
    try {
      documents = format.parse(file, text);
    } catch (CliException e) {
      if (format != SourceFormat.JSON) {
        throw e;
      }
      // This fails with any error that the option would leave.
      SourceFormat.JSONC.parse(file, text);
      throw new CliException(
          e.exitCode(),
          e.getMessage() + "; if its reader allows comments and trailing commas, add --jsonc GLOB",
          e);
    }
    return documents.isEmpty() ? List.of(SourceNode.object(new SourceLine(file, 1))) : documents;
  }

  private void validate(SourceNode document, SourceFormat its, String name, boolean isParsed) {
    schemas.stream()
        .filter(schema -> schema.appliesTo(name, isParsed))
        .forEach(schema -> errors.addAll(schema.check(document, its)));
  }

  private static void flatten(SourceNode parent, String folder, DesiredKeys keys) {
    parent
        .children()
        .forEach((name, node) -> {
          if (name.isEmpty() || name.matches("(?s)\\h.*|.*\\h|.*[\\p{Cc}\\x{200b}\\x{feff}].*")) {
            throw node.line()
                .error("the name is empty, or has an invisible character such as a no-break space");
          }
          if (node.json().isPojo()) {
            throw node.line()
                .error("a key can't store a YAML tag; quote a value that begins with !");
          }
          if (!UTF_8.newEncoder().canEncode(name + "=" + node.text())) {
            throw node.line().error("an escape gives half of a Unicode surrogate pair");
          }
          String path = folder + Normalizer.normalize(name, Normalizer.Form.NFC);
          if (node.json().isArray() || node.json().isNull()) {
            keys.addList(path + "/");
          }
          if (node.children().isEmpty()) {
            keys.add(node.line().toString(), path, node.text().getBytes(UTF_8));
          } else {
            flatten(node, path + "/", keys);
          }
        });
  }
}
