package io.quorate.cli.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.Cli;
import io.quorate.cli.fake.FakeGateway;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports as processes of their own, which are ended in the middle. */
@SlowTest
@Tag(Suite.CLIENTS)
class InterruptedImportTest {
  private static final int RECORDS = 30_000;
  private static final int BATCHES = RECORDS / 1_000;

  @TempDir Path home;
  private final CountDownLatch ended = new CountDownLatch(1);
  private FakeGateway gateway;
  private Cli cli;
  private Path file;

  @BeforeEach
  void start() throws IOException {
    gateway = new FakeGateway();
    gateway.serveBulk(true);
    cli = Cli.signedIn(home, gateway);
    file = ImportTest.numbered(home.resolve("in.ndjson"), RECORDS);
  }

  @AfterEach
  void stop() {
    gateway.close();
  }

  @Test
  void afterCtrlCTheSameCommandWritesTheRest() throws IOException, InterruptedException {
    Process first = importUntil(20);
    new ProcessBuilder("sh", "-c", "kill -INT " + first.pid()).start().waitFor();
    assertThat(first.waitFor(20, TimeUnit.SECONDS)).isTrue();
    assertThat(first.exitValue()).isEqualTo(130);
    String said = Files.readString(home.resolve("err"));
    assertThat(said).contains("interrupted").contains("the same command resumes");
    theRestArrives(14);
  }

  @Test
  void afterAKillNothingIsLost() throws IOException, InterruptedException {
    Process first = importUntil(20);
    // A kill before the first save begins anew, which is right and not what is tested here.
    Path state = file.resolveSibling(file.getFileName() + ".import-state");
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (Files.notExists(state)) {
      assertThat(System.nanoTime()).as("no state was saved").isLessThan(deadline);
      pause(10);
    }
    first.destroyForcibly().waitFor();
    theRestArrives(1);
  }

  /** Starts an import that can't finish before it has ended; returns when so many batches came. */
  private Process importUntil(int batches) throws IOException, InterruptedException {
    CountDownLatch enough = new CountDownLatch(batches);
    gateway.beforeBatch(number -> {
      enough.countDown();
      if (number <= batches) {
        pause(60);
      } else {
        await(ended);
      }
    });
    ProcessBuilder command = cli.process("kv", "import", file.toString());
    // Background jobs of a shell ignore SIGINT, and so do their children.
    command.command().addAll(0, List.of("env", "--default-signal=INT"));
    command.redirectError(home.resolve("err").toFile());
    Process process = command.start();
    assertThat(enough.await(60, TimeUnit.SECONDS)).isTrue();
    return process;
  }

  private void theRestArrives(int batchesSaved) {
    ended.countDown();
    gateway.beforeBatch(number -> {});
    int before = gateway.batchSizes().size();
    Cli.Result rest = cli.run("kv", "import", file.toString());
    assertThat(rest.code()).as(rest.err()).isZero();
    assertThat(rest.err()).contains("continuing after line ");
    assertThat(gateway.batchSizes().size() - before).isLessThanOrEqualTo(BATCHES - batchesSaved);
    assertThat(gateway.store().size()).isEqualTo(RECORDS);
    for (int i = 0; i < RECORDS; i++) {
      String key = String.format(Locale.ROOT, "k%08d", i);
      assertThat(gateway.store().text(key)).isEqualTo("v" + i);
      assertThat(gateway.store().get(key.getBytes(StandardCharsets.UTF_8)).version()).isOne();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void pause(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
