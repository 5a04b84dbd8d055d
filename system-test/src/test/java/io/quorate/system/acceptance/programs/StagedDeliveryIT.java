package io.quorate.system.acceptance.programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.system.move.Moves;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.ReservedPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Five nginx servers take changes in stages: three under {@code run}, and two beside a pull. */
@LongTest
final class StagedDeliveryIT {
  private static final String NGINX = "nginx -e stderr -p \"$PWD\" -c nginx.conf";
  private static final String CONFIGURATION =
      """
      daemon off; pid nginx.pid; events {}
      http {
        access_log off;
        client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
        server { listen 127.0.0.1:%s; include live/site*; }
      }
      """;

  private record Instance(String name, int port, Path directory, BackgroundCommand command) {
    boolean hasHad(String text) {
      return contentOf(directory.resolve("seen").toFile()).contains(text);
    }
  }

  @AutoClose private DevCluster cluster;
  private final List<Instance> fleet = new ArrayList<>();
  private final List<BackgroundCommand> started = new ArrayList<>();
  private Map<String, String> owner;
  private String apiKey;

  @BeforeEach
  void startFleet() throws Exception {
    Programs.assume("nginx");
    cluster =
        DevCluster.start(
            "staged-delivery",
            new DevCluster.Options(1, 2, Map.of("QUORATE_RAFT_HISTORY_MS", "5s"), false)
                .forBusyMachine());
    owner = cluster.environment();
    owner.put("XDG_CONFIG_HOME", cluster.data().toString());
    cli("login " + cluster.url() + " --tenant default --password-stdin").orFail();
    cli("kv version-rule set web/ 10").orFail();
    cli("role create web --read web/ --delivery web/").orFail();
    cli("user create web --role web --service-account").orFail();
    apiKey = cli("api-key create web --user web").orFail().out().strip();
    assertThat(push("return 200 first;", " --wait").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    push("return 200 first;", "").orFail();
    for (int i = 0; i < 5; i++) {
      start(i >= 3);
    }
    awaitAll("first");
    Await.until(
        "five instances",
        () -> cli("kv delivery --prefix web --wait -o jsonl").orFail().out().lines().count(),
        count -> count == 5);
  }

  @AfterEach
  void stopFleet() {
    started.forEach(BackgroundCommand::close);
  }

  @Test
  void fourServeThroughTenGoodAndTenBadPushes() throws Exception {
    try (WebLoad load = new WebLoad(fleet.stream().map(Instance::port).toList())) {
      for (int round = 0; round < 10; round++) {
        push("return 200 good" + round + ";", " --wait").orFail();
        assertAllServe("good" + round);

        String bad = (round % 2 == 0 ? "return 503" : "no_such_directive") + " bad" + round + ";";
        Command.Ended halted = push(bad, " --wait");
        assertThat(halted.exitCode()).as(halted.err()).isEqualTo(ExitCode.DEGRADED);
        assertThat(halted.err())
            .contains("failed on " + onlyOneHasHad(bad).name())
            .containsPattern(round % 2 == 0 ? "HTTP 503" : "code 1");
        assertAllServe("good" + round);
        if (round % 3 == 0) {
          cli(halted.err().substring(halted.err().lastIndexOf("kv revert")).strip() + " --yes")
              .orFail();
          cli("kv delivery --prefix web/ --wait").orFail();
        }
      }
      IntStream.range(0, 10).forEach(round -> onlyOneHasHad("bad" + round));
      System.out.printf(
          "%s requests, %s failed, at most %s of 5 servers at a time%n",
          load.requests, load.failures(), load.mostFailing());
      assertThat(load.mostFailing()).isEqualTo(1);
    }
  }

  @Test
  void aDeliverySurvivesAKillAMoveAndAnOutage() throws Exception {
    CompletableFuture<Command.Ended> pushed = holdDuringFirstTurn("second", "");
    Instance victim = onlyOneHasHad("second");
    victim.command().process().destroyForcibly();
    fleet.remove(victim);
    Files.delete(cluster.data().resolve("hold"));
    assertThat(pushed.get().err()).contains("failed on " + victim.name() + ": it has stopped");
    assertAllServe("first");

    // The history window has passed, so only the version rule has the last good state.
    try (Moves moves = new Moves(cluster.client("system"))) {
      moves.awaitOk(moves.start("default", "g1", "0-" + (moves.owners("default").size() - 1)));
    }
    start(false);
    awaitAll("first");
    assertThat(fleet).noneMatch(instance -> instance.hasHad("second"));
    cli("kv delivery --prefix web/ --retry --wait").orFail();
    assertAllServe("second");

    pushed = holdDuringFirstTurn("third", " --wait-timeout 20s");
    cluster.killAll();
    Files.delete(cluster.data().resolve("hold"));
    assertThat(pushed.get().exitCode()).as(pushed.get().err()).isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(fleet).allMatch(instance -> WebLoad.get(instance.port()).isPresent());
    onlyOneHasHad("third");
    cluster.startAgain();
    awaitAll("third");
  }

  private CompletableFuture<Command.Ended> holdDuringFirstTurn(String body, String options)
      throws Exception {
    Files.createFile(cluster.data().resolve("hold"));
    var pushed =
        CompletableFuture.supplyAsync(
            () -> push("return 200 " + body + ";", " --wait" + options),
            Thread.ofPlatform().daemon()::start);
    Await.untilTrue(
        "the first turn", () -> fleet.stream().anyMatch(instance -> instance.hasHad(body)));
    return pushed;
  }

  private void start(boolean pulls) throws Exception {
    String name = "web-" + started.size();
    int port = ReservedPort.next();
    Path directory = Files.createDirectories(cluster.data().resolve(name + "/live")).getParent();
    Files.writeString(directory.resolve("nginx.conf"), CONFIGURATION.formatted(port));
    Files.createFile(directory.resolve("seen"));
    Map<String, String> environment = new HashMap<>(cluster.distribution().environment());
    environment.putAll(Map.of("QUORATE_URL", cluster.url().toString(), "QUORATE_TOKEN", apiKey));
    if (pulls) {
      started.add(
          BackgroundCommand.start(directory, environment, List.of("sh", "-c", "exec " + NGINX)));
    }
    String options =
        " --prefix web/ --watch --staged http://127.0.0.1:%s/ --instance %s --min-healthy 1s --health-timeout 8s -- sh -c"
            .formatted(port, name);
    List<String> line =
        new ArrayList<>(
            cluster
                .distribution()
                .command(((pulls ? "kv pull live" : "run") + options).split(" ")));
    line.add(
        (pulls ? "" : "echo \"$SITE\" >live/site; ")
            + "cat live/site >>seen; while [ -e ../hold ]; do sleep 0.1; done; exec "
            + NGINX
            + (pulls ? " -s reload" : ""));
    BackgroundCommand command = BackgroundCommand.start(directory, environment, line);
    started.add(command);
    fleet.add(new Instance(name, port, directory, command));
  }

  private Instance onlyOneHasHad(String text) {
    List<Instance> reached = fleet.stream().filter(instance -> instance.hasHad(text)).toList();
    assertThat(reached).as(text).hasSize(1);
    return reached.get(0);
  }

  private void assertAllServe(String body) {
    assertThat(fleet)
        .allSatisfy(instance -> assertThat(WebLoad.get(instance.port())).contains(body));
  }

  private void awaitAll(String body) throws InterruptedException {
    for (Instance instance : fleet) {
      Await.until(instance.name(), () -> WebLoad.get(instance.port()), Optional.of(body)::equals);
    }
  }

  private Command.Ended push(String site, String options) {
    return Cli.runInProcess(
        owner,
        ("site='" + site + "'").getBytes(UTF_8),
        List.of(("kv push - --format env --prefix web/ --yes" + options).split(" ")));
  }

  private Command.Ended cli(String command) {
    return Cli.runInProcess(owner, cluster.password().getBytes(UTF_8), List.of(command.split(" ")));
  }
}
