package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.etcd.EtcdCluster;
import io.quorate.system.etcd.OldEtcd;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the commands of the guides to etcd's API and to fleets. The move begins with a real etcd.
 */
@SlowTest
@Tag(Suite.ETCD)
final class EtcdGuideIT {
  private static final String NEW_AUTHORITY =
      "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=etcd-ca -keyout etcd-ca.key -out etcd-ca.crt";

  @Test
  void everyCommandWorks() throws Exception {
    List.of("etcd", "etcdctl", "openssl").forEach(Programs::assume);
    try (EtcdCluster etcd = startWithOneNode("etcd-guide");
        Runbook guide = new Runbook(etcd.cluster(), "docs/ETCD.md", "docs/using/ETCD-MOVE.md");
        OldEtcd old = new OldEtcd(guide.directory().resolve("old"))) {
      assertThat(guide.sections())
          .containsExactly(
              "Try it", "Create a tenant", "Sign in", "Connect Patroni", "Move from etcd");
      // The cluster was started by this command, on free ports.
      guide.instead("quorate dev --detach --etcd", started -> {});
      guide.instead(
          "^etcdctl (put|get)",
          command -> guide.command(command + " --command-timeout 60s --endpoints " + etcd.url()));
      old.ctl("put old kept").orFail();
      // These commands need the reader's directory, and so a shell.
      guide.replace("OLD_ETCD", () -> '"' + old.url().toString() + '"');
      guide.command("echo 'touch repointed' > repoint && chmod +x repoint");
      guide.replace("GATEWAY_URL", () -> etcd.cluster().url().toString());
      Files.writeString(guide.directory().resolve("ann.password"), "a long secret phrase");
      guide.command(NEW_AUTHORITY);

      assertThat(guide.run("Try it")).contains("greeting\nhello");
      assertThat(guide.run("Create a tenant", "Connect Patroni"))
          .contains("--user=k8s/etcd-client:qk_", "--user=postgres/etcd-client:qk_");
      assertThat(guide.run("Move from etcd", "Sign in")).contains("client CA  CN=etcd-ca");
      assertThat(guide.directory().resolve("repointed")).exists();
      assertThat(
              guide.command(
                  "etcdctl get old -w fields --dial-timeout 60s --command-timeout 60s --user 'moved/ann:a long secret phrase' --endpoints "
                      + etcd.url()))
          .contains("\"kept\"")
          .containsPattern("\"ModRevision\" : 1[0-9]{12}\n");
    }
  }

  @Test
  void bothWaysToConnectKamajiWork() throws Exception {
    Programs.assume("openssl");
    try (EtcdCluster etcd = startWithOneNode("kamaji-guide");
        Runbook guide = new Runbook(etcd.cluster(), "docs/operating/KAMAJI.md")) {
      guide.command(NEW_AUTHORITY);
      guide.run("All planes in one tenant");

      // A reader chooses one way, so the second needs another authority and another tenant.
      guide.command(NEW_AUTHORITY);
      guide.replace("kamaji", () -> "kamaji-2");
      guide.run("A tenant for each plane");

      assertThat(guide.command("quorate etcd shared-ca list")).contains("kamaji-2");
    }
  }

  @Test
  void aPlaneOfAFleetIsCreatedAndRemoved() throws Exception {
    try (EtcdCluster etcd = startWithOneNode("fleet-guide");
        Runbook guide = new Runbook(etcd.cluster(), "docs/operating/FLEET.md")) {
      assertThat(guide.sections()).containsExactly("Create a plane", "Remove a plane");

      assertThat(guide.run("Create a plane", "Remove a plane")).contains("plane-1");
      guide.command("quorate tenant undelete plane-1");
    }
  }

  private static EtcdCluster startWithOneNode(String name) throws Exception {
    return EtcdCluster.start(name, new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
  }
}
