package io.quorate.system.acceptance.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.cli.ExitCode;
import io.quorate.cli.Shell;
import io.quorate.cli.main.QuorateCli;
import io.quorate.client.QuorateClient;
import io.quorate.client.RecentChanges;
import io.quorate.client.Transaction;
import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.client.admin.ApiKeyLabel;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.move.Moves;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An owner finds out what a pipeline has changed in a folder, and that its API key expires. */
@SlowTest
@Tag(Suite.UI_KEYS)
final class FolderChangesIT {
  private static final byte[] NONE = {};

  @AutoClose private static DevCluster cluster;
  @AutoClose private static QuorateClient owner;
  @AutoClose private static QuorateClient pipeline;
  private static ApiKeyInfo key;

  @BeforeAll
  static void start() throws Exception {
    var options = new DevCluster.Options(1, 2, Map.of(), false);
    cluster = DevCluster.start("folder-changes", options.forBusyMachine());
    cluster.admin().disableAutopilot();
    owner = cluster.client("default");
    var _ = owner.admin().setVersionRule("default", "config/".getBytes(UTF_8), 10);
    cli("role create deploys --write config/ --write ui/ --read ui/ --lock deploy");
    cli("user create ci --service-account --role deploys");
    key = owner.identities().createApiKey("release", "ci", List.of(), "1h");
    pipeline = QuorateClient.builder(cluster.url()).build();
    var _ = pipeline.auth().loginWithApiKey(key.apiKey());
    Await.until(
        "the gateway has the role",
        () -> pipeline.auth().whoami().grants(),
        grants -> !grants.isEmpty());
  }

  private static String cli(String command) throws IOException {
    var ended = new Cli(cluster, cluster.session()).runInProcess(command.split(" ")).orFail();
    return ended.out() + ended.err();
  }

  /** Writes twelve keys, which are in both groups, in one transaction. */
  private static void deploy(String prefix, String value) {
    var puts = Transaction.always();
    for (int i = 0; i < 12; i++) {
      puts = puts.put(prefix + i, value.getBytes(UTF_8));
    }
    var _ = pipeline.kv().commit(puts.build());
  }

  private static List<String> changes(String prefix, int pageKeys) {
    return owner
        .browse()
        .changes(prefix.getBytes(UTF_8), false, null, pageKeys)
        .flatMap(page -> page.items().stream())
        .map(item ->
            item.author().user()
                + (item.keys().get(0).isDeletion() ? " deleted " : " put ")
                + item.keys().size()
                + (item.continues() ? "+" : ""))
        .toList();
  }

  @Test
  void changesOutlastAMoveAndTheWindow() throws Exception {
    deploy("config/", "good");
    deploy("config/", "bad");
    assertThat(owner.kv().delete("config/3")).isTrue();
    owner.kv().put("plain/a", NONE);
    assertThat(owner.kv().delete("plain/a")).isTrue();
    var _ = owner.kv().purge("plain/a".getBytes(UTF_8));
    List<String> all = List.of("admin deleted 1", "ci put 12", "ci put 12");
    assertThat(changes("config/", 15)).isEqualTo(all);
    assertThat(changes("config/", 8))
        .containsExactly("admin deleted 1", "ci put 8+", "ci put 4", "ci put 8+", "ci put 4");

    try (Moves moves = new Moves(cluster.client("system"))) {
      moves.move("default", "g1");
      moves.move("default", "g2");
    }
    assertThat(changes("config/", 15)).isEqualTo(all);
    assertThat(changes("plain/", 1)).containsExactly("admin deleted 1", "admin put 1");

    var _ = owner.kv().compact(owner.kv().put("other", NONE).modRevision());
    assertThat(changes("plain/", 1)).isEmpty();
    assertThat(changes("config/", 15)).isEqualTo(all);
    RecentChanges page =
        owner.browse().changes("config/".getBytes(UTF_8)).findFirst().orElseThrow();
    assertThat(page.completeSince()).isAfter(page.items().get(0).time());
    assertThat(cli("kv changes --prefix config/ --deleted -o jsonl"))
        .containsOnlyOnce("\"key\"")
        .contains("\"config/3\"");
    assertThat(cli("kv changes --prefix config/ -o table --since " + page.items().get(1).time()))
        .contains(key.id() + ") [release]")
        .doesNotContainPattern("(?m)^ *3 ");
    try (KvApi api = new KvApi(cluster)) {
      String token =
          api.page("/v1/changes?prefix=config/&limit=1").required("next_page_token").asText();
      api.send("GET", "/v1/changes?prefix=other&page_token=" + token, NONE).expect(400);
    }
  }

  @Test
  void thePipelineLearnsWhatItLacksAndWhenItsKeyExpires() throws Exception {
    assertThatThrownBy(() -> pipeline.browse().changes("config/".getBytes(UTF_8)))
        .hasMessageContaining("read all keys with the prefix 'config/'");
    assertThat(asPipeline("lock bills/run -- true", ExitCode.NOT_ALLOWED))
        .contains("'locks/{bills/run}/'");
    // The warning is left out if its lookup is slow.
    Await.until(
        "a command warns",
        () -> asPipeline("lock deploy -- true", ExitCode.OK),
        text -> text.contains("the API key release expires at"));
    assertThat(cli("api-key list")).contains("the API key release expires at");
    assertThat(owner.auth().apiKey(key.id())).hasValue(new ApiKeyLabel("release", null));
    try (KvApi api = new KvApi(cluster)) {
      String role =
          "{'name':'leads','grants':[{'verbs':['read','write'],'election':'web'}]}"
              .replace('\'', '"');
      assertThat(
              api.postJson("/admin/v1/roles", role).expect(201).json().findValuesAsText("prefix"))
          .containsExactly("elections/{web}/");
    }
  }

  private static String asPipeline(String command, int expectedCode) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    Map<String, String> env =
        Map.of(
            "PATH",
            System.getenv("PATH"),
            "QUORATE_URL",
            cluster.url().toString(),
            "QUORATE_TOKEN",
            key.apiKey());
    int code =
        QuorateCli.run(
            new Shell(env, new ByteArrayInputStream(NONE), out, out, ""), command.split(" "));
    assertThat(code).as(bytes.toString(UTF_8)).isEqualTo(expectedCode);
    return bytes.toString(UTF_8);
  }

  @Test
  void aChangeIsRevertedFromItsRow() throws Exception {
    deploy("ui/", "good");
    try (Chromium chromium = Chromium.start();
        Screen screen =
            new Screen(
                chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE)) {
      screen
          .open("/ui/")
          .signIn("default", "admin", cluster.password())
          .waitForText("The API key release of ci expires in");
      screen.shoot("home-expiring-key").page.getByText("Replace it").click();
      screen.page.locator(".badge.warn").waitFor();
      screen.shoot("expiring-key");
      deploy("ui/", "bad");
      assertThat(owner.kv().delete("ui/3")).isTrue();

      screen.open("/ui/keys?prefix=ui/").button("Recent changes").click();
      screen.page.getByText("with API key release").first().waitFor();
      assertThat(screen.shoot("recent-changes").axe()).isEmpty();
      screen.page.getByText("Revert to before this").nth(1).click();
      screen.button("Revert 12 keys").click();
      screen.waitForText("12 restored");

      assertThat(owner.kv().get("ui/3").orElseThrow().valueText()).isEqualTo("good");
      assertThat(screen.complaints()).isEmpty();
    }
  }
}
