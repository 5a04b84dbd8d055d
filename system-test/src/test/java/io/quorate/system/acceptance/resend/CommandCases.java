package io.quorate.system.acceptance.resend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.system.etcd.OldEtcd;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** The cases of commands that need more than a line of {@code calls.txt}. Each has a new tenant. */
final class CommandCases implements AutoCloseable {
  record Case(String command, String name, ThrowingConsumer<CommandCases> body) {}

  static final List<Case> ALL =
      List.of(
          new Case("bench", "storing the keys", CommandCases::benchStores),
          new Case("bench", "a measured put", CommandCases::benchPuts),
          new Case("etcd migrate", "copying a key", CommandCases::migrationCopies),
          new Case("kv delivery", "resuming a change", CommandCases::deliveryResumes),
          new Case("kv pull", "reporting a failure", CommandCases::pullFails),
          new Case("run", "reporting a failure", CommandCases::runFails));

  private static final String BENCH = " --keys 1 --operations 1 --connections 1 --warmup 0s";
  private static final String RECORD = "deliveries/{web/}/record";
  private static final String HEALTHY = "test \"$A\" = good || test -e repaired";

  private final LossyRelay relay;
  private final Path directory;
  private final Cli direct;
  private final Map<String, String> relayed;
  private final QuorateClient rival;

  CommandCases(DevCluster cluster, LossyRelay relay, Path directory, String tenant)
      throws IOException {
    this.relay = relay;
    this.directory = Files.createDirectory(directory.resolve(tenant));
    Path password = Files.writeString(this.directory.resolve("password"), cluster.password());
    String create = "tenant create %s --etcd --shards 1 --owner ann --password-file %s";
    new Cli(cluster, cluster.signIn("system"))
        .runInProcess(create.formatted(tenant, password).split(" "))
        .orFail();
    direct = new Cli(cluster, new Session(cluster.url(), tenant, "ann", cluster.password()));
    relayed = direct.environment();
    relayed.put("QUORATE_URL", relay.url().toString());
    rival = QuorateClient.builder(cluster.url()).timeout(Await.PATIENCE).build();
    rival.auth().login(tenant, "ann", cluster.password());
  }

  private void benchStores() {
    loseWriteOf("bench/key00000000", "rival", "bench get" + BENCH).orFail();
  }

  private void benchPuts() {
    Command.Ended ended = loseWriteOf("bench/key00000000", "rival", "bench put --no-load" + BENCH);
    assertThat(ended.err()).contains("No operation succeeded");
  }

  private void migrationCopies() throws Exception {
    Programs.assume("etcd", "etcdctl");
    try (OldEtcd etcd = new OldEtcd(directory.resolve("etcd"))) {
      etcd.ctl("put k old").orFail();
      String migrate = "etcd migrate --once --endpoints %s --state %s";
      Command.Ended ended =
          loseWriteOf("k", "rival", migrate.formatted(etcd.url(), directory.resolve("state")));
      assertThat(ended.exitCode()).as(ended.err()).isEqualTo(ExitCode.DIFFERENT);
    }
  }

  private void deliveryResumes() {
    String halted =
        """
        {"format":1,"passed":[],"turns":[{"instance":"i","name":"n","state":"s","failure":"f"}]}\
        """;
    put(RECORD, halted);
    Command.Ended ended = loseWriteOf(RECORD, halted, "kv delivery --prefix web/ --retry");
    assertThat(ended.err()).contains("The change is resumed.");
  }

  /** Loses the response to a command's first write of a key. The rival's value must then stay. */
  private Command.Ended loseWriteOf(String key, String value, String command) {
    String before = read(key);
    AtomicReference<Long> written = new AtomicReference<>();
    relay.follow((request, forward) -> {
      var reply = forward.call();
      if (request.line().startsWith("GET ") || written.get() != null || read(key).equals(before)) {
        return Optional.of(reply);
      }
      put(key, value);
      written.set(rival.kv().get(key).orElseThrow().modRevision());
      return Optional.empty();
    });
    Command.Ended ended =
        Cli.runInProcess(relayed, new byte[0], List.of((command + " --timeout 60").split(" ")));
    assertThat(written.get()).as("the write of a command that ended with: %s", ended).isNotNull();
    assertThat(rival.kv().get(key).map(KeyValue::modRevision)).contains(written.get());
    return ended;
  }

  private void pullFails() throws Exception {
    loseHalt("kv pull conf", "true", "A=$(cat conf/a); " + HEALTHY);
  }

  private void runFails() throws Exception {
    loseHalt("run", HEALTHY, HEALTHY + " && exec sleep 600");
  }

  /**
   * Loses the response to an instance's report of a failure, and the library's retries too, so that
   * the command itself repeats the report. An operator resumes the change before that.
   */
  private void loseHalt(String command, String check, String script) throws Exception {
    AtomicBoolean isLost = new AtomicBoolean();
    AtomicBoolean isResumed = new AtomicBoolean();
    relay.follow((request, forward) -> {
      if (!request.route().equals("POST /v1/txn") || isResumed.get()) {
        return Optional.of(forward.call());
      } else if (isLost.get()) {
        return Optional.empty();
      }
      var reply = forward.call();
      return isHalted(read(RECORD)) && isLost.compareAndSet(false, true)
          ? Optional.empty()
          : Optional.of(reply);
    });
    put("web/a", "good");
    List<String> line =
        new ArrayList<>(
            direct.command(
                (command + " --prefix web/ --watch --debounce 0s --min-healthy 0s").split(" ")));
    line.addAll(List.of("--staged", check, "--", "sh", "-c", script));
    try (BackgroundCommand instance = BackgroundCommand.start(directory, relayed, line)) {
      Await.until("the first state passes", () -> read(RECORD), record -> passed(record) == 1);
      put("web/a", "bad");
      Await.untilTrue("the response is lost", isLost::get);
      int seen = instance.output().lastIndexOf("the change has failed");
      Await.until(
          "the library stops retrying",
          instance::output,
          output -> output.indexOf("can't take part in the delivery", seen) >= 0);
      Files.createFile(directory.resolve("repaired"));
      assertThat(direct.runInProcess("kv", "delivery", "--prefix", "web/", "--retry").err())
          .contains("The change is resumed.");
      isResumed.set(true);

      String last =
          Await.until(
              "the change passes or halts",
              () -> read(RECORD),
              record -> passed(record) == 2 || isHalted(record));
      assertThat(isHalted(last)).as("halted again: %s%n%s", last, instance.output()).isFalse();
    }
  }

  private static boolean isHalted(String record) {
    return Json.parse(record).findValuesAsText("failure").stream()
        .anyMatch(failure -> !failure.isEmpty());
  }

  private static int passed(String record) {
    return Json.parse(record).path("passed").size();
  }

  /** Returns an empty JSON object for a key that does not exist. */
  private String read(String key) {
    return rival.kv().get(key).map(found -> new String(found.requireValue(), UTF_8)).orElse("{}");
  }

  private void put(String key, String value) {
    var _ = rival.kv().put(key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  @Override
  public void close() {
    relay.follow(LossyRelay.FAITHFUL);
    rival.close();
  }
}
