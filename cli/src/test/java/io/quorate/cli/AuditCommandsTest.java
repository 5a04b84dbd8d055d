package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.cli.fake.FakeGateway;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditRecord;
import io.quorate.model.audit.AuditLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditCommandsTest {
  @TempDir Path home;
  private final List<String> log = new ArrayList<>();
  private String end = "";
  private FakeGateway gateway;
  private Cli cli;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    cli = Cli.staff(home, gateway);
    ByteString previous = ByteString.EMPTY;
    for (int i = 1; i <= 5; i++) {
      byte[] line =
          AuditLine.write(
              AuditRecord.newBuilder()
                  .setSequence(i)
                  .setPrevious(previous)
                  .setTimeMs(i)
                  .setActor(Actor.newBuilder().setTenant("system").setSubject("zoë"))
                  .setAction("tenant.update")
                  .setResult("ok")
                  .build());
      log.add(new String(line, StandardCharsets.UTF_8));
      previous = AuditLine.digest(line);
      end = AuditLine.hex(previous);
    }
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  private Cli.Result verify(List<String> lines, String... more) {
    List<String> command = new ArrayList<>(List.of("audit", "verify", "-"));
    command.addAll(List.of(more));
    byte[] text = (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
    return cli.runWith(text, command.toArray(String[]::new));
  }

  @Test
  void anExportIsVerifiedWithoutTheCluster() {
    Cli.Result whole = verify(log, "--expect", "5:" + end);
    assertThat(whole.err()).contains("Lines 1 to 5 are intact");
    assertThat(whole.out()).isEqualTo("5:" + end + "\n");
    assertThat(gateway.requests()).isEmpty();

    List<String> changed = new ArrayList<>(log);
    changed.set(2, changed.get(2).replace("zoë", "eve"));
    Cli.Result broken = verify(changed);
    assertThat(broken.code()).isEqualTo(1);
    assertThat(broken.err()).contains("line 3 was changed");
    assertThat(verify(log.subList(0, 4), "--expect", "5:" + end).err()).contains("ends at line 4");
    assertThat(verify(log, "--expect", "5").code()).isEqualTo(2);
    assertThat(verify(log, "--tenant", "acme").err()).contains("--tenant is ignored");
  }

  @Test
  void aClustersLogMustReachFromWhatWasPrunedToItsHead() {
    String lines = String.join("\n", log) + "\n";
    String head =
        "{\"sequence\":5,\"digest\":\"%s\",\"pruned\":{\"sequence\":%s,\"digest\":\"%s\"}}";
    gateway.staff("GET /admin/v1/audit?after=0&limit=1000", lines);
    gateway.staff("GET /admin/v1/audit/head", head.formatted(end, 0, ""));
    assertThat(cli.run("audit", "verify").out()).isEqualTo("5:" + end + "\n");
    assertThat(cli.run("audit", "verify", "--json").out())
        .isEqualToIgnoringWhitespace(
            "{\"first_line\":1,\"last_line\":5,\"digest\":\"" + end + "\"}");

    gateway.staff(
        "GET /admin/v1/audit?after=0&limit=1000", lines.substring(lines.indexOf('\n') + 1));
    assertThat(cli.run("audit", "verify").err()).contains("the log begins at line 2");
    String pruned = AuditLine.hex(AuditLine.digest(log.get(0).getBytes(StandardCharsets.UTF_8)));
    gateway.staff("GET /admin/v1/audit/head", head.formatted(end, 1, pruned));
    assertThat(cli.run("audit", "verify").code()).isZero();
    gateway.staff("GET /admin/v1/audit/head", head.formatted(pruned, 1, pruned));
    assertThat(cli.run("audit", "verify").err()).contains("line 5 has the digest");
  }

  @Test
  void linesAreListed() {
    gateway.staff(
        "GET /admin/v1/audit?action=tenant.%2A&limit=50",
        "{\"items\":[" + log.get(4) + "," + log.get(3) + "]}");
    assertThat(cli.run("audit", "list", "--action", "tenant.*").out())
        .contains("LINE  TIME")
        .contains("system/zoë  tenant.update");
    assertThat(gateway.requests().get(0)).contains("action=tenant.%2A").contains("limit=50");
  }

  @Test
  void settingsAreShownAndChanged() {
    String settings = "{\"max_age\":\"90d\",\"max_lines\":1000000,\"max_tenant_lines\":100000}";
    gateway.staff("GET /admin/v1/audit/settings", settings);
    gateway.staff("PATCH /admin/v1/audit/settings", settings);
    assertThat(cli.run("audit", "settings").out()).startsWith("kept for 90d; 1,000,000 lines");
    assertThat(cli.run("audit", "settings", "--max-age", "90d").code()).isZero();
    assertThat(gateway.requests()).last().asString().startsWith("PATCH");
  }
}
