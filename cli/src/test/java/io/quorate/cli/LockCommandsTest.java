package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.fake.FakeGateway;
import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LockCommandsTest {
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

  /** Writes what the command is told into a file. */
  private String tell(Path file) {
    return "echo $QUORATE_FENCING_TOKEN $QUORATE_KEY $QUORATE_LEASE > " + file;
  }

  @Test
  void aCommandRunsWhileTheLockIsHeld() throws IOException {
    Path told = home.resolve("told");
    Cli.Result result = cli.run("lock", "deploy", "--", "sh", "-c", tell(told) + "; exit 7");
    assertThat(result.code()).as(result.err()).isEqualTo(7);
    assertThat(result.out()).isEmpty();
    assertThat(Files.readString(told)).isEqualTo("1 locks/{deploy}/0000000000000001 1\n");
    assertThat(gateway.requests()).last().isEqualTo("DELETE /v1/leases/1");
    assertThat(cli.run("lock", "deploy", "--show", "-o", "jsonl").out()).isEmpty();
  }

  @Test
  void listTakesALockOnlyForACommand() {
    assertThat(cli.run("lock", "list").code()).isZero();
    assertThat(gateway.requests()).last().isEqualTo("GET /v1/locks?limit=1000");
    assertThat(gateway.requests()).noneMatch(request -> request.contains("/v1/leases"));

    assertThat(cli.run("lock", "list", "--", "sh", "-c", "exit 7").code()).isEqualTo(7);
    assertThat(gateway.requests()).anyMatch(request -> request.startsWith("POST /v1/locks/list?"));
    assertThat(cli.run("lock", "list", "--show").code()).isZero();
    assertThat(gateway.requests()).last().isEqualTo("GET /v1/locks/list?queue=true");
  }

  @ParameterizedTest
  @CsvSource({"no-such-program-anywhere, 127", "/etc/passwd, 126"})
  void aProgramThatCannotStartGivesTheExitCodeOfAShell(String program, int code) {
    assertThat(cli.run("lock", "deploy", "--", program).code()).isEqualTo(code);
    assertThat(gateway.requests()).last().isEqualTo("DELETE /v1/leases/1");
  }

  @Test
  void whoWaitsForIsSomebodyElse() throws Exception {
    Path gate = home.resolve("gate");
    CompletableFuture<Cli.Result> holder =
        CompletableFuture.supplyAsync(
            () ->
                cli.run(
                    "lock",
                    "deploy",
                    "--",
                    "sh",
                    "-c",
                    "while [ ! -e " + gate + " ]; do sleep 0.01; done"),
            Thread.ofPlatform().daemon()::start);
    awaitHolder();
    Cli.Result refused = cli.run("lock", "deploy", "--wait", "0s", "--", "true");
    assertThat(refused.code()).isEqualTo(6);
    assertThat(refused.err())
        .contains("deploy", "held by ada from 10.0.0.7 since 2026-01-31T09:00:00Z");
    assertThat(cli.run("lock", "list", "-o", "table").out())
        .containsPattern("deploy +ada +10.0.0.7 +2026-01-31T09:00:00Z +1 +0");
    assertThat(cli.run("lock", "deploy", "--show", "-o", "jsonl").out())
        .isEqualTo(
            "{\"lease\":\"1\",\"fencing_token\":1,\"user\":\"ada\",\"api_key\":null,\"address\":\"10.0.0.7\",\"since\":\"2026-01-31T09:00:00.123Z\"}\n");
    Files.createFile(gate);
    assertThat(holder.orTimeout(60, TimeUnit.SECONDS).join().code()).isZero();
    assertThat(cli.run("lock", "deploy", "--wait", "0s", "--", "true").code()).isZero();
  }

  private void awaitHolder() {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (cli.run("lock", "deploy", "--show", "-o", "jsonl").out().isEmpty()) {
      assertThat(System.nanoTime()).isLessThan(deadline);
    }
  }

  /** Starts a process in the background, notes its id, and waits for it. */
  private String background(Path pid) {
    return "sleep 1000 & echo $! > " + pid + ".new; mv " + pid + ".new " + pid + "; ";
  }

  private static long awaitPid(Path file) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
    while (!Files.exists(file)) {
      assertThat(System.nanoTime()).isLessThan(deadline);
      TimeUnit.MILLISECONDS.sleep(20);
    }
    return Long.parseLong(Files.readString(file).strip());
  }

  /** A zombie has no command any more. */
  private static boolean runs(long pid) {
    return ProcessHandle.of(pid).flatMap(process -> process.info().command()).isPresent();
  }

  /** Whether the process runs at the moment when the gateway gets the release of the lock. */
  private CompletableFuture<Boolean> runsAtRelease(Path pid) {
    CompletableFuture<Boolean> runs = new CompletableFuture<>();
    gateway.beforeRequest(request -> {
      try {
        if (request.startsWith("DELETE ")) {
          runs.complete(runs(Long.parseLong(Files.readString(pid).strip())));
        }
      } catch (IOException e) {
        runs.completeExceptionally(e);
      }
    });
    return runs;
  }

  @Test
  void aLeaseThatIsLostEndsTheCommandAndWhatItStarted() throws Exception {
    Path pid = home.resolve("pid");
    CompletableFuture<Cli.Result> holder =
        CompletableFuture.supplyAsync(
            () ->
                cli.run(
                    "lock", "deploy", "--ttl", "12s", "--", "sh", "-c", background(pid) + "wait"),
            Thread.ofPlatform().daemon()::start);
    long background = awaitPid(pid);
    assertThat(runs(background)).isTrue();
    assertThat(cli.run("lease", "revoke", "1").code()).isZero();
    Cli.Result result = holder.orTimeout(60, TimeUnit.SECONDS).join();
    assertThat(result.code()).as(result.err()).isEqualTo(5);
    assertThat(result.err()).contains("lost");
    assertThat(runs(background)).isFalse();
  }

  @Test
  void aLossThatOnlyTheReleaseShowsFailsTheCommand() {
    gateway.beforeRequest(request -> {
      if (request.equals("DELETE /v1/leases/1")) {
        gateway.refuseNext(ErrorCode.LEASE_NOT_FOUND);
      }
    });
    Cli.Result result = cli.run("lock", "deploy", "--", "true");
    assertThat(result.code()).as(result.err()).isEqualTo(ExitCode.UNAVAILABLE);
    assertThat(result.err()).contains("was lost");
  }

  @Test
  void whatACommandLeavesRunningEndsBeforeTheRelease() throws Exception {
    Path pid = home.resolve("pid");
    CompletableFuture<Boolean> runsAtRelease = runsAtRelease(pid);
    assertThat(cli.run("lock", "deploy", "--", "sh", "-c", background(pid) + "exit 4").code())
        .isEqualTo(4);
    assertThat(runsAtRelease).isCompletedWithValue(false);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lock deploy", "elect deploy me"})
  void aSignalEndsTheCommandAndWhatItStarted(String command) throws Exception {
    Path pid = home.resolve("pid");
    String[] args =
        Stream.concat(
                Stream.of(command.split(" ")),
                Stream.of("--", "sh", "-c", background(pid) + "wait"))
            .toArray(String[]::new);
    Process holder =
        cli.process(args)
            .redirectError(home.resolve("err").toFile())
            .redirectOutput(home.resolve("out").toFile())
            .start();
    long background = awaitPid(pid);
    assertThat(runs(background)).isTrue();
    CompletableFuture<Boolean> runsAtRelease = runsAtRelease(pid);
    holder.destroy();
    assertThat(holder.waitFor(60, TimeUnit.SECONDS)).isTrue();
    assertThat(runsAtRelease).isCompletedWithValue(false);
    assertThat(gateway.requests()).last().isEqualTo("DELETE /v1/leases/1");
  }

  @Test
  void aLeaderProclaimsAndListenersHear() throws IOException {
    Path told = home.resolve("told");
    Cli.Result led =
        cli.run("elect", "scheduler", "10.0.0.7:80", "--", "sh", "-c", tell(told) + "; exit 3");
    assertThat(led.code()).as(led.err()).isEqualTo(3);
    assertThat(Files.readString(told)).isEqualTo("1 elections/{scheduler}/0000000000000001 1\n");
    assertThat(cli.run("elect", "scheduler", "--show").code()).isEqualTo(3);
    gateway.watchEvents(
        """
        id: g1:9
        event: change
        data: {"group":"g1","revision":9,"changes":[{"type":"put",\
        "key":"elections/{scheduler}/0000000000000001","value":"here","mod_revision":9,\
        "create_revision":9,"version":1}]}

        """);
    Cli.Result heard = cli.run("elect", "scheduler", "--listen", "--count", "2");
    assertThat(heard.out()).isEqualTo("nobody leads\n9  here\n");
    heard = cli.run("elect", "scheduler", "--listen", "--count", "2", "--json");
    assertThat(heard.out())
        .isEqualTo(
            "{}\n{\"lease\":\"1\",\"fencing_token\":9,\"value\":\"here\",\"mod_revision\":9}\n");
  }

  @Test
  void usage() {
    assertThat(cli.run("lock").code()).isEqualTo(2);
    assertThat(cli.run("lock", "deploy", "--show", "--", "true").code()).isEqualTo(2);
    assertThat(cli.run("elect", "scheduler").code()).isEqualTo(2);
    assertThat(cli.run("elect", "scheduler", "me", "--listen").code()).isEqualTo(2);
    assertThat(cli.run("elect", "scheduler", "--show", "--listen").code()).isEqualTo(2);
    assertThat(cli.run("lock", "a}b", "--", "true").code()).isEqualTo(1);
  }
}
