package io.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.Limits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExportTest {
  /** In key order, as bytes; the last ones are what JSON, shells and encodings trip over. */
  private static final String CANONICAL =
      """
      {"key":" ","value":""}
      {"key":"\\"quoted\\\\\\"","value":"\\b\\t\\n\\f\\r\\u0000\\u001f\u007f/</script>"}
      {"key":"../..//%2F+?#&","value":"%00 %zz"}
      {"key":"a","value":"{\\"base64\\":\\"AAE=\\"}"}
      {"key":"a\\u0000b","value":"null"}
      {"key":"é","value":"é<LS><PS>\ufeff\ufffd"}
      {"key":"漢字","value":"𝄞😀"}
      {"key":"😀","value":"\uffff"}
      {"key":{"base64":"/w=="},"value":{"base64":"wK8="}}
      {"key":{"base64":"/wA="},"value":"text"}
      """
          // Javac takes these two for line ends and warns.
          .replace("<LS>", "\u2028")
          .replace("<PS>", "\u2029");

  @TempDir Path home;
  private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    cli = Cli.signedIn(home, gateway);
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  @Test
  void whatWasImportedComesBackByteForByte() throws IOException {
    gateway.pageRows(3);
    Path in = Files.writeString(home.resolve("in"), CANONICAL);
    assertThat(cli.run("kv", "import", in.toString()).code()).isZero();
    Cli.Result piped = cli.run("kv", "export");
    assertThat(piped.code()).as(piped.err()).isZero();
    assertThat(piped.out()).isEqualTo(CANONICAL);
    Path out = home.resolve("out");
    Cli.Result result = cli.run("kv", "export", "-o", out.toString());
    assertThat(result.err()).isEqualTo("exported 10 records into " + out + "\n");
    assertThat(out).hasContent(CANONICAL);
    assertThat(Files.readAllBytes(out)).isEqualTo(Files.readAllBytes(in));
    assertThat(home.resolve("out.partial")).doesNotExist();
  }

  @Test
  void anExportIsPrivateEvenIfAnOlderPartialFileIsNot() throws IOException {
    Path out = home.resolve("out");
    Files.setPosixFilePermissions(
        Files.createFile(home.resolve("out.partial")),
        PosixFilePermissions.fromString("rw-r--r--"));

    assertThat(cli.run("kv", "export", "-o", out.toString()).code()).isZero();

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(out)))
        .isEqualTo("rw-------");
  }

  @Test
  void anExportKeepsTheModeOfTheFileThatItReplaces() throws IOException {
    Path out = Files.createFile(home.resolve("out"));
    Files.setPosixFilePermissions(out, PosixFilePermissions.fromString("rw-r-----"));

    assertThat(cli.run("kv", "export", "-o", out.toString()).code()).isZero();

    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(out)))
        .isEqualTo("rw-r-----");
  }

  @Test
  void theLongestExportedLineIsImported() throws IOException {
    Path in =
        Files.writeString(
            home.resolve("in"),
            "{\"key\":\"k\",\"value\":\"" + "\\u0000".repeat(Limits.MAX_VALUE_BYTES) + "\"}\n");

    Cli.Result result = cli.run("kv", "import", in.toString(), "--dry-run");

    assertThat(result.code()).as(result.err()).isZero();
  }

  @Test
  void aPrefixIsEncoded() {
    gateway.store().put("a&b", "1");
    gateway.store().put("a", "2");
    assertThat(cli.run("kv", "export", "--prefix", "a&").out())
        .isEqualTo("{\"key\":\"a&b\",\"value\":\"1\"}\n");
  }

  @Test
  void nothingIsAnEmptyFile() {
    Path out = home.resolve("out");
    assertThat(cli.run("kv", "export", "-o", out.toString()).code()).isZero();
    assertThat(out).isEmptyFile();
  }

  @Test
  void anInterruptedExportContinuesAtItsMoment() throws IOException {
    for (int i = 0; i < 10; i++) {
      gateway.store().put("k" + i, "v");
    }
    gateway.pageRows(4);
    String whole = cli.run("kv", "export").out();
    // What an interruption after one page leaves, and a torn page behind it.
    Path out = home.resolve("out");
    String first = whole.lines().limit(4).reduce("", (a, b) -> a + b + "\n");
    Files.writeString(home.resolve("out.partial"), first + "{\"key\":\"torn");
    state()
        .save(
            new ExportState(
                source(), null, "m0-4", first.getBytes(StandardCharsets.UTF_8).length, 4, 0));
    gateway.store().put("k5x", "later");
    Cli.Result result = cli.run("kv", "export", "-o", out.toString());
    assertThat(result.err()).contains("continuing after 4 records");
    assertThat(Files.readString(out)).isEqualTo(whole);
    assertThat(home.resolve("out.export-state")).doesNotExist();
  }

  @Test
  void aMomentThatIsForgottenSaysSo() throws IOException {
    gateway.store().put("k", "v");
    Files.writeString(home.resolve("out.partial"), "");
    state().save(new ExportState(source(), null, "m9-4", 0, 0, 0));
    Cli.Result result = cli.run("kv", "export", "-o", home.resolve("out").toString());
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).contains("--restart");
    assertThat(cli.run("kv", "export", "-o", home.resolve("out").toString(), "--restart").code())
        .isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv export", "kv scan -o jsonl"})
  void theImportRejectsTheOutputOfAFailedExport(String command) throws IOException {
    gateway.store().put("a", "v");
    gateway.store().put("b", "v");
    gateway.pageRows(1);
    gateway.beforeRequest(request -> {
      if (request.contains("page_token")) {
        gateway.refuseNext(ErrorCode.PERMISSION_DENIED);
      }
    });
    Cli.Result failed = cli.run(command.split(" "));
    assertThat(failed.code()).isNotZero();
    assertThat(failed.out()).startsWith("{\"key\":\"a\"");

    Path file = Files.writeString(home.resolve("out"), failed.out());
    Cli.Result imported = cli.run("kv", "import", file.toString());
    assertThat(imported.code()).isEqualTo(1);
    assertThat(imported.err()).contains("this input is incomplete");
  }

  @Test
  void aFileAppearsOnlyWhenItIsComplete() {
    gateway.store().put("k", "v");
    gateway.refuseNext(ErrorCode.INTERNAL);
    Path out = home.resolve("out");
    assertThat(cli.run("kv", "export", "-o", out.toString()).code()).isEqualTo(1);
    assertThat(out).doesNotExist();
  }

  @Test
  void aTimeToLiveAndALeaseAreKeptAndLocksAreNot() throws IOException {
    byte[] value = "v".getBytes(StandardCharsets.UTF_8);
    put("short", value, new Entry.End(40, 0));
    put("hour", value, new Entry.End(3_600_000, 0));
    put("locks/{deploy}/681efb4fc14c0001", new byte[0], new Entry.End(-1, 0x681efb4fc14c0001L));
    put("workers/7", value, new Entry.End(3_600_000, 7312));
    Path out = home.resolve("out");
    Cli.Result exported = cli.run("kv", "export", "-o", out.toString());
    assertThat(exported.err())
        .isEqualTo(
            "exported 3 records into " + out + ", skipped 1 key of leases, locks and elections\n");
    assertThat(Files.readString(out).replaceAll("20[-0-9T:.]+Z", "TIME"))
        .isEqualTo(
            """
            {"key":"hour","value":"v","expires_in_ms":3600000,"expires_at":"TIME"}
            {"key":"short","value":"v","expires_in_ms":40,"expires_at":"TIME"}
            {"key":"workers/7","value":"v","expires_in_ms":3600000,"expires_at":"TIME","lease":"7312"}
            """);
    // ImportTest has the deadlines, which would make this test depend on its own speed.
    Files.writeString(out, Files.readString(out).replaceAll(",\"expires_at\":\"[^\"]+\"", ""));
    Path scanned = home.resolve("scanned");
    Files.writeString(scanned, cli.run("kv", "scan", "-o", "jsonl").out());
    for (Path file : List.of(out, scanned)) {
      gateway.store().all().forEach(row -> gateway.store().delete(row.key()));
      Cli.Result imported = cli.run("kv", "import", file.toString());
      assertThat(imported.code()).as("it skips the key with a lease").isEqualTo(ExitCode.CONFLICT);
      assertThat(gateway.store().all())
          .extracting(row -> row.end().expiresInMs())
          .containsExactly(3_600_000L, 1_000L);
    }
  }

  private void put(String key, byte[] value, Entry.End end) {
    gateway.store().put(key.getBytes(StandardCharsets.UTF_8), value, end);
  }

  private StateFile<ExportState> state() {
    return new StateFile<>(home.resolve("out.export-state"), ExportState.class, source(), null);
  }

  private String source() {
    return "token@" + gateway.url() + " ";
  }
}
