package io.quorate.system.acceptance.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.NewTenant;
import io.quorate.client.admin.SnapshotInfo;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.system.workload.TenantContents;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** An operator's main jobs, once each: a snapshot, a membership change, a backup and a restore. */
@Order(35)
final class MaintenanceIT {
  private final DevCluster cluster = SharedCluster.get();
  private final QuorateClient staff = cluster.client("system");

  @Test
  void aReplicaThatIsAddedAfterASnapshotServesAllKeys() throws Exception {
    QuorateClient owner = filledTenant("moved", List.of("g2"));
    String contents = TenantContents.of(owner);
    String node = cluster.admin().group("g2").leader();

    quorate("cluster", "remove", "g2", node, "--yes");
    assertThat(cluster.admin().group("g2").members())
        .extracting(AdminApi.Member::nodeId)
        .hasSize(2)
        .doesNotContain(node);
    SnapshotInfo snapshot = staff.admin().createSnapshot("g2", null);
    assertThat(staff.admin().snapshots("g2"))
        .extracting(SnapshotInfo::snapshotId)
        .contains(snapshot.snapshotId());
    quorate("cluster", "add", "g2", node, "--yes");

    cluster.awaitServing();
    assertThat(cluster.awaitAgreement())
        .allSatisfy(group -> assertThat(group.members()).hasSize(3));
    assertThat(TenantContents.of(owner)).isEqualTo(contents);
  }

  @Test
  void aRestoreUndoesTheChangesSinceABackup() throws Exception {
    QuorateClient owner = filledTenant("undone", List.of());
    owner.kv().put("deleted", "later".getBytes(UTF_8));
    String contents = TenantContents.of(owner);
    String created = quorate("backup", "create", "--tenant", "undone", "-o", "json");
    String backup = Json.parse(created).required("id").asText();
    assertThat(owner.kv().delete("deleted")).isTrue();
    owner.kv().put("added", "later".getBytes(UTF_8));

    quorate("restore", "in-place", backup, "undone", "--yes");

    assertThat(TenantContents.of(owner)).isEqualTo(contents);
    assertThat(owner.kv().get("deleted")).isPresent();
    assertThat(owner.kv().get("added")).isEmpty();
  }

  private QuorateClient filledTenant(String name, List<String> groups) throws Exception {
    NewTenant.Owner admin = new NewTenant.Owner("admin", cluster.password());
    staff.admin().createTenant(new NewTenant(name, null, groups, null, null, admin));
    QuorateClient owner = cluster.client(name);
    TenantContents.fill(owner, 0, 1_000, 64);
    return owner;
  }

  private String quorate(String... arguments) throws IOException {
    return new Cli(cluster, cluster.signIn("system")).runInProcess(arguments).orFail().out();
  }
}
