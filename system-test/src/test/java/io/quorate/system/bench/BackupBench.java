package io.quorate.system.bench;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.admin.UserRequests.CreateUser;
import io.quorate.system.bench.profile.LayerProfile;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.workload.TenantContents;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * How fast a million keys are backed up and restored, and what writers notice. Started by {@code
 * system-test/backup-bench}.
 */
public final class BackupBench {
  private static final int VALUE_BYTES = 256;
  private static final int WRITES_PER_SECOND = 1_000;
  private static final double MOST_RATIO = 1.5;
  private static final Duration BASELINE = Duration.ofSeconds(30);
  private static final String PASSWORD = "a long enough password";

  private static final String RESTORES = "/admin/v1/restores";

  private final DevCluster cluster;
  private final BackgroundWrites writes;
  private final LayerProfile profile = new LayerProfile();
  private final DocumentTable table = new DocumentTable("backup", "The cluster", "Writes", "");

  private BackupBench(DevCluster cluster) throws Exception {
    this.cluster = cluster;
    this.writes = new BackgroundWrites(cluster, WRITES_PER_SECOND);
  }

  /**
   * Measures.
   *
   * @param arguments {@code --keys} (1,000,000 unless given), {@code --write} to update the
   *     document
   */
  public static void main(String[] arguments) throws Exception {
    List<String> list = Arrays.asList(arguments);
    int given = list.indexOf("--keys");
    int keys = given < 0 ? 1_000_000 : Integer.parseInt(list.get(given + 1));
    try (DataInMemory memory = new DataInMemory();
        DevCluster cluster = DevCluster.start("backup-bench", DevCluster.Options.DEFAULT)) {
      BackupBench bench = new BackupBench(cluster);
      DocumentTable table = bench.run(keys);
      bench.profile.report("backup-layers", list.contains("--write"));
      table.condition(memory.condition());
      if (list.contains("--write")) {
        table.write();
      }
    }
  }

  private DocumentTable run(int keys) throws Exception {
    QuorateClient owner = client("default", "admin", cluster.password());
    TenantContents.fill(owner, 0, keys, VALUE_BYTES);
    String expected = TenantContents.of(owner);
    // What the filling has left to write would delay the writes that are measured.
    var unusedCode = new ProcessBuilder("sync").start().waitFor();
    String backups = "/admin/v1/backups?tenant=default";
    // The first one waits for the snapshots that the filling has begun, and compiles its code.
    String first = restoreOf(writes.without(backups, "{}"), "alone");
    Map<String, Long> pids = QuorateSide.pids(cluster);
    BackgroundWrites.Run quiet =
        profile.add("backup", pids, () -> writes.without(backups, "{}"), run -> keys);
    table.add("backs up, without writes", "", speed(quiet, keys));
    quiet = profile.add("restore", pids, () -> writes.without(RESTORES, first), run -> keys);
    table.add("restores, without writes", "", speed(quiet, keys));
    writes.warmUp();
    Histogram alone = writes.alone(BASELINE, quiet);
    long bytes = writes.nodeBytes();

    BackgroundWrites.Run backup = writes.during(backups, "{}");
    BackgroundWrites.Run restore = writes.during(RESTORES, restoreOf(backup, "restored"));
    // The machine's speed changes from minute to minute.
    alone.add(writes.alone(BASELINE, quiet));
    table.add("serves, before and after", BackgroundWrites.latencies(alone), "");
    row("backs up", backup, keys, alone, bytes);
    row("restores", restore, keys, alone, bytes);

    var unused =
        client("system", "admin", cluster.password())
            .admin()
            .call(new CreateUser("ada", List.of("owner"), PASSWORD, false, "restored"));
    String restored = TenantContents.of(client("restored", "ada", PASSWORD));
    table.add(
        "**compares**",
        "failed, without retries: " + writes.errors(),
        restored.equals(expected) ? "equal: " + keys + " keys" : "DIFFERENT: " + restored);
    return table;
  }

  private static String restoreOf(BackgroundWrites.Run backup, String tenant) {
    String id = backup.job().required("target").asText().substring("backup/".length());
    return "{\"backup\":\"%s\",\"into\":\"%s\"}".formatted(id, tenant);
  }

  private static String speed(BackgroundWrites.Run run, int keys) {
    JsonNode error = run.job().required("error");
    if (!error.isNull()) {
      throw new IllegalStateException(error.asText());
    }
    double megabytes = keys * (double) VALUE_BYTES / 1e6;
    return String.format(
        Locale.ROOT, "%.1f s: %.1f MB/s", run.seconds(), megabytes / run.seconds());
  }

  private void row(String what, BackgroundWrites.Run run, int keys, Histogram alone, long bytes) {
    double ratio = BackgroundWrites.p99(run.nanos()) / BackgroundWrites.p99(alone);
    table.add(
        what,
        BackgroundWrites.latencies(run.nanos()),
        String.format(
            Locale.ROOT,
            "%s; p99 %.2f × (aim: %s ×); %s MB more memory of a node",
            speed(run, keys),
            ratio,
            MOST_RATIO,
            (run.bytes() - bytes) >> 20));
  }

  private QuorateClient client(String tenant, String user, String password) {
    QuorateClient client =
        QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build();
    var unused = client.auth().login(tenant, user, password);
    return client;
  }
}
