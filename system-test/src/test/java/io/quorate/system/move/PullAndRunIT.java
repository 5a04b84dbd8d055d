package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Kv;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.JobInfo;
import io.quorate.proto.key.Shards;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code quorate kv pull} and {@code quorate run} as real processes, in the C locale. */
@SlowTest
@Tag(Suite.CLIENTS)
final class PullAndRunIT {
  private static final int ACCOUNTS = 8;
  private static final String OUTAGE = "can't read the keys";

  @AutoClose private static DevCluster cluster;
  @AutoClose private static Moves moves;
  @AutoClose private static QuorateClient client;
  private static Kv kv;

  private final Random random = new Random(1);
  private final List<BackgroundCommand> started = new ArrayList<>();
  private Path directory;
  private Map<String, String> environment;

  @BeforeAll
  static void startCluster() throws Exception {
    cluster =
        DevCluster.start(
            "pull-and-run", new DevCluster.Options(1, 2, Map.of(), false).forBusyMachine());
    cluster.admin().disableAutopilot();
    moves = new Moves(cluster.client("system"));
    client = cluster.client("default");
    kv = client.kv();
  }

  @BeforeEach
  void createHome() throws IOException {
    directory = Files.createTempDirectory(cluster.data(), "home");
    environment = cluster.environment();
    environment.put("XDG_CONFIG_HOME", directory.toString());
    environment.put("LC_ALL", "C");
    signIn();
  }

  @AfterEach
  void stopCommands() {
    started.forEach(BackgroundCommand::close);
  }

  @Test
  void everyStateHasTheRightTotalThroughAMoveAnOutageACompactionAndARestore() throws Exception {
    for (int i = 0; i < ACCOUNTS; i++) {
      put("bank/a" + i, "100");
    }
    put("bank/step", "0");
    List<String> owners = moves.owners("default");
    assertThat(
            IntStream.range(0, ACCOUNTS)
                .mapToObj(
                    i -> owners.get(Shards.shardOf(("bank/a" + i).getBytes(UTF_8), owners.size()))))
        .contains("g1", "g2");
    String watch = " --prefix bank/ --watch --debounce 0s";
    String showFiles = "echo state $(awk 1 \"$QUORATE_DIR\"/*)";
    start("kv pull files" + watch, showFiles);
    BackgroundCommand run =
        start("run" + watch, "echo state $A0 $A1 $A2 $A3 $A4 $A5 $A6 $A7 $STEP; exec sleep 900");
    awaitCurrent();
    for (int round = 0; round < 10; round++) {
      transfer(20);
      awaitCurrent();
    }
    String saved = current();
    String backup =
        Json.parse(staff("backup create --tenant default -o json")).required("id").asText();

    JobInfo move = moves.start("default", owners.get(0).equals("g1") ? "g2" : "g1", "0-7");
    transfer(30);
    moves.awaitOk(move);
    transfer(5);
    awaitCurrent();

    List<ProcessHandle> program =
        run.process().children().filter(PullAndRunIT::isOfProgram).toList();
    cluster.killAll();
    start("kv pull late --timeout 2" + watch, showFiles);
    for (BackgroundCommand command : started) {
      command.awaitOutput(OUTAGE);
    }
    assertThat(directory.resolve("files/step")).hasContent("235");
    // Stopped commands miss the changes that the compaction then removes.
    signal("STOP");
    try {
      cluster.startAgain();
      assertThat(program)
          .singleElement()
          .matches(child -> child.info().command().isPresent(), "runs");
      transfer(10);
      cli("kv compact --yes").orFail();
    } finally {
      signal("CONT");
    }
    awaitCurrent();

    staff("restore in-place " + backup + " default --yes");
    assertThat(current()).isEqualTo(saved);
    awaitCurrent();
    transfer(5);
    awaitCurrent();

    for (BackgroundCommand command : started) {
      assertThat(states(command))
          .allSatisfy(state -> {
            assertThat(state).matches("state( -?\\d+){9}");
            assertThat(
                    Stream.of(state.split(" "))
                        .skip(1)
                        .limit(ACCOUNTS)
                        .mapToInt(Integer::parseInt)
                        .sum())
                .as(state)
                .isEqualTo(100 * ACCOUNTS);
          });
    }
  }

  @Test
  void badStatesAndAnEndedSessionLeaveTheLastGoodState() throws Exception {
    put("app/word", "first");
    BackgroundCommand pull = start("kv pull files --prefix app --watch", "cat files/word");
    BackgroundCommand run =
        start("run --prefix app --watch", "echo $WORD; test $WORD = last && exit 42; sleep 900");
    awaitBoth("first");
    kv.delete("app/word");
    awaitBoth("--allow-empty");
    put("app/../word", "\0");
    awaitBoth("\"../word\" can't be a");
    cli("logout").orFail();
    awaitBoth("sign in again");
    assertThat(directory.resolve("files/word")).hasContent("first");
    assertThat(run.output()).doesNotContain("restarting");
    assertThat(cli("kv pull " + directory.resolve("files") + " --prefix app/").exitCode())
        .isEqualTo(6);

    kv.delete("app/../word");
    put("app/word", "last");
    signIn();
    pull.awaitOutput("\nlast");
    assertThat(run.awaitExit()).isEqualTo(42);
  }

  @Test
  void textSurvivesTheLocale() throws Exception {
    put("names/größe", "€");
    put("values/size", "größe");
    start(
            "kv pull files --prefix names/ --mode 640",
            "echo files/* $(cat files/*) $(stat -c %a files/*)")
        .awaitOutput("files/größe € 640");
    start("run --prefix values/", "echo $SIZE $LC_ALL.").awaitOutput("größe C.");
  }

  @Test
  void aSignalDuringARestartEndsAllProcesses() throws Exception {
    put("stubborn/a", "1");
    BackgroundCommand run =
        start(
            "run --prefix stubborn/ --watch --stop-timeout 5s",
            "trap '' TERM; sleep 900 & trap 'echo stopping' TERM; echo ready; while :; do wait; done");
    run.awaitOutput("ready");
    List<ProcessHandle> processes =
        run.process().descendants().filter(PullAndRunIT::isOfProgram).toList();
    put("stubborn/a", "2");
    // The CLI still relays signals when it announces the restart.
    run.awaitOutput("stopping");
    run.process().destroy();

    assertThat(run.awaitExit()).isEqualTo(143);
    assertThat(processes).hasSize(2).allMatch(process -> process.info().command().isEmpty());
  }

  private static boolean isOfProgram(ProcessHandle process) {
    return !process.info().commandLine().orElse("").contains("quorate-guardian");
  }

  private BackgroundCommand start(String arguments, String script) throws IOException {
    List<String> line = new ArrayList<>(cluster.distribution().command(arguments.split(" ")));
    line.addAll(List.of("--", "sh", "-c", script));
    BackgroundCommand command = BackgroundCommand.start(directory, environment, line);
    started.add(command);
    return command;
  }

  private void signal(String name) throws Exception {
    for (BackgroundCommand command : started) {
      Command.run(
              List.of("sh", "-c", "kill -" + name + " " + command.process().pid()),
              Map.of(),
              Await.PATIENCE)
          .orFail();
    }
  }

  private void transfer(int times) {
    for (int i = 0; i < times; i++) {
      int from = random.nextInt(ACCOUNTS);
      int to = (from + 1 + random.nextInt(ACCOUNTS - 1)) % ACCOUNTS;
      int amount = 1 + random.nextInt(50);
      Map<String, Integer> changes =
          Map.of("bank/a" + from, -amount, "bank/a" + to, amount, "bank/step", 1);
      kv.transact(txn -> {
        changes.forEach((key, by) -> {
          int old = Integer.parseInt(txn.get(key).orElseThrow().valueText());
          txn.put(key, Integer.toString(old + by).getBytes(UTF_8));
        });
        return null;
      });
    }
  }

  private static String current() {
    return kv.transact(txn -> txn.range("bank/")).stream()
        .map(row -> row.valueText())
        .collect(Collectors.joining(" ", "state ", ""));
  }

  private void awaitCurrent() throws InterruptedException {
    String expected = current();
    for (BackgroundCommand command : started) {
      Await.until(
          command.log() + " ends with " + expected,
          Duration.ofMinutes(2),
          () -> states(command),
          shown -> !shown.isEmpty() && shown.get(shown.size() - 1).equals(expected));
    }
  }

  private void awaitBoth(String text) throws InterruptedException {
    for (BackgroundCommand command : started) {
      command.awaitOutput(text);
    }
  }

  private static List<String> states(BackgroundCommand command) throws IOException {
    return command.output().lines().filter(line -> line.startsWith("state")).toList();
  }

  private static void put(String key, String value) {
    kv.put(key, value.getBytes(UTF_8));
  }

  private void signIn() {
    cli("login " + cluster.url() + " --tenant default --password-stdin").orFail();
  }

  private Command.Ended cli(String command) {
    return Cli.runInProcess(
        environment, cluster.password().getBytes(UTF_8), List.of(command.split(" ")));
  }

  private static String staff(String command) throws IOException {
    return new Cli(cluster, cluster.signIn("system"))
        .runInProcess(command.split(" "))
        .orFail()
        .out();
  }
}
