package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.ReservedPort;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs docs/using/CONFIGURE.md and DELIVERY.md with a real nginx, and with a history window of
 * seconds.
 */
@SlowTest
@Tag(Suite.MANUAL)
final class ConfigureGuideIT {
  private final List<BackgroundCommand> background = new ArrayList<>();

  @AfterEach
  void stopBackground() {
    background.forEach(BackgroundCommand::close);
  }

  @Test
  void oneRevertBringsBackTheGoodFilesAfterTheHistoryWindow() throws Exception {
    Programs.assume("nginx", "curl");
    DevCluster.Options options =
        new DevCluster.Options(1, 2, Map.of("QUORATE_RAFT_HISTORY_MS", "5s"), false);
    try (DevCluster cluster = DevCluster.start("configure-guide", options.forBusyMachine())) {
      Runbook reader = reader(cluster);
      Cli cli = new Cli(cluster, cluster.session());
      Path live = cluster.data().resolve("nginx/live");
      reader.run("Push a directory", "Pull it, and reload nginx");
      String good = Files.readString(live.resolve("site.conf"));

      reader.run("Make a mistake");
      for (int pushes = 1; pushes < 20; pushes++) {
        cli.runInProcess(
                "kv", "push", cluster.data() + "/web", "--prefix", "web/", "--prune", "--yes")
            .orFail();
      }
      assertThat(live.resolve("gzip.conf")).doesNotExist();
      awaitEndOfHistory(cluster);

      reader.run("Undo it");
      Await.untilTrue("the deleted file is back", () -> Files.exists(live.resolve("gzip.conf")));
      assertThat(live.resolve("site.conf")).hasContent(good);
      reader.run("Start an instance", "A change is halted");
      stopBackground();
      reader.run("Set environment variables", "Run it in production");
    }
  }

  private Runbook reader(DevCluster cluster) throws Exception {
    Runbook reader = new Runbook(cluster, "docs/using/CONFIGURE.md", "docs/using/DELIVERY.md");
    String address = "127.0.0.1:" + ReservedPort.next();
    reader.replace("127.0.0.1:8000", () -> address);
    reader.instead(" &$", command -> background.add(reader.start(command)));
    reader.instead("^kill %quorate;", command -> background.remove(background.size() - 1).close());
    reader.instead("^kill %quorate ", theReaderContinuesWithTheDelivery -> {});
    reader.instead(
        " --wait$",
        push -> assertThat(reader.attempt(push).exitCode()).isEqualTo(ExitCode.DEGRADED));
    // A reload takes a moment.
    reader.instead(
        "^(curl|quorate kv delivery) ",
        command -> reader.await(command, command.split("# prints ", 2)[1]));
    reader.checkPrints();
    return reader;
  }

  /** Waits until the prefix can no longer be read as it is now. */
  private static void awaitEndOfHistory(DevCluster cluster) throws Exception {
    String now = Instant.now().toString();
    try (KvApi kv = new KvApi(cluster)) {
      Map<String, String> inAllGroups =
          IntStream.range(0, 16).boxed().collect(Collectors.toMap(i -> "other/" + i, i -> "1"));
      Await.until(
          "the history is compacted",
          () -> {
            kv.putAll(inAllGroups);
            return kv.send("GET", "/v1/kv?prefix=web/&before=" + now, new byte[0]).status();
          },
          status -> status == 410);
    }
  }
}
