package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.acceptance.manual.Runbook;
import io.quorate.system.etcd.EtcdCluster;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A reset needs a running cluster, so a dev cluster must start without its password. */
@SlowTest
@Tag(Suite.START)
final class LostDevPasswordIT {
  @Test
  void aClusterWithAnEtcdPortStartsWithAWrongOrMissingPasswordFile() throws Exception {
    DevCluster.Options options = new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine();
    try (EtcdCluster etcd = EtcdCluster.start("lost-password", options);
        Runbook shell = new Runbook(etcd.cluster(), "docs/operating/ACCESS.md")) {
      String start = "quorate dev --detach --data " + etcd.cluster().data();

      shell.command("echo an outdated password > data/admin.password");
      assertThat(shell.attempt(start).orFail().err()).contains("write its current password");

      shell.command("rm data/admin.password");
      assertThat(shell.attempt(start).orFail().err()).contains("admin.password is missing");
    }
  }
}
