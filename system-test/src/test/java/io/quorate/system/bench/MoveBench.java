package io.quorate.system.bench;

import io.quorate.client.Kv;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.ListJobs;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.http.Json;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.ClientThreads;
import io.quorate.system.workload.TenantContents;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Moves a tenant back and forth beside a writer, and restores its backup in turn. */
@CommandLine.Command(
    name = "move",
    description = "Measure the pause of a move, and compare its copy with a restore (4 minutes).")
final class MoveBench extends Benchmark {
  private static final int TURNS = 4;
  private static final long WRITE_INTERVAL_NANOS = 10_000_000;

  @Option(names = "--keys", paramLabel = "N", description = "Keys of 256 bytes (${DEFAULT-VALUE}).")
  int keys = 300_000;

  /** The duration of each put, by its start. */
  private final NavigableMap<Instant, Long> puts = new ConcurrentSkipListMap<>();

  @Override
  void measure() throws Exception {
    try (DevCluster cluster =
            DevCluster.start("move", new DevCluster.Options(3, 2, Map.of(), false));
        Moves moves = new Moves(cluster.client("system"));
        QuorateClient owner = cluster.client("default")) {
      cluster.admin().disableAutopilot();
      moves.move("default", "g1");
      TenantContents.fill(owner, 0, keys, 256);
      String contents = TenantContents.of(owner);
      Cli cli = new Cli(cluster, cluster.signIn("system"));
      String backup =
          Json.parse(
                  cli.runInProcess("backup", "create", "--tenant", "default", "-o", "json")
                      .orFail()
                      .out())
              .required("id")
              .asText();
      ResultTable table =
          new ResultTable(
              "Turn",
              "Restore, s",
              "Move until the handover, s",
              "With the clean-up, s",
              "Slowest put at the handover, ms",
              "Slowest put of the job, ms");
      for (int turn = 1; turn <= TURNS; turn++) {
        String copy = "copy-" + turn;
        String target = turn % 2 == 0 ? "g1" : "g2";
        besideWrites(
            cluster,
            owner,
            () -> cli.runInProcess("restore", "start", backup, "--into", copy).orFail());
        JobInfo restore =
            moves.staff().admin().call(new ListJobs()).stream()
                .filter(job -> job.kind().equals("backup.restore"))
                .max(Comparator.comparing(JobInfo::startedAt))
                .orElseThrow();
        JobInfo move = besideWrites(cluster, owner, () -> moves.move("default", target));
        String movedAt = moves.shards("default").get(0).movedAt();
        Instant handover = Instant.parse(movedAt);
        System.out.println(move.progress());
        table.add(
            Integer.toString(turn),
            seconds(restore.startedAt(), restore.endedAt()),
            seconds(move.startedAt(), movedAt),
            seconds(move.startedAt(), move.endedAt()),
            slowest(puts.floorKey(handover), handover.plusMillis(100)),
            slowest(Instant.parse(move.startedAt()), Instant.parse(move.endedAt())));
      }
      if (!TenantContents.of(owner).equals(contents)) {
        throw new AssertionError("the moves have changed the keys");
      }
      print(table);
    }
  }

  private <T> T besideWrites(DevCluster cluster, QuorateClient owner, Callable<T> job)
      throws Exception {
    CpuMeter.awaitIdle(QuorateSide.pids(cluster));
    try (ClientThreads writer = new ClientThreads("writer")) {
      writer.start(60_000, owner::kv, this::put, ended -> {});
      return job.call();
    }
  }

  private boolean put(Kv kv) {
    Instant start = Instant.now();
    kv.put("probe", new byte[1]);
    puts.put(start, Duration.between(start, Instant.now()).toMillis());
    LockSupport.parkNanos(WRITE_INTERVAL_NANOS);
    return true;
  }

  private String slowest(Instant from, Instant to) {
    return Collections.max(puts.subMap(from, to).values()).toString();
  }

  private static String seconds(String from, String to) {
    return ResultTable.cell(
        "%.1f", Duration.between(Instant.parse(from), Instant.parse(to)).toMillis() / 1e3);
  }
}
