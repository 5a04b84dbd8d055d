package io.quorate.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.ExitCode;
import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports and exports whose tenant has changed since they were interrupted. */
class ChangedTargetTest {
  private static final int RECORDS = 1_500;

  @TempDir Path home;
  @AutoClose private FakeGateway gateway;
  private Cli cli;
  private String input;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    cli = Cli.signedIn(home, gateway);
    input = ImportTest.numbered(home.resolve("in"), RECORDS).toString();
  }

  @Test
  void anImportIntoOtherDataMustStartOver() {
    gateway.dataId("first");
    interruptImport();
    gateway.dataId("second");

    Cli.Result resumed = cli.run("kv", "import", input);

    assertThat(resumed.code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(resumed.err()).contains("created again", "--restart");
    assertThat(cli.run("kv", "import", input, "--restart").out()).startsWith("imported 1,500");
  }

  @Test
  void aReleasedImportStateResumesIfSomeOfItsKeysExist() throws IOException {
    interruptReleasedImport();
    gateway.store().delete("k00000999".getBytes(UTF_8));

    assertThat(cli.run("kv", "import", input).err()).isEqualTo("continuing after line 1000\n");
  }

  @Test
  void aReleasedImportStateDoesNotResumeIntoAnEmptyTenant() throws IOException {
    interruptReleasedImport();
    gateway.store().all().forEach(row -> gateway.store().delete(row.key()));

    assertThat(cli.run("kv", "import", input).code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(gateway.store().size()).isZero();
  }

  @Test
  void aReleasedImportStateResumesWithAWarningIfTheUserCannotRead() throws IOException {
    interruptReleasedImport();
    gateway.refuseNext(ErrorCode.PERMISSION_DENIED);

    assertThat(cli.run("kv", "import", input).err()).contains("warning: can't verify");
    assertThat(gateway.store().size()).isEqualTo(RECORDS);
  }

  @Test
  void anExportOfOtherDataDoesNotResume() throws IOException {
    assertThat(resumeExport(",\"data_id\":\"first\"").code()).isEqualTo(ExitCode.CONFLICT);
    assertThat(home.resolve("out")).doesNotExist();
  }

  @Test
  void aReleasedExportStateStartsOver() throws IOException {
    assertThat(resumeExport("").err()).contains("starting over");
    assertThat(home.resolve("out")).hasContent("{\"key\":\"k\",\"value\":\"v\"}");
  }

  private void interruptImport() {
    gateway.refuseKeys(key -> key.equals("k00001200") ? ErrorCode.PERMISSION_DENIED : null);
    assertThat(cli.run("kv", "import", input).err()).contains("written up to line 1000");
    gateway.refuseKeys(key -> null);
  }

  private void interruptReleasedImport() throws IOException {
    gateway.dataId("first");
    interruptImport();
    Path state = Path.of(input + ".import-state");
    Files.writeString(state, Files.readString(state).replace("\"data_id\":\"first\",", ""));
    assertThat(state).content().doesNotContain("data_id");
  }

  private Cli.Result resumeExport(String dataIdMember) throws IOException {
    gateway.dataId("second");
    gateway.store().put("k", "v");
    Files.writeString(home.resolve("out.partial"), "old\n");
    Files.writeString(
        home.resolve("out.export-state"),
        "{\"source\":\"token@%s \",\"page_token\":\"m0-1\",\"bytes\":4,\"records\":1%s}"
            .formatted(gateway.url(), dataIdMember));
    return cli.run("kv", "export", "-o", home.resolve("out").toString());
  }
}
