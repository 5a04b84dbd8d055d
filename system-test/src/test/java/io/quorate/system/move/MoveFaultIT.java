package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.CancelJob;
import io.quorate.client.admin.MoveRequests.ShardRange;
import io.quorate.system.checker.HistoryJudge;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad;
import io.quorate.system.workload.TenantContents;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Moves shards under checked load until {@code -Dmoves} (25) jobs have succeeded. Each job is
 * cancelled, or one of its leaders is killed, as soon as a node has logged one of its phases.
 */
@LongTest
final class MoveFaultIT {
  private static final int MOVES = Integer.getInteger("moves", 25);
  private static final List<String> PHASES =
      List.of("IMPORTING", "FROZEN", "SEALED", "KEEPING", "DROPPING");

  private enum Strike {
    CANCEL,
    KILL_SOURCE,
    KILL_TARGET,
    KILL_META
  }

  private final long seed = Long.getLong("fault.seed", System.nanoTime());
  private final Random random = new Random(seed);
  @AutoClose private DevCluster cluster;
  @AutoClose private Moves moves;

  @Test
  void nothingIsLostOrRepeatedAndNoClientFails() throws Exception {
    System.out.println("seed " + seed);
    cluster =
        DevCluster.start(
            "move-faults",
            new DevCluster.Options(3, Map.of("QUORATE_GATEWAY_DIRECT_ACCESS", "true"))
                .forBusyMachine());
    moves = new Moves(cluster.client("system"));
    try (QuorateClient owner = cluster.client("default")) {
      TenantContents.fill(owner, 0, 10_000, 256);
    }
    LoadKeys keys = LoadKeys.of(cluster, "moves", 2).movable();
    RegisterLoad registers = new RegisterLoad(cluster.url(), cluster.session(), keys, seed);
    registers.pace(Duration.ofMillis(40));
    try (registers;
        RetryingLoad clients = new RetryingLoad(cluster)) {
      int succeeded = 0;
      for (int round = 0; succeeded < MOVES; round++) {
        String phase = PHASES.get(round % PHASES.size());
        Strike strike = Strike.values()[round % Strike.values().length];
        JobInfo job = move(phase, strike);
        System.out.printf(
            "%s at %s: %s: %s, %s%n",
            strike, phase, job.description(), job.state(), job.progress());
        assertThat(job.state())
            .as("%s", job)
            .isIn("ok", strike == Strike.CANCEL ? "cancelled" : "ok");
        succeeded += job.state().equals("ok") ? 1 : 0;
      }
      clients.finish();
    }
    System.out.println("checking " + registers.recorder().size() + " operations");
    try (KvApi kv = new KvApi(cluster)) {
      assertThat(HistoryJudge.judge(registers.recorder(), keys, kv.scan(keys.prefix())))
          .isEqualTo(HistoryJudge.Findings.none());
    }
    cluster.awaitAgreement();
    try (QuorateClient owner = cluster.client("default")) {
      Await.untilTrue(
          "no group has rows that were left behind",
          () ->
              moves.staff().admin().groups().stream().mapToLong(GroupInfo::keys).sum()
                  == owner.browse().count(new byte[0], new byte[0]));
    }
  }

  private JobInfo move(String phase, Strike strike) throws Exception {
    List<ShardRange> ranges = moves.shards("default");
    ShardRange from = ranges.get(random.nextInt(ranges.size()));
    String target =
        Stream.of("g1", "g2", "g3")
            .filter(group -> !group.equals(from.group()))
            .toList()
            .get(random.nextInt(2));
    String struck =
        strike == Strike.KILL_SOURCE
            ? from.group()
            : strike == Strike.KILL_TARGET ? target : "meta";
    ServerProcess victim =
        Await.value(
            "a leader of " + struck,
            Await.PATIENCE,
            () -> cluster.node(cluster.admin().group(struck).leader()));
    Map<Path, Long> logEnds = new HashMap<>();
    for (String node : cluster.nodeIds()) {
      logEnds.put(cluster.node(node).log(), Files.size(cluster.node(node).log()));
    }
    JobInfo job =
        moves.start(
            "default",
            target,
            from.firstShard() + "-" + Math.min(15, from.firstShard() + random.nextInt(8)));
    awaitLogged(logEnds, "job=" + job.jobId() + " phase=MOVE_PHASE_" + phase);
    if (strike == Strike.CANCEL) {
      var _ = moves.staff().admin().call(new CancelJob(job.jobId()));
      return moves.awaitEnd(job);
    }
    victim.kill();
    victim.restart();
    JobInfo ended = moves.awaitEnd(job);
    cluster.awaitServing();
    return ended;
  }

  /** Polls every millisecond, because most phases take only a few. */
  private static void awaitLogged(Map<Path, Long> logEnds, String text)
      throws IOException, InterruptedException {
    for (long end = System.nanoTime() + Await.PATIENCE.toNanos();
        System.nanoTime() - end < 0;
        Thread.sleep(1)) {
      for (Map.Entry<Path, Long> log : logEnds.entrySet()) {
        try (InputStream in = Files.newInputStream(log.getKey())) {
          in.skipNBytes(log.getValue());
          if (new String(in.readAllBytes(), UTF_8).contains(text)) {
            return;
          }
        }
      }
    }
    throw new AssertionError("no node has logged " + text);
  }
}
