package io.quorate.system.bench;

import static io.quorate.system.bench.Jobs.BACKUPS;
import static io.quorate.system.bench.Jobs.RESTORES;
import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.admin.UserRequests.CreateUser;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadSpec;
import io.quorate.system.workload.TenantContents;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Backs up and restores a tenant, first on an idle cluster and then beside writes. */
@CommandLine.Command(
    name = "backup",
    description = "Measure backups and restores, and their effect on writes (15 minutes).")
final class BackupBench extends Benchmark {
  private static final int WRITES_PER_SECOND = 1_000;

  private static final String PASSWORD = "a long enough password";

  @Mixin final MeasuringLoop loop = new MeasuringLoop();

  @Option(names = "--keys", paramLabel = "N", description = "Keys to store (${DEFAULT-VALUE}).")
  int keys = 1_000_000;

  @Override
  Requirements requirements() {
    return Requirements.ofClusters(1).plusKeys(2L * keys);
  }

  @Override
  void measure() throws Exception {
    try (DevCluster cluster = DevCluster.start("backup-bench", DevCluster.Options.DEFAULT)) {
      cluster.admin().disableAutopilot();
      QuorateClient owner = client(cluster, "default", "admin", cluster.password());
      TenantContents.fill(owner, 0, keys, LoadSpec.VALUE_BYTES);
      String expected = TenantContents.of(owner);
      // What the filling has left to write would delay the writes that are measured.
      WriteBack.await();
      runJobs(cluster);
      var _ =
          client(cluster, "system", "admin", cluster.password())
              .admin()
              .call(new CreateUser("ada", List.of("owner"), PASSWORD, false, "restored"));
      String restored = TenantContents.of(client(cluster, "restored", "ada", PASSWORD));
      if (!restored.equals(expected)) {
        throw new AssertionError("the restored tenant has " + restored + ", not " + expected);
      }
    }
  }

  private void runJobs(DevCluster cluster) throws IOException, InterruptedException {
    BackgroundWrites writes = new BackgroundWrites(cluster, WRITES_PER_SECOND);

    Map<String, Long> pids = QuorateSide.pids(cluster);
    // The first one waits for the snapshots that the filling has begun, and compiles its code.
    String first = Jobs.restoreOf(writes.without(BACKUPS, "{}").job(), "alone");
    BackgroundWrites.Run idleBackup =
        loop.profile.run(
            "Backup of one key", pids, () -> writes.without(BACKUPS, "{}"), run -> keys);
    BackgroundWrites.Run idleRestore =
        loop.profile.run(
            "Restore of one key", pids, () -> writes.without(RESTORES, first), run -> keys);
    writes.warmUp(loop);
    Histogram alone = writes.alone(loop.plan().total(), idleRestore);
    BackgroundWrites.Run backup = writes.during(BACKUPS, "{}");
    BackgroundWrites.Run restore =
        writes.during(RESTORES, Jobs.restoreOf(backup.job(), "restored"));
    // The machine's speed changes from minute to minute.
    alone.add(writes.alone(loop.plan().total(), idleRestore));

    ResultTable table = writes.table();
    table.add("Backup of an idle cluster", duration(idleBackup), "");
    table.add("Restore on an idle cluster", duration(idleRestore), "");
    table.add("Writes alone", "", Figures.latency(alone));
    table.add("Backup beside the writes", duration(backup), Figures.latency(backup.nanos()));
    table.add("Restore beside the writes", duration(restore), Figures.latency(restore.nanos()));
    print(table);
  }

  private String duration(BackgroundWrites.Run run) {
    double megabytes = keys * (double) LoadSpec.VALUE_BYTES / 1e6;
    return cell("%.1f s (%.1f MB/s)", run.seconds(), megabytes / run.seconds());
  }

  private static QuorateClient client(
      DevCluster cluster, String tenant, String user, String password) {
    QuorateClient client =
        QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build();
    var _ = client.auth().login(tenant, user, password);
    return client;
  }
}
