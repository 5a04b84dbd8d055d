package io.quorate.cli.main;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.cli.Cli;
import io.quorate.cli.CliException;
import io.quorate.cli.Shell;
import io.quorate.cli.output.OutputOptions;
import io.quorate.cli.output.StatusLine;
import io.quorate.cli.output.Table;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;

/** A user's text stays text, in all output but the data that a script asks for. */
final class EscapedOutputTest {
  private static final Path SOURCES = Path.of("src/main/java/io/quorate/cli");
  private static final String RAT = Character.toString(0x1f400);
  private static final String TEXT =
      new String(new int[] {'a', 0x1b, '\n', '\r', 0x7f, 0x9b, 0x2028, 0x202e, 'é'}, 0, 9) + RAT;
  private static final String SHOWN =
      String.join("\\", "a", "u001b", "n", "r", "u007f", "u009b", "u2028", "u202eé") + RAT;

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  private record Named(String name) {}

  private record Nested(List<Map<String, Named>> items) {}

  private Shell shell(String terminals) {
    PrintStream stream = new PrintStream(bytes, true, UTF_8);
    return new Shell(Map.of(), InputStream.nullInputStream(), stream, stream, terminals);
  }

  private static OutputOptions format(String name) {
    return CommandLine.populateCommand(new OutputOptions(), "-o", name);
  }

  private String written() {
    return bytes.toString(UTF_8);
  }

  @Test
  void aMessageIsOneLine() {
    shell("").say(TEXT);

    assertThat(written()).isEqualTo(SHOWN + "\n");
  }

  @Test
  void aProgressLineIsOneLine() {
    new StatusLine(shell("2")).show(TEXT);

    assertThat(written()).isEqualTo("\r\033[K" + SHOWN);
  }

  @Test
  void anErrorHasOnlyItsOwnLines(@TempDir Path home) {
    assertThat(CliException.error(TEXT).followedBy(List.of(TEXT))).hasMessage(SHOWN + "\n" + SHOWN);
    assertThat(new Cli(home).run("version", TEXT).err())
        .startsWith("error: unexpected argument " + SHOWN + "\n");
  }

  @Test
  void aRowAndItsNoteAreOneLineEach() {
    Table<Named> table = Table.of(Named.class).text("NAME", Named::name).withNote(Named::name);

    format("table").print(shell(""), table, List.of(new Named(TEXT)));

    assertThat(written().lines().map(String::strip)).containsExactly("NAME", SHOWN, SHOWN);
  }

  @Test
  void aDescriptionHasOnlyItsOwnLines() {
    format("table")
        .print(
            shell(""),
            new Nested(List.of(Map.of("key", new Named(TEXT)))),
            nested -> "first\n" + nested.items().getFirst().values().iterator().next().name());

    assertThat(written()).isEqualTo("first\n" + SHOWN + "\n");
  }

  @Test
  void jsonKeepsTheValue() throws IOException {
    format("jsonl").print(shell(""), new Named(TEXT), Named::name);

    assertThat(written().replace("é" + RAT, "")).matches("[ -~]+\n");
    assertThat(new ObjectMapper().readTree(written()).path("name").asText()).isEqualTo(TEXT);
  }

  @Test
  void yamlKeepsTheValue() {
    List<String> values = List.of(TEXT, "a" + Character.toString(0x202e) + "b", "two\nlines");

    format("yaml").print(shell(""), values, String::valueOf);

    assertThat(written().replace("é" + RAT, "")).matches("[ -~\n]+");
    assertThat(new Yaml().<List<String>>load(written())).isEqualTo(values);
  }

  @Test
  void aScriptGetsDataAsItIs() {
    shell("02").data().print(TEXT);

    assertThat(written()).isEqualTo(TEXT);
  }

  @Test
  void aTerminalGetsDataEscaped() {
    PrintStream data = shell("1").data();

    for (byte next : TEXT.getBytes(UTF_8)) {
      data.write(next);
    }

    assertThat(written()).isEqualTo(SHOWN.replace("\\n", "\n"));
  }

  @Test
  void noCommandWritesAroundTheEscaping() throws IOException {
    // The parser prints only its help, and the package process has only warnings with numbers.
    assertThat(
            filesWith(
                "System\\s*\\.(out|err|console)\\b|FileDescriptor\\.|\\.std(out|err)\\(\\)|\\bIO\\.print|printStackTrace\\(\\)|console\\s*\\.(printf|format|writer)"))
        .filteredOn(file -> !file.startsWith("process/"))
        .containsExactlyInAnyOrder("Shell.java", "main/QuorateCli.java");
    assertThat(filesWith("shell\\s*\\.data\\(\\)"))
        .containsExactlyInAnyOrder(
            "WholeFile.java",
            "audit/AuditCommand.java",
            "bulk/ConvertCommand.java",
            "bulk/ExportCommand.java",
            "kv/DiffCommand.java",
            "kv/GetCommand.java");
  }

  private static List<String> filesWith(String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<String> found = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
        if (pattern.matcher(Files.readString(file)).find()) {
          found.add(SOURCES.relativize(file).toString());
        }
      }
    }
    return found;
  }
}
