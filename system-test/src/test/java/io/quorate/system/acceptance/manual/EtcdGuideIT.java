package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.etcd.EtcdCluster;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of the guide to etcd's API. The move begins with a real etcd. */
@SlowTest
@Tag(Suite.ETCD)
final class EtcdGuideIT {
  @Test
  void everyCommandWorks() throws Exception {
    List.of("etcd", "etcdctl", "openssl").forEach(Programs::assume);
    try (EtcdCluster etcd =
            EtcdCluster.start(
                "etcd-guide", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
        Runbook guide = new Runbook(etcd.cluster(), "docs/ETCD.md")) {
      assertThat(guide.sections())
          .containsExactly(
              "Try it", "Create a tenant", "Sign in", "Connect Patroni", "Move from etcd");
      // The cluster was started by this command, on free ports.
      guide.instead("quorate dev --detach --etcd", started -> {});
      guide.instead(
          "^etcdctl (put|get)",
          command -> guide.command(command + " --command-timeout 60s --endpoints " + etcd.url()));
      guide.instead("snapshot save", command -> saveSnapshot(guide, command));
      guide.replace("GATEWAY_URL", () -> etcd.cluster().url().toString());
      Files.writeString(guide.directory().resolve("ann.password"), "a long secret phrase");
      guide.command(
          "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=etcd-ca -keyout etcd-ca.key -out etcd-ca.crt");

      assertThat(guide.run("Try it")).contains("greeting\nhello");
      assertThat(guide.run("Create a tenant", "Connect Patroni"))
          .contains("--user=k8s/etcd-client:qk_", "--user=postgres/etcd-client:qk_");
      assertThat(guide.run("Move from etcd", "Sign in")).contains("client CA  CN=etcd-ca");
      assertThat(
              guide.command(
                  "etcdctl get old -w fields --dial-timeout 60s --command-timeout 60s --user 'moved/ann:a long secret phrase' --endpoints "
                      + etcd.url()))
          .contains("\"kept\"")
          .containsPattern("\"ModRevision\" : 1[0-9]{12}\n");
    }
  }

  /** Unix sockets in the reader's directory need no free ports. */
  private static void saveSnapshot(Runbook guide, String command) throws Exception {
    String url = "unix://old:1";
    Process old =
        new ProcessBuilder(
                "etcd",
                "--listen-client-urls",
                url,
                "--advertise-client-urls",
                url,
                "--listen-peer-urls",
                "unix://old:2")
            .directory(guide.directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(guide.directory().resolve("etcd.log").toFile())
            .start();
    try {
      guide.await("etcdctl --endpoints " + url + " put old kept", "OK");
      guide.command(command.replace("OLD_ETCD", url));
    } finally {
      old.destroyForcibly().waitFor();
    }
  }
}
