package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.LocalMachines;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of docs/operating/NAMESPACE.md bring a namespace back on a cluster of {@code quorate
 * init}, with its default history and archive. It needs Kubernetes' programs on the PATH. {@code
 * -Dnamespace.delay=PT8M} sets how late the deletion is reverted.
 */
@LongTest
final class NamespaceAfterInitIT {
  private static final Duration DELAY =
      Duration.parse(System.getProperty("namespace.delay", "PT0S"));
  private static final String PATTERNS =
      " --pattern /registry/namespaces/shop --pattern '/registry/*/shop/' --pattern '/registry/*/*/shop/' --yes";

  @TempDir Path home;
  private LocalMachines machines;

  @AfterEach
  void stopServers() throws Exception {
    if (machines != null) {
      machines.stop();
    }
  }

  @Test
  void aDeletedNamespaceReturnsByARevertAndFromABackup() throws Exception {
    Programs.assume("kube-apiserver", "kube-controller-manager", "kubectl", "curl");
    machines = new LocalMachines(home, "a");
    List<String> flags = install();
    try (ApiServer server = new ApiServer(home, home.resolve("a/etc/quorate/ca.pem"), flags)) {
      server.awaitReady();
      try (ShopNamespace shop = new ShopNamespace(server, home)) {
        shop.fill(100);

        Instant before = Instant.now();
        shop.delete();
        Thread.sleep(DELAY);
        assertThat(run("quorate kv changes --deleted --prefix /registry/ --limit 100000"))
            .as("the list reaches back to the first deletion")
            .contains("/registry/configmaps/shop/database");
        bringBack(shop, "reverted", "quorate kv revert --before " + before);

        before = Instant.now();
        shop.delete();
        assertThat(run("quorate backup status k8s")).contains("RESTORED FROM");
        bringBack(shop, "restored", "quorate restore in-place k8s --context owner --at " + before);
      }
    }
  }

  private void bringBack(ShopNamespace shop, String neighbour, String command) throws Exception {
    shop.createNeighbour(neighbour);
    int starts = shop.controllerManagerStarts();
    System.out.print(Instant.now() + " " + command + "\n" + run(command + PATTERNS));
    shop.assertRestored(neighbour);
    assertThat(shop.controllerManagerStarts()).isGreaterThan(starts);
  }

  /** Follows INSTALL.md and ETCD.md, and returns the printed flags for the API server. */
  private List<String> install() throws Exception {
    String options = LocalMachines.options("a");
    // --backup-store rejects temporary directories, which a real service can't reach.
    Path store = Files.createDirectory(home.resolve("store"));
    run("quorate init --set backup.directory=" + store + options);
    run(
        """
        cat >>etc/quorate/gateway.yaml <<END
        etcd:
          listen: "127.0.0.1:%1$s"
          advertise_urls: ["https://127.0.0.1:%1$s"]
        END
        systemctl stop quorate-gateway && systemctl start quorate-gateway
        """
            .formatted(ReservedPort.next()));
    Await.untilTrue(
        "the gateway is back", () -> machines.on("a", "quorate tenant list").exitCode() == 0);
    Files.writeString(home.resolve("a/ann.password"), "correct horse battery 7");
    String printed =
        run(
            "quorate tenant create k8s --etcd --max-bytes 8GiB --owner ann --password-file ann.password");
    run("quorate backup schedule k8s --cron '0 3 * * *' && quorate backup create --tenant k8s");
    run(
        "quorate login https://127.0.0.1:%s --ca etc/quorate/ca.pem --context owner --tenant k8s --user ann --password-file ann.password"
            .formatted(options.replaceFirst(".* --port (\\d+).*", "$1")));
    List<String> flags =
        Pattern.compile("--etcd-\\w+=\\S+")
            .matcher(printed)
            .results()
            .map(MatchResult::group)
            .toList();
    assertThat(flags).as(printed).hasSize(4);
    return flags;
  }

  private String run(String command) throws IOException, InterruptedException {
    return machines.on("a", command).orFail().out();
  }
}
