package io.quorate.cli.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.cli.Cli;
import io.quorate.cli.Shell;
import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.op.Limits;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class PushSourceTest {
  @TempDir Path home;

  private Path file(String name, byte[] bytes) throws IOException {
    Files.createDirectories(home.resolve(name).getParent());
    return Files.write(home.resolve(name), bytes);
  }

  private Path file(String name, String text) throws IOException {
    return file(name, text.getBytes(UTF_8));
  }

  private static Map<String, String> read(Path path, String... options) throws IOException {
    PushSource source =
        CommandLine.populateCommand(
            new PushSource(),
            Stream.concat(Stream.of(path.toString()), Stream.of(options)).toArray(String[]::new));
    Map<String, String> keys = new TreeMap<>();
    source
        .read("", Shell.ofProcess())
        .values()
        .forEach((key, value) -> keys.put(key.toStringUtf8(), new String(value, UTF_8)));
    return keys;
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void filesOfWindowsGiveTheSameKeys(Charset encoding) throws IOException {
    Map<String, String> files =
        Map.of(
            "a.env",
            "a=Köln\n",
            "a.properties",
            "a=Kö\\\n  ln\n",
            "a.yml",
            "a: Köln\n",
            "a.json",
            "{\"a\":\n\"Köln\"}");
    for (var one : files.entrySet()) {
      assertThat(
              read(
                  file(
                      one.getKey(),
                      ("\ufeff" + one.getValue().replace("\n", "\r\n")).getBytes(encoding))))
          .isEqualTo(Map.of("a", "Köln"));
    }
    assertThat(read(home)).isEqualTo(files);
  }

  @Test
  void valuesKeepTheirSpelling() throws IOException {
    assertThat(
            read(
                file(
                    "a.yaml",
                    "no: no\nx: &x {m: 010, v: 1.10}\ny: {<<: *x, v: ~}\nl: [1e3, []]\ne:\n")))
        .hasToString("{e=, l/0=1e3, l/1=[], no=no, x/m=010, x/v=1.10, y/m=010, y/v=~}");
    assertThat(read(file("a.json", "{\"a\":{\"b\":1.10,\"c\":1e99999999999},\"o\u0308\":null}")))
        .hasToString("{a/b=1.10, a/c=1e99999999999, ö=null}");
    assertThat(
            read(
                file(
                    ".env",
                    "# c\nexport A=pa#ss # c\n\nB='$A\n\\n'\nC = \"a\\\"\\n\" # c\nD=C:\\new\nE="),
                "--dialect=literal"))
        .isEqualTo(Map.of("A", "pa#ss", "B", "$A\n\\n", "C", "a\"\n", "D", "C:\\new", "E", ""));
  }

  @Test
  void aLongQuotedValueIsRead() throws IOException {
    assertThat(read(file(".env", "A=\"" + "x\\n".repeat(50_000) + "\"")))
        .containsEntry("A", "x\n".repeat(50_000));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "json|{;broken|invalid JSON",
        "json|{};{}|after the value",
        "json|{\"a\":1,;\"a\":2}|already set",
        "yaml|a: 1;a: 2|already set",
        "yaml|a: 1;b: [|invalid YAML",
        "yaml|a/b: 1;a: {b: 2}|also gives",
        "yaml|a: 1;b: !x|tag",
        "yaml|a: 1;b: &b [*b]|alias",
        "env|A=1;A=2|already set",
        "env|A=1;B=\"x|not closed",
        "env|A=1;B|NAME=value",
        "properties|a=1;a:2|already set",
        "properties|a=1;b=c:\\users|backslash",
        "properties|a=1;b=\\u12|hexadecimal"
      })
  void anErrorNamesItsFileAndLine(String format, String lines, String cause) {
    assertThatThrownBy(() -> read(file("a." + format, lines.replace(';', '\n'))))
        .hasMessageContainingAll("a." + format + ", line 2: ", cause, "nothing was changed");
  }

  @Test
  void allInvalidFilesAreReportedTogether() throws IOException {
    file("cart.json", "{broken");
    file("latin.conf", "a\nKöln".getBytes(StandardCharsets.ISO_8859_1));
    file("large", new byte[Limits.MAX_VALUE_BYTES + 1]);
    assertThatThrownBy(() -> read(home))
        .hasMessageContainingAll(
            "cart.json, line 1",
            "latin.conf, line 2: this is not UTF-8",
            "large: a value can have");
  }

  @Test
  void binaryAndRawFilesKeepTheirBytes() throws IOException {
    file("binary", "ab\0\r\n");
    file("t/a.json", "{{ x }}\r\n");
    assertThat(read(home, "--raw=t/*.json"))
        .isEqualTo(Map.of("binary", "ab\0\r\n", "t/a.json", "{{ x }}\r\n"));
  }

  @Test
  void theFilesOfToolsAreSkipped() throws IOException {
    for (String name :
        List.of(
            ".git/config", "d/a~", "d/.a.swp", ".quorate-x/a", "..2026/a", ".htaccess", "d/x.md")) {
      file(name, "1");
    }
    Files.createSymbolicLink(home.resolve("..data"), Path.of("..2026"));
    Files.createSymbolicLink(home.resolve("a"), Path.of("..data/a"));
    Files.createSymbolicLink(home.resolve(".#a"), Path.of("missing"));
    assertThat(read(home, "--exclude=*.md")).containsOnlyKeys("a", ".htaccess");
  }

  @ParameterizedTest
  @CsvSource({"../secret,leaves", ".git/config,leaves", "missing,broken link", ".,contains it"})
  void aLinkMustLeadToAPushedFile(String target, String cause) throws IOException {
    file("secret", "1");
    file("d/.git/config", "1");
    Files.createSymbolicLink(home.resolve("d/link"), Path.of(target));
    assertThatThrownBy(() -> read(home.resolve("d"))).hasMessageContaining(cause);
  }

  @Test
  void aSchemaChecksEachFormat() throws IOException {
    file("port.json", "{\"type\":\"integer\",\"maximum\":99}");
    Path schema = file("s.yaml", "properties: {port: {$ref: port.json}, land: {type: string}}");
    assertThat(read(file("d/a.yaml", "land: no\nport: 80"), "--schema=" + schema)).hasSize(2);
    assertThat(read(file("a.env", "port=80"), "--schema=" + schema)).hasSize(1);
    assertThatThrownBy(() -> read(file("a.env", "port=100"), "--schema=" + schema))
        .hasMessageContaining("line 1: /port");
    file("d/cart", "{\n\"port\":\"80\"}");
    assertThatThrownBy(() -> read(home.resolve("d"), "--schema=cart=" + schema))
        .hasMessageContaining("cart, line 2: /port");
    assertThatThrownBy(() -> read(home.resolve("d"), "--schema=typo=" + schema))
        .hasMessageContaining("applies to no file");
    assertThatThrownBy(
            () -> read(home.resolve("d"), "--schema=" + file("s.yaml", "required: port")))
        .hasMessageContaining("invalid schema");
  }

  @ParameterizedTest
  @ValueSource(strings = {"$ref", "$schema"})
  void aSchemaIsNeverFetched(String keyword) throws IOException {
    try (FakeGateway server = new FakeGateway()) {
      Path schema = file("s.yaml", keyword + ": " + server.url() + "/s.json");
      assertThatThrownBy(() -> read(file("a.json", "{}"), "--schema=" + schema))
          .hasMessageContaining("never fetched");
      assertThat(server.requests()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"C:\\new\\tools", "\\\\host\\temp", ".\\tools", "%HOME%\\new", "bin;d:\\temp"})
  void aWindowsPathIsNotReadAsEscapes(String path) throws IOException {
    assertThatThrownBy(() -> read(file(".env", "A=\"" + path + "\"")))
        .hasMessageContaining("single quotes");
    assertThatThrownBy(() -> read(file("a.properties", "A = " + path)))
        .hasMessageContaining("backslash twice");
    String doubled = path.replace("\\", "\\\\");
    assertThat(read(file(".env", "A='" + path + "'\nB=\"" + doubled + "\""), "--dialect=literal"))
        .isEqualTo(Map.of("A", path, "B", path));
    assertThat(read(file("a.properties", "A=" + doubled + "\\u00f6\nB:\\tPlan B:\\nx")))
        .isEqualTo(Map.of("A", path + "ö", "B", "\tPlan B:\nx"));
  }

  @Test
  void anEnvFileInADirectoryIsPushedOnlyOnRequest() throws IOException {
    file("d/a", "1");
    file("d/app/.env", "A=1");
    String directory = home.resolve("d").toString();
    try (FakeGateway gateway = new FakeGateway()) {
      Cli cli = Cli.signedIn(home, gateway);
      assertThat(cli.run("kv", "push", directory, "--prefix=c/", "--dry-run").err())
          .contains("error: ", "app/.env", "--with-env");
      assertThat(cli.run("kv", "push", directory, "--prefix=c/", "--dry-run", "--with-env").code())
          .isZero();
      assertThat(
              cli.run("kv", "push", directory, "--prefix=c/", "--dry-run", "--exclude=.env").err())
          .doesNotContain(".env files");
    }
  }
}
