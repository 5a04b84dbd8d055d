package io.quorate.system.acceptance.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.cli.ExitCode;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A value fails the check of a real instance, and the CLI, the metrics and the web UI show it. */
@SlowTest
@Tag(Suite.UI_KEYS)
final class HaltedDeliveryIT {
  @AutoClose private static DevCluster cluster;
  private static Map<String, String> owner;

  @AutoClose private BackgroundCommand instance;
  @TempDir Path directory;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster =
        DevCluster.start(
            "halted-delivery", new DevCluster.Options(1, 2, Map.of(), false).forBusyMachine());
    owner = cluster.environment();
    owner.put("XDG_CONFIG_HOME", cluster.data().toString());
    cli("login " + cluster.url() + " --tenant default --password-stdin").orFail();
  }

  @Test
  void theStatusAndTheMetricShowAHaltUntilItsUndo() throws Exception {
    startInstance("api/");
    Map<String, String> member = userWith("member", "--read api/ --delivery api/");
    Map<String, String> outsider = userWith("outsider", "--read api/ --delivery other/");
    halt("api/", "bad");
    String advice = halt("api/", "worse");

    assertThat(status(owner)).contains("\nhalted   api/  failed on web-1: ");
    assertThat(status(member)).contains("\nhalted   api/  failed on web-1: ");
    assertThat(status(outsider)).doesNotContain("halted");
    awaitMetric(1);
    cluster.gateway().kill();
    cluster.gateway().restart();
    cluster.awaitServing();
    awaitMetric(1);

    // Without an instance, the halt stays in the record after the undo.
    instance.close();
    assertThat(status(owner)).contains("\nhalted   api/");
    assertThat(advice).contains("To undo this: quorate kv revert --prefix api/ --before ");
    cli(advice.substring(advice.lastIndexOf("kv revert")).strip() + " --yes").orFail();
    assertThat(cli("kv get api/v").orFail().out().strip()).isEqualTo("good");
    assertThat(status(owner)).doesNotContain("api/");
    awaitMetric(0);
  }

  @Test
  void theStatusReadsOnlyABoundedAmountOfValues() throws Exception {
    try (QuorateClient client = cluster.client("default")) {
      for (int i = 0; i < 20; i++) {
        var _ = client.kv().put("deliveries/{zz/}/" + i, new byte[1 << 20]);
      }

      assertThat(status(owner)).contains("only the first deliveries were checked");
    } finally {
      cli("kv delete --prefix deliveries/{zz/}/ --yes").orFail();
    }
  }

  @Test
  void anOwnerFindsAHaltAndRevertsOrRetriesIt() throws Exception {
    startInstance("svc/");
    halt("svc/", "bad");
    try (Chromium chromium = Chromium.start();
        Screen screen =
            new Screen(
                chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE)) {
      screen.open("/ui/").signIn("default", "admin", cluster.password());
      screen.waitForText("is halted, because it has failed on web-1");
      screen.shoot("home-halted-delivery").link("svc/").click();
      screen.button("Revert the last change…").click();
      screen.button("Revert 1 key").click();
      screen.waitForText("1 restored");
      screen.waitForText("1 of 1 instance current");
      assertThat(cli("kv get svc/v").orFail().out().strip()).isEqualTo("good");

      halt("svc/", "early");
      screen.open("/ui/keys?prefix=&key=svc/v").waitForText("0 of 1 instance current");
      assertThat(screen.shoot("halted-delivery").axe()).isEmpty();
      Files.createFile(directory.resolve("repaired"));
      screen.button("Retry…").click();
      screen.button("Retry the delivery of svc/").click();
      screen.waitForText("1 of 1 instance current");

      assertThat(cli("kv get svc/v").orFail().out().strip()).isEqualTo("early");
      assertThat(screen.button("Retry…").count()).isZero();
      assertThat(screen.complaints()).isEmpty();
    }
  }

  private void startInstance(String prefix) throws Exception {
    cli("kv put " + prefix + "v good").orFail();
    cli("kv put " + prefix + "greeting grüß").orFail();
    String run = "run --watch --instance web-1 --min-healthy 0s --health-timeout 3s --prefix ";
    List<String> line = new ArrayList<>(cluster.distribution().command((run + prefix).split(" ")));
    line.addAll(List.of("--staged", "[ $V = good ] || [ -e repaired ]", "--", "sleep", "900"));
    Map<String, String> environment = new HashMap<>(owner);
    environment.put("LC_ALL", "C.UTF-8");
    instance = BackgroundCommand.start(directory, environment, line);
    Await.until(
        "the first state has passed",
        () -> cli("kv get deliveries/{" + prefix + "}/record").exitCode(),
        code -> code == ExitCode.OK);
  }

  /** Puts a value that fails the check, and returns what the wait for its delivery prints. */
  private static String halt(String prefix, String value) {
    cli("kv put " + prefix + "v " + value).orFail();
    Command.Ended waited = cli("kv delivery --wait --prefix " + prefix);
    assertThat(waited.exitCode()).as(waited.err()).isEqualTo(ExitCode.DEGRADED);
    return waited.err();
  }

  private static Map<String, String> userWith(String name, String grants) throws Exception {
    cli("role create " + name + " " + grants).orFail();
    cli("user create " + name + " --service-account --role " + name).orFail();
    String key = cli("api-key create " + name + " --user " + name).orFail().out().strip();
    Map<String, String> user =
        Map.of("QUORATE_URL", cluster.url().toString(), "QUORATE_TOKEN", key);
    Await.until(
        "the gateway has the role",
        () -> Cli.runInProcess(user, new byte[0], List.of("whoami")).out(),
        identity -> identity.contains("deliveries/"));
    return user;
  }

  private static String status(Map<String, String> user) {
    return Cli.runInProcess(user, new byte[0], List.of("status")).orFail().out();
  }

  private static void awaitMetric(int halted) throws InterruptedException {
    Await.untilTrue(
        halted + " deliveries are halted",
        () -> metrics().contains("\nquorate_gateway_halted_deliveries " + halted + ".0\n"));
  }

  private static String metrics() throws IOException {
    String processes = Files.readString(cluster.data().resolve("cluster.json"));
    String address = Json.parse(processes).at("/gateway/metrics").asText();
    try (InputStream text = URI.create("http://" + address + "/metrics").toURL().openStream()) {
      return new String(text.readAllBytes(), UTF_8);
    }
  }

  private static Command.Ended cli(String command) {
    return Cli.runInProcess(owner, cluster.password().getBytes(UTF_8), List.of(command.split(" ")));
  }
}
