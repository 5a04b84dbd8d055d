package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Limits;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports of the files of etcd and Consul, directly and through {@code kv convert}. */
class ForeignImportTest {
  private static final String ETCD =
      "{'header':{},'kvs':[{'key':'YQ==','value':'MQ=='}],'count':1}";
  private static final String CONSUL = "[{'key':'b','flags':0,'value':'Mg=='}]";

  @TempDir Path home;
  @TempDir Path scratch;
  private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    cli = Cli.signedIn(home, gateway).with("TMPDIR", scratch.toString());
    recentChanges("");
  }

  private void recentChanges(String items) {
    gateway.respond(
        "/v1/changes", "{\"complete_since\":\"2026-01-01T00:00:00Z\",\"items\":[" + items + "]}");
  }

  @AfterEach
  void stop() {
    gateway.close();
    assertThat(scratch).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(strings = {"etcd-3.4-snapshot.db.gz", "etcd-3.4-get.json.gz"})
  void importsTheCompressedFilesOfEtcd(String name) throws IOException {
    try (InputStream in = getClass().getResourceAsStream(name)) {
      Cli.Result result = cli.runWith(in.readAllBytes(), "kv", "import", "-");

      assertThat(result.code()).as(result.err()).isEqualTo(ExitCode.CONFLICT);
      assertThat(result.out()).contains("imported 324 records", "skipped 1 key of leases");
      assertThat(gateway.store().text("app/0003")).isEqualTo("new 3");
    }
  }

  @Test
  void aSnapshotDoesNotEraseTheHistoryOfAnEmptiedTenantUnasked() throws IOException {
    recentChanges(
        """
        {"modified_at":"2026-01-01T00:00:00Z","modified_by":{"user":"ci"},"keys":[{"key":"gone","revision":9,"version":0}]}\
        """);
    try (InputStream in = getClass().getResourceAsStream("etcd-3.4-snapshot.db.gz")) {
      assertThat(cli.runWith(in.readAllBytes(), "kv", "import", "-").code())
          .isEqualTo(ExitCode.CONFIRMATION_NEEDED);
    }
    assertThat(gateway.requests()).doesNotContain("POST /v1/compact");
  }

  @Test
  void importsAllExportsOfAFile() throws IOException {
    String later = ETCD.replace("MQ==", "Mw==");
    Cli.Result result = importJson(String.join("\n", ETCD, CONSUL, "[]", later));

    assertThat(result.code()).as(result.err()).isZero();
    assertThat(gateway.store().text("a")).isEqualTo("3");
    assertThat(gateway.store().text("b")).isEqualTo("2");
  }

  @Test
  void importsAnArrayOfRecords() throws IOException {
    Cli.Result result =
        importJson(
            "[\n {'key':'a','value':'one two','expires_in_ms':600000.0},\n {'key':'b','value':{'base64':'Mg=='},'expires_in_ms':null}\n]");

    assertThat(result.code()).as(result.err()).isZero();
    assertThat(result.err()).doesNotContain("warning");
    assertThat(gateway.store().text("a")).isEqualTo("one two");
    assertThat(gateway.store().text("b")).isEqualTo("2");
  }

  @Test
  void warnsOfAnArrayWhoseValuesMayBeBase64() throws IOException {
    assertThat(importJson("[{'key':'a','value':'Mg=='}]").err())
        .contains("warning: the values are imported as text");
    assertThat(gateway.store().text("a")).isEqualTo("Mg==");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{'key':'b'}]|line 2, column 1: no \"value\"",
        "{'key':'b','value':'','expires_in_ms':0.5}]|must be an integer",
        "null]|line 2, column 1: expected",
        "{'key':'b','value':NaN}]|NaN is not a JSON value",
        "{'key':'b','value':''}|the JSON ends too early",
        "{'key':'b','value':''}][]|unexpected text after the array"
      })
  void aMistakeInAnArrayIsLocatedAndNothingIsWritten(String rest, String error) throws IOException {
    Cli.Result result = importJson("[{'key':'a','value':'1'},\n" + rest);

    assertThat(result.code()).isOne();
    assertThat(result.err())
        .contains("line 2", error)
        .doesNotContain("JsonReadFeature", "REDACTED");
    assertThat(gateway.requests()).noneMatch(request -> request.startsWith("POST"));
  }

  @Test
  void importsAllMembersOfAGzipFile() throws IOException {
    ByteArrayOutputStream both = new ByteArrayOutputStream();
    both.write(gzip(json("{'key':'a','value':'1'}\n")));
    both.write(gzip(json("{'key':'b','value':'2'}\n")));

    assertThat(cli.run("kv", "import", write(both.toByteArray())).out()).startsWith("imported 2 ");
  }

  static Stream<Arguments> incomplete() throws IOException {
    byte[] compressed = gzip(json(ETCD));
    byte[] tar = Arrays.copyOf("meta.json".getBytes(UTF_8), 1024);
    System.arraycopy("ustar".getBytes(UTF_8), 0, tar, 257, 5);
    return Stream.of(
        Arguments.of("etcd reports 2", json(ETCD.replace("'count':1", "'more':true,'count':2"))),
        Arguments.of("etcd reports more", json(ETCD.replace("'count':1", "'more':true"))),
        Arguments.of("etcd reports 3", json("{'header':{},'count':'3'}")),
        Arguments.of("without --keys-only", json(ETCD + ETCD.replace(",'value':'MQ=='", ""))),
        Arguments.of("truncated", json(ETCD.substring(0, ETCD.length() - 1))),
        Arguments.of("truncated", json(CONSUL.replace("]", ","))),
        Arguments.of("line 2", json(CONSUL + "\nError querying Consul agent")),
        Arguments.of("a record is not an object", json(CONSUL.replace("]", ",null]"))),
        Arguments.of("\"value\" is not a string", json(CONSUL.replace("'Mg=='", "2"))),
        Arguments.of("\"value\" is not base64", json(CONSUL.replace("Mg==", "a b"))),
        Arguments.of("a record has no \"value\"", json(CONSUL.replace("value", "val"))),
        Arguments.of(
            "several Consul namespaces", json(CONSUL + CONSUL.replace("}", ",'namespace':'x'}"))),
        Arguments.of("truncated gzip", Arrays.copyOf(compressed, compressed.length - 1)),
        Arguments.of("a snapshot of Consul", gzip(tar)),
        Arguments.of("etcd's v2 store", new byte[] {8, -1, -1, 1, 0x12, 1, 0}));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("incomplete")
  void anIncompleteFileFailsAsAWhole(String cause, byte[] content) throws IOException {
    assertFailsAsAWhole(write(content), cause);
  }

  @Test
  void aDatabaseWithoutKeysOfEtcdFails() throws IOException {
    assertFailsAsAWhole(
        BoltFile.write(home.resolve("raft.db"), "logs", 5, i -> "k").toString(),
        "Consul's raft.db");
    assertFailsAsAWhole(
        BoltFile.write(home.resolve("v2.db"), "key", 0, i -> "k").toString(), "v2 API");
  }

  @Test
  void aMissingFileFailsThePipe() {
    assertFailsAsAWhole(home.resolve("none").toString(), "there is no such file");
  }

  private void assertFailsAsAWhole(String file, String cause) {
    Cli.Result converted = cli.run("kv", "convert", file);
    assertThat(converted.code()).isEqualTo(1);
    assertThat(converted.err()).contains(cause);
    Cli.Result piped = cli.runWith(converted.out().getBytes(UTF_8), "kv", "import", "-");
    assertThat(piped.code()).isEqualTo(1);
    assertThat(piped.err()).contains("`kv convert` failed");
    Cli.Result direct = cli.run("kv", "import", file);
    assertThat(direct.code()).isEqualTo(1);
    assertThat(direct.err()).contains(cause);
    assertThat(gateway.store().size()).isZero();
  }

  @Test
  void anArrayOfPlainRecordsIsNotDecodedAsBase64() throws IOException {
    assertThat(importJson("[{'key':'a','flags':0,'value':''},{'key':'b','value':'true'}]").err())
        .contains("has no \"flags\"");
    assertThat(gateway.store().size()).isZero();
  }

  /** A failed export leaves an empty file, but so does the export of an empty tenant. */
  @Test
  void anEmptyFileGetsAWarning() throws IOException {
    Cli.Result result = importJson("");

    assertThat(result.code()).isZero();
    assertThat(result.err()).contains("has no records; check that its export succeeded");
  }

  @Test
  void emptyValuesCanBeAllowed() throws IOException {
    String file = write(json(ETCD.replace(",'value':'MQ=='", "")));

    assertThat(cli.run("kv", "import", file, "--allow-empty-values").code()).isZero();
    assertThat(gateway.store().text("a")).isEmpty();
  }

  @Test
  void reportsWhatItLeavesOut() throws IOException {
    String large = Base64.getEncoder().encodeToString(new byte[Limits.MAX_VALUE_BYTES + 1]);
    String flagged = CONSUL.replace("'flags':0", "'flags':18446744073709551615");
    String file = write(json(flagged + ETCD.replace("MQ==", large)));
    assertFailsAsAWhole(file, "too large: key \"a\"");

    Cli.Result result = cli.run("kv", "import", file, "--skip-oversized", "--json");

    assertThat(result.code()).isZero();
    assertThat(result.err()).contains("left out 1 key above", "Consul flags of 1 key");
    assertThat(result.out())
        .contains("\"imported\" : 1", "\"oversized\" : 1", "\"flags_dropped\" : 1");
  }

  @Test
  void theImportOfASnapshotResumes() throws IOException {
    String file = BoltFile.write(home.resolve("db"), "key", 5_000, i -> "k" + i % 3_000).toString();
    gateway.refuseKeys(key -> key.equals("k500") ? ErrorCode.INVALID_ARGUMENT : null);
    assertThat(cli.run("kv", "import", file, "--connections", "1").code()).isEqualTo(1);
    gateway.refuseKeys(key -> null);

    assertThat(cli.run("kv", "import", file).err()).isEqualTo("continuing after line 1000\n");
    assertThat(gateway.store().size()).isEqualTo(3_000);
    assertThat(gateway.store().text("k500")).isEqualTo("3500");
  }

  @Test
  @SlowTest
  @Tag(Suite.CLIENTS)
  void theKeysOfASnapshotNeedNotFitInTheHeap() throws Exception {
    String prefix = "/registry/pods/" + "x".repeat(60);
    Path file = BoltFile.write(home.resolve("db"), "key", 250_000, i -> prefix + i);
    ProcessBuilder command = cli.process("kv", "import", file.toString(), "--dry-run");
    command.command().add(1, "-Xmx24m");
    Process process = command.redirectErrorStream(true).start();

    assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
        .contains("250,000 records would be imported");
    assertThat(process.waitFor()).isZero();
  }

  private Cli.Result importJson(String text) throws IOException {
    return cli.run("kv", "import", write(json(text)));
  }

  private String write(byte[] content) throws IOException {
    return Files.write(home.resolve("export"), content).toString();
  }

  private static byte[] json(String text) {
    return text.replace('\'', '"').getBytes(UTF_8);
  }

  private static byte[] gzip(byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    }
    return bytes.toByteArray();
  }
}
