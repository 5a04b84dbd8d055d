package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.quorate.cli.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class FileDialectsTest {
  private static final String COMMENTED = "{\n// why\n\"a\": /* so */ [\"http://x\",],\n}";

  @TempDir Path home;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();

  private Path file(String name, String text) throws IOException {
    return Files.writeString(home.resolve(name), text);
  }

  private Map<String, String> read(Path path, String... options) throws IOException {
    PushSource source = new PushSource();
    new CommandLine(source)
        .parseArgs(
            Stream.concat(Stream.of(path.toString()), Stream.of(options)).toArray(String[]::new));
    PrintStream out = new PrintStream(log, true, UTF_8);
    Map<String, String> keys = new TreeMap<>();
    source
        .read("", new Shell(Map.of("TOKEN", "x"), InputStream.nullInputStream(), out, out, ""))
        .values()
        .forEach((key, value) -> keys.put(key.toStringUtf8(), new String(value, UTF_8)));
    return keys;
  }

  static List<Arguments> values() {
    return List.of(
        arguments("literal", "${H}", "${H}"),
        arguments("compose", "\"${H}:$H $$H \\$H\"", "db:db $H $H"),
        arguments("compose", "'${H}\\''", "${H}'"),
        arguments("compose", "${E:-a},${E-b},${X:-${H}},${H:+c},${X+d},${H:?e}", "a,,db,c,,db"),
        arguments("node", "`room #4\n${H}` # c", "room #4\n${H}"),
        arguments("node", "pa#ss", "pa"),
        arguments("node", "\"a\\n\\t\\\"\"", "a\n\\t\\\""),
        arguments("node", "'C:\\dir\\'", "C:\\dir\\"),
        arguments("python", "'${H} $H a\\'b'", "db $H a'b"),
        arguments("python", "${E:-a},${X:-b} # c", ",b"));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("values")
  void aDialectGivesItsReadersValue(String dialect, String spelled, String value)
      throws IOException {
    assertThat(read(file(".env", "H=db\nE=\nV=" + spelled), "--dialect=" + dialect))
        .containsEntry("V", value);
    assertThat(log.size()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "${secret}, compose and python, false",
    "$secret, compose, true",
    "`secret #4`, node, true",
    "secret#4, node, true"
  })
  void withoutADialectADisputedValueFails(String spelled, String others, boolean quotesHelp)
      throws IOException {
    Path file = file(".env", "A=\"5 $\\n\" # c\nV=" + spelled);

    assertThatThrownBy(() -> read(file))
        .message()
        .hasLineCount(2)
        .contains("line 2: V ", "because " + others + " would", "--dialect")
        .doesNotContain("secret")
        .matches(message -> message.contains("single quotes") == quotesHelp);
  }

  @Test
  void singleQuotesNeedNoDialect() throws IOException {
    assertThat(read(file(".env", "V='$secret#4'"))).containsEntry("V", "$secret#4");
  }

  @ParameterizedTest
  @ValueSource(strings = {"${TOKEN}", "$PATH", "${LATER}", "${E:?}", "${E"})
  void aReferenceWithoutAValueNamesItsLine(String spelled) {
    assertThatThrownBy(
            () -> read(file(".env", "E=\nV=" + spelled + "\nLATER=1"), "--dialect=compose"))
        .hasMessageContainingAll("line 2: ", "refer");
  }

  @Test
  void expansionsAndErrorsAreBounded() throws IOException {
    Path doubling =
        file(
            ".env",
            IntStream.range(0, 99)
                .mapToObj(i -> "V%s=${V%s}${V%s}".formatted(i + 1, i, i))
                .collect(Collectors.joining("\n", "V0=x\n", "")));
    assertThatThrownBy(() -> read(doubling, "--dialect=python"))
        .hasMessageContaining("too much text");
    assertThatThrownBy(() -> read(doubling)).message().hasLineCount(52).endsWith("and more");
  }

  @Test
  void aDialectIsOnlyForOneEnvFile() {
    assertThatThrownBy(() -> read(home, "--dialect=node")).hasMessageContaining(".env file");
    assertThatThrownBy(() -> read(file("a.json", "{}"), "--dialect=node"))
        .hasMessageContaining(".env file");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.json", "a.jsonc"})
  void aFileOfSettingsMayHaveComments(String name) throws IOException {
    assertThat(read(file(name, COMMENTED))).isEqualTo(Map.of("a/0", "http://x"));
  }

  @Test
  void aStoredFileMayHaveCommentsOnlyIfItsReaderAllowsThem() throws IOException {
    file("appsettings.Production.json", COMMENTED);
    file("template.jsonc", "{{ x }}");
    file("cart.json", COMMENTED);
    assertThatThrownBy(() -> read(home))
        .hasMessageContainingAll("cart.json, line 2", "--jsonc")
        .hasMessageNotContaining("appsettings");
    assertThat(read(home, "--jsonc=cart.json")).hasSize(3).containsEntry("cart.json", COMMENTED);
  }

  @Test
  void severalDocumentsLeadToSpringsFormatForFiles() {
    assertThatThrownBy(() -> read(file("application.yml", "a: 1\n---\na: 2")))
        .hasMessageContainingAll("line 3", "quorate.config.format=files");
    assertThatThrownBy(() -> read(file("a.properties", "#----\n#---\na=1")))
        .hasMessageContainingAll("line 2", "quorate.config.format=files");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "yaml|a: {? x: \"😀{?y\"};b: [?page]|the ? is dropped",
        "yaml|a: &x u&v:w;b: &db:main 1|anchor"
      })
  void aLineOnWhichReadersDisagreeGetsAWarning(String format, String lines, String cause)
      throws IOException {
    read(file("a." + format, lines.replace(';', '\n')));
    assertThat(log.toString(UTF_8)).hasLineCount(1).contains("warning: ", "line 2: ", cause);
  }
}
