package io.quorate.system.fault.damage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.CancelJob;
import io.quorate.client.admin.RevertRequests.StartRevert;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Response;
import io.quorate.system.move.Moves;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/** A seeded workload for a cluster with full disks. Its keys are in folders of 100. */
final class FullDiskMix implements AutoCloseable {
  private static final int FOLDER_KEYS = 100;

  /** The errors of a full disk, of a history that it has cost, and of a job that has ended. */
  private static final Set<ErrorCode> REFUSALS =
      Set.of(
          ErrorCode.PRECONDITION_FAILED,
          ErrorCode.REVISION_COMPACTED,
          ErrorCode.CONFLICT,
          ErrorCode.NOT_FOUND);

  private final DevCluster cluster;
  private final QuorateClient owner;
  private final Moves jobs;
  private final Random random;
  private int written;

  FullDiskMix(DevCluster cluster, long seed) throws IOException {
    this.cluster = cluster;
    this.owner = cluster.client("default");
    this.jobs = new Moves(cluster.client("system"));
    this.random = new Random(seed);
    owner.kv().put("witness", new byte[] {1});
  }

  /** Writes until a disk is full. Every tenth key expires within ten minutes. */
  void fill() throws IOException {
    try (KvApi kv = new KvApi(cluster)) {
      while (true) {
        byte[] value = new byte[1 + random.nextInt(60_000)];
        random.nextBytes(value);
        String ttl = written % 10 == 0 ? "?ttl=" + random.nextInt(1, 600) + "s" : "";
        Response response =
            kv.send("PUT", "/v1/kv/" + folder(written / FOLDER_KEYS) + written++ + ttl, value);
        if (response.text().contains("disk full")) {
          return;
        }
        assertThat(response.status()).isIn(201, 503, 504);
      }
    }
  }

  void run(Duration duration) throws Exception {
    for (long end = System.nanoTime() + duration.toNanos(); System.nanoTime() - end < 0; ) {
      try {
        switch (random.nextInt(10)) {
          case 0 -> killAndRestart();
          case 1, 2, 3 -> deleteScattered();
          case 4, 5, 6 -> deleteAndRevert();
          default -> fill();
        }
      } catch (QuorateException e) {
        assertThat(REFUSALS.contains(e.code()) || e.code().isTransient()).as(e.toString()).isTrue();
      }
      assertThat(Await.value("reads continue", Await.PATIENCE, () -> owner.kv().get("witness")))
          .isPresent();
    }
  }

  private void killAndRestart() throws Exception {
    ServerProcess node = cluster.node(cluster.nodeIds().get(random.nextInt(3)));
    node.kill();
    node.restart();
    var _ = cluster.awaitServing();
  }

  private void deleteScattered() {
    for (int i = 0; i < FOLDER_KEYS; i++) {
      int number = random.nextInt(written);
      owner.kv().delete(folder(number / FOLDER_KEYS) + number);
    }
  }

  /** Ten folders exceed an atomic revert, so that the job pauses, and a cancellation rolls back. */
  private void deleteAndRevert() throws InterruptedException {
    byte[] prefix = folder(random.nextInt(written) / FOLDER_KEYS).substring(0, 5).getBytes(UTF_8);
    boolean cancels = random.nextBoolean();
    String before = Instant.now().toString();
    owner.kv().deletePrefix(prefix);
    JobInfo revert = owner.admin().call(new StartRevert(prefix, null, before, false)).job();
    if (cancels) {
      Thread.sleep(random.nextInt(1_500));
      var _ = jobs.staff().admin().call(new CancelJob(revert.jobId()));
    }
    var _ = jobs.awaitEnd(revert);
  }

  void deleteHalf() {
    for (int folder = 0; folder <= written / FOLDER_KEYS; folder += 2) {
      owner.kv().deletePrefix(folder(folder).getBytes(UTF_8));
    }
  }

  private static String folder(int number) {
    return String.format(Locale.ROOT, "f/%04d/", number);
  }

  @Override
  public void close() {
    owner.close();
    jobs.close();
  }
}
