package io.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports through a gateway without bulk writes. {@link BulkImportTest} repeats them with those.
 */
class ImportTest {
  @TempDir Path home;
  FakeGateway gateway;
  Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    gateway.firstChangeAt(null);
    // The scan for the undo command must not use up the refusals that are meant for writes.
    gateway.respond("/v1/kv", "{\"items\":[],\"revisions\":{\"g1\":7}}");
    cli = Cli.signedIn(home, gateway);
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  @Test
  void allLinesArriveInFullBatches() throws IOException {
    Path file = numbered(4_500);
    Cli.Result result = cli.run("kv", "import", file.toString());
    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.out()).startsWith("imported 4,500 records in ");
    assertThat(result.err())
        .hasLineCount(1)
        .containsPattern(": quorate kv revert( --prefix k0000\\d*){1,8} --before g1:7\n$");
    assertThat(gateway.batchSizes()).containsExactlyInAnyOrder(1_000, 1_000, 1_000, 1_000, 500);
    assertThat(gateway.store().text("k00004499")).isEqualTo("v4499");
    assertThat(state(file)).doesNotExist();
  }

  @Test
  void theUndoNamesOnlyTheImportedKeys() throws IOException {
    assertThat(undoOf(Stream.of("users/ada", "-x", "users/ada/mail", "config/db")))
        .isEqualTo("--prefix=-x --prefix config/db --prefix users/ada");
    assertThat(gateway.lastBody()).contains("\"prefixes\":[\"-x\",\"config/db\",\"users/ada\"]");
  }

  @Test
  void theUndoOfManyKeysMergesTheClosestOnes() throws IOException {
    Stream<String> keys =
        IntStream.range(0, 160).mapToObj(i -> Integer.toHexString(i % 16) + "/dir/" + i);

    assertThat(undoOf(keys)).matches("(--prefix \\p{XDigit}/dir/ ?){16}");
  }

  @Test
  void theUndoOfBinaryKeysIsHexadecimal() throws IOException {
    assertThat(undoOf(Stream.of("\\u0001a", "b"))).isEqualTo("--hex-key --prefix 0161 --prefix 62");
  }

  @Test
  void theUndoCoversAllKeysOnlyIfARevertCannotHaveEnoughPrefixes() throws IOException {
    assertThat(undoOf(IntStream.range(0, 65).mapToObj("\\u%04x"::formatted)))
        .isEqualTo("--all-keys");
  }

  /** The options that select the keys of the printed undo. */
  private String undoOf(Stream<String> keys) throws IOException {
    String lines =
        keys.map("{\"key\":\"%s\",\"value\":\"v\"}\n"::formatted).collect(Collectors.joining());
    return importText(lines).err().replaceAll("(?s).*kv revert (.*) --before .*", "$1");
  }

  @Test
  void theUndoHasATimeIfVersionsAreKept() throws IOException {
    gateway.firstChangeAt("2030-01-02T03:04:05.678Z");
    assertThat(cli.run("kv", "import", numbered(2).toString()).err())
        .endsWith("--before 2030-01-02T03:04:05.678Z\n");
    assertThat(gateway.lastBody()).contains("g1:7", "\"limit\":0");
  }

  @Test
  void equalValuesBelowAPrefixAreSkipped() throws IOException {
    gateway.store().put("app/a", "1");
    gateway.store().put("app/b", "old");
    String map = "{\"a\":\"1\",\"b\":\"2\",\"c\":\"3\"}";
    assertThat(
            importText(map, "--map", "--prefix=app/", "--skip-equal", "--dry-run", "--diff").err())
        .contains("update app/b", "-old", "+2", "create app/c")
        .doesNotContain("app/a");

    assertThat(importText(map, "--map", "--prefix=app/", "--skip-equal").out())
        .contains("imported 2 records", "skipped 1 equal value");
    assertThat(version("app/a")).isEqualTo(1);
    assertThat(gateway.store().text("app/b")).isEqualTo("2");
  }

  @Test
  void directoriesAreForPushAndPull() {
    assertThat(cli.run("kv", "import", home.toString()).err()).contains("quorate kv push");
    assertThat(cli.run("kv", "export", "-o", home + "/out/").err()).contains("quorate kv pull");
    assertThat(cli.run("kv", "export", "-o", home.toString()).err()).contains("quorate kv pull");
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void linesOfOneKeyTakeEffectInTheirOrder() throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 300; i++) {
      lines.append("{\"key\":\"same%s\",\"value\":\"%s\"}\n".formatted(i % 100, i));
    }
    gateway.refuseNext(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(importText(lines.toString()).code()).isZero();
    for (int i = 0; i < 100; i++) {
      assertThat(gateway.store().text("same" + i)).isEqualTo(Integer.toString(200 + i));
    }
  }

  @Test
  void everyLineOfAKeyIsWrittenAlsoAcrossWindows() throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 4_900; i++) {
      lines.append("{\"key\":\"same%s\",\"value\":\"%s\"}\n".formatted(i % 700, i));
    }
    assertThat(importText(lines.toString()).out()).startsWith("imported 4,900 records");
    for (int i = 0; i < 700; i++) {
      assertThat(gateway.store().text("same" + i)).isEqualTo(Integer.toString(4_200 + i));
      assertThat(version("same" + i)).isEqualTo(7);
    }
  }

  @Test
  void aResumedImportSkipsTheAcknowledgedRequestsOfItsWindow() throws IOException {
    Path file = numbered(8_000);
    gateway.beforeBatch(number -> {
      if (number == 6) {
        gateway.refuseNext(ErrorCode.PERMISSION_DENIED);
      }
    });
    assertThat(cli.run("kv", "import", file.toString(), "--connections", "1").code()).isEqualTo(4);
    assertThat(gateway.store().size()).isEqualTo(6_000);
    gateway.bulk().expire();
    assertThat(cli.run("kv", "import", file.toString()).err())
        .isEqualTo("continuing after line 4000\n");
    assertWrittenOnce(8_000);
  }

  @Test
  void aKeyKeepsItsTtlOfAtLeastASecond() throws IOException {
    importText(
        """
        {"key":"a","value":"1","expires_in_ms":90000}
        {"key":"b","value":"1","expires_in_ms":0}
        {"key":"c","value":"1"}
        """);
    assertThat(List.of("a", "b", "c"))
        .map(key -> gateway.store().get(key.getBytes(StandardCharsets.UTF_8)).end().expiresInMs())
        .containsExactly(90_000L, 1_000L, -1L);
  }

  @Test
  void whatAScanPrintsAndBlankLinesAreFine() throws IOException {
    String lines =
        """
        {"key":"a","value":"1","mod_revision":7,"create_revision":7,"version":1}\r

         \s
        {"value":{"base64":"AAE="},"key":{"base64":"/w=="}}\
        """;
    assertThat(importText(lines).out()).startsWith("imported 2 records");
    assertThat(gateway.store().get(new byte[] {-1}).value()).containsExactly(0, 1);
  }

  @Test
  void aSkippedKeyWithALeaseIsAnError() throws IOException {
    Cli.Result result =
        importText(
            """
            {"key":"a","value":"1"}
            {"key":"token","value":"2","lease":"7"}
            """);
    assertThat(result.code()).isEqualTo(6);
    assertThat(result.err()).contains("record 2");
  }

  @Test
  void aKeyKeepsItsDeadline() throws IOException {
    String record =
        "{\"key\":\"%s\",\"value\":\"1\",\"expires_in_ms\":86400000,\"expires_at\":\"%s\"}\n";
    Cli.Result result =
        importText(
            record.formatted("past", Instant.now().minusSeconds(1))
                + record.formatted("soon", Instant.now().plusSeconds(3_600)));

    assertThat(result.err()).contains("skipped 1 key whose expires_at has passed");
    assertThat(gateway.store().all())
        .singleElement()
        .satisfies(row -> assertThat(row.end().expiresInMs()).isBetween(1L, 3_600_000L));
  }

  /** Exports once held the places of locks and elections, but not their leases. */
  @Test
  void aLockOfAnOlderExportIsNotHeldForEver() throws IOException {
    String lines =
        """
        {"key":"locks/{deploy}/681efb4fc14c0001","value":""}
        {"key":"elections/{x\\ny}/681efb4fc14c0001","value":"me"}
        {"key":"locks/{deploy}/uses","value":"7"}
        """;
    Cli.Result result = importText(lines);
    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.out())
        .startsWith("imported 1 record")
        .endsWith(", skipped 2 keys of leases, locks and elections\n");
    assertThat(gateway.store().text("locks/{deploy}/uses")).isEqualTo("7");
    assertThat(gateway.store().size()).isEqualTo(1);
  }

  @Test
  void anotherEncodingIsRejectedBeforeAnythingIsWritten() throws IOException {
    String lines = "{\"key\":\"a\",\"value\":\"1\"}\n{\"key\":\"b\",\"value\":\"café\"}\n";
    Path file = home.resolve("from-windows");
    Files.write(file, lines.getBytes(Charset.forName("windows-1252")));
    assertThat(cli.run("kv", "import", file.toString()).err())
        .contains(file + ", line 2: this is not UTF-8; save the text as UTF-8");
    byte[] utf16 = lines.getBytes(StandardCharsets.UTF_16LE);
    assertThat(cli.runWith(Arrays.copyOf(utf16, utf16.length - 1), "kv", "import", "-").err())
        .contains("begins as UTF-16LE, but is damaged or truncated");
    assertThat(gateway.store().size()).isZero();
  }

  @Test
  void utf16IsReadFromFilesAndPipes() throws IOException {
    Path file = home.resolve("from-powershell");
    for (Charset charset : List.of(StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
      for (String mark : List.of("", "\ufeff")) {
        String value = charset + mark + "é😀".repeat(30_000);
        String record = "{\"key\":\"a\",\"value\":\"" + value + "\"}\r\n";
        Files.write(file, (mark + record).getBytes(charset));
        assertThat(cli.run("kv", "import", file.toString()).code()).isZero();
        assertThat(cli.run("kv", "get", "a").out()).isEqualTo(value);
        byte[] map = (mark + "{\"b\": \"" + value + "\"}").getBytes(charset);
        assertThat(cli.runWith(map, "kv", "import", "-", "--map").code()).isZero();
        assertThat(cli.run("kv", "get", "b").out()).isEqualTo(value);
      }
    }
  }

  @Test
  void textOfAnotherFormatGetsTheFormatsThatAreRead() throws IOException {
    for (String text : List.of("db:\n  host: a\n", "DB_HOST=a\n", "key,value\n", "\"a\",\"1\"\n")) {
      assertThat(importText(text).err()).contains("line 1: ", "NDJSON", "not YAML, CSV or .env");
    }
    assertThat(
            cli.runWith("db: a".getBytes(StandardCharsets.UTF_8), "kv", "import", "-", "--map")
                .err())
        .contains("not YAML, CSV or .env");
  }

  @Test
  void aByteOrderMarkAndAllLineEndsAreFine() throws IOException {
    StringBuilder lines = new StringBuilder("\ufeff");
    for (int i = 0; i < 20_000; i++) {
      lines.append("{\"key\":\"k%s\",\"value\":\"v\"}".formatted(i));
      lines.append(i % 3 == 0 ? "\r" : i % 3 == 1 ? "\r\n" : "\n");
    }
    Cli.Result result = importText(lines + "nonsense");
    assertThat(result.err()).contains("line 20001: ");
    assertThat(importText(lines.toString()).code()).isZero();
    assertThat(gateway.store().size()).isEqualTo(20_000);
  }

  @Test
  void aBadLineStopsAndIsNamed() throws IOException {
    Path file =
        write(
            """
            {"key":"a","value":"1"}
            {"key":"b","val":"2"}
            {"key":"c","value":"3"}
            """);
    assertThat(cli.run("kv", "import", file.toString()).err())
        .contains("line 2", "nothing was written");
    assertThat(gateway.store().size()).isZero();
    // A pipe can't be checked first.
    Cli.Result result =
        cli.runWith(
            Files.readAllBytes(file), "kv", "import", "-", "--state", file + ".import-state");
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("error: line 2: unknown member \"val\"");
    assertThat(result.err()).contains("written up to line 1");
    assertThat(gateway.store().text("a")).isEqualTo("1");
    assertThat(gateway.store().text("c")).isNull();
    // Once the line is mended the same command goes on.
    Files.writeString(file, Files.readString(file).replace("val\"", "value\""));
    assertThat(cli.run("kv", "import", file.toString()).code()).isZero();
    assertThat(gateway.store().size()).isEqualTo(3);
  }

  @Test
  void badLinesCanBePassedOver() throws IOException {
    gateway.refuseKeys(key -> key.equals("k3") ? ErrorCode.INVALID_ARGUMENT : null);
    Cli.Result result =
        importText(
            """
            {"key":"k1","value":"1"}
            nonsense
            {"key":"","value":""}
            {"key":"k3","value":"3"}
            {"key":"k4","value":"\\ud800"}
            {"key":"k5","value":"5"} x
            {"key":"k6","value":"6"}
            """,
            "--keep-going",
            "--json");
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.out()).contains("\"imported\" : 2").contains("\"rejected\" : 5");
    assertThat(result.err())
        .contains("line 2: expected {", "malformed JSON at column ", ": x is not a JSON value")
        .contains("line 3: the key has 0 bytes")
        .contains("line 4: invalid_argument")
        .contains("line 5: a string has an unpaired surrogate")
        .contains("line 6: ");
  }

  @Test
  void troubleThatPassesIsRetried() throws IOException {
    AtomicInteger refused = new AtomicInteger();
    gateway.refuseKeys(key ->
        key.endsWith("7") && refused.incrementAndGet() <= 150
            ? (refused.get() % 2 == 0 ? ErrorCode.NOT_LEADER : ErrorCode.OUTCOME_UNKNOWN)
            : null);
    gateway.refuseNext(ErrorCode.TOO_MANY_REQUESTS).refuseNext(ErrorCode.UNAVAILABLE);
    Cli.Result result = cli.run("kv", "import", numbered(2_000).toString());
    assertThat(result.code()).as(result.err()).isZero();
    assertThat(gateway.store().size()).isEqualTo(2_000);
  }

  @Test
  void troubleThatStaysIsExitCode5AndTheRestCanFollow() throws IOException {
    Path file = numbered(3_000);
    gateway.refuseKeys(key -> key.equals("k00001500") ? ErrorCode.UNAVAILABLE : null);
    Cli.Result result =
        cli.run("kv", "import", file.toString(), "--retry-for", "1", "--connections", "1");
    assertThat(result.code()).isEqualTo(5);
    assertThat(result.err())
        .contains("written up to line 1000; the same command resumes")
        .contains("the cluster rejects writes: unavailable: as the test wants it")
        .doesNotContain("Is the cluster running");
    gateway.refuseKeys(key -> null);
    int before = gateway.batchSizes().size();
    Cli.Result rest = cli.run("kv", "import", file.toString(), "--json");
    assertThat(rest.err()).isEqualTo("continuing after line 1000\n");
    assertThat(rest.out()).contains("\"imported\" : 2000").contains("\"resumed_at_line\" : 1000");
    assertThat(gateway.batchSizes().size() - before).isEqualTo(2);
    assertThat(gateway.store().size()).isEqualTo(3_000);
    assertThat(state(file)).doesNotExist();
  }

  @Test
  void anotherInputOrTargetIsNotContinued() throws IOException {
    Path file = numbered(3_000);
    gateway.refuseKeys(key -> key.equals("k00001500") ? ErrorCode.INVALID_ARGUMENT : null);
    assertThat(cli.run("kv", "import", file.toString(), "--connections", "1").code()).isEqualTo(1);
    gateway.refuseKeys(key -> null);
    Cli otherTenant =
        Cli.signedIn(home, gateway)
            .with("QUORATE_TENANT", "other")
            .with("QUORATE_TOKEN", "token-other");
    assertThat(otherTenant.run("kv", "import", file.toString()).code()).isEqualTo(6);
    String text = Files.readString(file);
    Files.writeString(file, text.replace("v17\"", "v18\""));
    Cli.Result other = cli.run("kv", "import", file.toString());
    assertThat(other.code()).isEqualTo(6);
    assertThat(other.err()).contains("differ from those already imported");
    assertThat(cli.run("kv", "import", file.toString(), "--restart").code()).isZero();
    assertThat(gateway.store().size()).isEqualTo(3_000);
  }

  @Test
  void standardInputWithAState() throws IOException {
    byte[] lines = Files.readAllBytes(numbered(1_200));
    Path kept = home.resolve("s");
    assertThat(cli.runWith(lines, "kv", "import", "-", "--state", kept.toString()).code()).isZero();
    assertThat(gateway.store().size()).isEqualTo(1_200);
    assertThat(kept).doesNotExist();
  }

  @Test
  void largeValuesMakeSmallBatches() throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 12; i++) {
      lines.append("{\"key\":\"k%s\",\"value\":\"%s\"}\n".formatted(i, "\\u0001".repeat(600_000)));
    }
    assertThat(importText(lines.toString()).code()).isZero();
    assertThat(gateway.store().size()).isEqualTo(12);
    assertThat(gateway.batchSizes()).allMatch(size -> size == 1);
  }

  @Test
  void aStateThatCannotBeWrittenDoesNotStopTheImport() throws IOException {
    Path file = numbered(3_000);
    gateway.refuseKeys(key -> key.equals("k00001500") ? ErrorCode.INVALID_ARGUMENT : null);
    String state = file.resolve("state").toString();
    Cli.Result result =
        cli.run("kv", "import", file.toString(), "--state", state, "--connections", "1");
    assertThat(result.err())
        .containsOnlyOnce("warning: can't save progress in " + state)
        .contains("error: line 1501: invalid_argument");
    gateway.refuseKeys(key -> null);
    assertThat(cli.run("kv", "import", file.toString(), "--state", state).code()).isZero();
  }

  @Test
  void aDryRunWritesNothing() throws IOException {
    Cli.Result result = importText("{\"key\":\"a\",\"value\":\"1\"}\nbad\n", "--dry-run");
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.out()).isEqualTo("1 record would be imported, 1 line rejected\n");
    assertThat(gateway.store().size()).isZero();
  }

  @Test
  void aMissingFileSaysSo() {
    Cli.Result result = cli.run("kv", "import", home.resolve("none").toString());
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("there is no such file");
  }

  void assertWrittenOnce(int count) {
    assertThat(gateway.store().size()).isEqualTo(count);
    for (int i = 0; i < count; i++) {
      assertThat(version(String.format(Locale.ROOT, "k%08d", i))).as("key %s", i).isOne();
    }
  }

  private long version(String key) {
    return gateway.store().get(key.getBytes(StandardCharsets.UTF_8)).version();
  }

  Cli.Result importText(String text, String... options) throws IOException {
    String[] args = new String[options.length + 3];
    args[0] = "kv";
    args[1] = "import";
    args[2] = write(text).toString();
    System.arraycopy(options, 0, args, 3, options.length);
    return cli.run(args);
  }

  private Path write(String text) throws IOException {
    return Files.writeString(home.resolve("in.ndjson"), text);
  }

  Path numbered(int count) throws IOException {
    return numbered(home.resolve("in.ndjson"), count);
  }

  static Path numbered(Path file, int count) throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < count; i++) {
      lines.append(String.format(Locale.ROOT, "{\"key\":\"k%08d\",\"value\":\"v%d\"}\n", i, i));
    }
    return Files.write(file, lines.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static Path state(Path file) {
    return file.resolveSibling(file.getFileName() + ".import-state");
  }
}
