package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.google.protobuf.ByteString;
import io.quorate.cli.bulk.BatchSender;
import io.quorate.client.Batch;
import io.quorate.client.QuorateClient;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.LongTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a large snapshot with the default heaps, after the client and then the gateway were killed
 * during one. {@code -Dsnapshot.keys} (500,000) and {@code -Dsnapshot.valueBytes} (4,000) set its
 * size. The order of the keys is unrelated to that of their revisions, which is the costly case.
 */
@LongTest
class LargeSnapshotIT {
  private static final int KEYS = Integer.getInteger("snapshot.keys", 500_000);
  private static final int VALUE_BYTES = Integer.getInteger("snapshot.valueBytes", 4_000);

  @TempDir Path directory;

  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void aKillLeavesNoFileAndTheNextSnapshotIsWhole() throws Exception {
    Programs.assume("etcd", "etcdctl");
    Path file = directory.resolve("etcd.db");
    try (EtcdCluster etcd =
        EtcdCluster.start(
            "large-snapshot", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine())) {
      fill(etcd);
      Process killed = begin(etcd, file);
      killed.destroyForcibly().waitFor();
      assertThat(file).doesNotExist();

      Process orphan = begin(etcd, file);
      etcd.cluster().gateway().kill();
      assertThat(orphan.waitFor()).isNotZero();
      assertThat(file).doesNotExist();
      etcd.cluster().gateway().restart();
      etcd.cluster().awaitServing();

      Command.Ended saved = Command.run(save(etcd, file), Map.of(), Duration.ofHours(1)).orFail();
      System.out.printf(
          "saved %,d keys as %,d bytes in %,d ms%n", KEYS, Files.size(file), saved.millis());
    }
    try (RestoredEtcd restored = RestoredEtcd.start(RestoredEtcd.servers().get(0), file)) {
      ByteString zero = ByteString.copyFrom(new byte[1]);
      RangeRequest.Builder all = RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero);
      assertThat(restored.client().range(all.setCountOnly(true)).getCount()).isEqualTo(KEYS);
      for (int i = 0; i < KEYS; i += KEYS / 500 + 1) {
        RangeRequest.Builder one = RangeRequest.newBuilder().setKey(ByteString.copyFrom(key(i)));
        assertThat(restored.client().range(one).getKvs(0).getValue().toByteArray())
            .isEqualTo(value(i));
      }
    }
  }

  private static byte[] key(int number) {
    return String.format(Locale.ROOT, "/registry/configmaps/default/%08x", number * 0x9E3779B1)
        .getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] value(int number) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(number).nextBytes(value);
    return value;
  }

  private static void fill(EtcdCluster etcd) throws Exception {
    try (QuorateClient client = etcd.cluster().client("etcd")) {
      BatchSender sender = new BatchSender(client.kv(), Await.PATIENCE);
      for (int next = 0; next < KEYS; ) {
        Batch batch = new Batch();
        for (;
            next < KEYS && batch.size() < Math.min(1_000, 1 + (1 << 20) / (VALUE_BYTES + 1));
            next++) {
          batch.put(key(next), value(next));
        }
        sender.send(batch, new long[batch.size()], (line, why) -> fail(why));
      }
    }
  }

  private static List<String> save(EtcdCluster etcd, Path file) {
    return List.of(
        "etcdctl",
        "--endpoints=" + etcd.url(),
        "--dial-timeout=60s",
        "snapshot",
        "save",
        file.toString());
  }

  /** Starts etcdctl, and returns when it has received its first bytes. */
  private Process begin(EtcdCluster etcd, Path file) throws Exception {
    Path part = Path.of(file + ".part");
    Files.deleteIfExists(part);
    Process process =
        new ProcessBuilder(save(etcd, file))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("etcdctl.log").toFile())
            .start();
    Await.untilTrue("the snapshot begins", () -> !process.isAlive() || part.toFile().length() > 0);
    assertThat(process.isAlive()).as(Files.readString(directory.resolve("etcdctl.log"))).isTrue();
    return process;
  }
}
