package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.LongTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Migrates an etcd that is larger than the command's heap, and kills the command during the copy.
 * {@code -Dmigrate.mib=2048} sets the size. Values have 4 KiB, and a tenth of them have leases that
 * last one to two hours.
 */
@LongTest
final class LargeMigrationIT {
  private static final int VALUE_BYTES = 4 << 10;
  private static final int KEYS =
      Integer.getInteger("migrate.mib", 256) * ((1 << 20) / VALUE_BYTES);
  private static final int BATCH = 128;
  private static final int LEASES = 60;

  @Test
  void theCopyResumesWithinASmallHeap(@TempDir Path directory) throws Exception {
    List.of("etcd", "etcdctl").forEach(Programs::assume);
    try (EtcdCluster cluster =
            EtcdCluster.start(
                "etcd-migrate-large",
                new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
        OldEtcd etcd = new OldEtcd(directory);
        EtcdClient old = new EtcdClient(etcd.url());
        EtcdClient moved = cluster.client()) {
      cluster.createTenant("moved");
      fill(old);
      Session owner = new Session(cluster.cluster().url(), "moved", "ann", EtcdCluster.PASSWORD);
      Cli cli = new Cli(cluster.cluster(), owner);
      Map<String, String> environment = cli.environment();
      // An access token would expire during a large run.
      String key =
          cluster.owner("moved", "api-key create migration --user ann").orFail().out().strip();
      environment.put("QUORATE_TOKEN", key);
      environment.put("QUORATE_CLI_OPTS", "-Xmx192m");
      Path state = directory.resolve("state");
      String line = "etcd migrate --switch --yes --timeout 60 --endpoints %s --state %s";
      List<String> command = cli.command(line.formatted(etcd.url(), state).split(" "));
      try (BackgroundCommand first = BackgroundCommand.start(directory, environment, command)) {
        Await.untilTrue(
            "a part is copied",
            () ->
                !first.process().isAlive()
                    || (Files.exists(state) && Files.readString(state).contains("\"cursor\":\"a")));
        assertThat(first.process().isAlive()).as(first.output()).isTrue();
        first.process().destroyForcibly().waitFor();
      }
      old.put("k/0000000", "changed behind the cursor");

      Command.Ended ended = Command.run(command, environment, Duration.ofHours(2)).orFail();

      System.out.println(ended.err() + ended.out() + "the command took " + ended.millis() + " ms");
      moved.signIn("moved/ann", EtcdCluster.PASSWORD);
      RangeRequest.Builder first = RangeRequest.newBuilder().setKey(EtcdClient.bytes("k/0000000"));
      assertThat(moved.range(first).getKvs(0).getValue().toStringUtf8()).startsWith("changed");
      first.setRangeEnd(EtcdClient.bytes("z")).setCountOnly(true);
      assertThat(moved.range(first).getCount()).isEqualTo(KEYS);
    }
  }

  private static void fill(EtcdClient old) {
    for (int id = 1; id <= LEASES; id++) {
      var grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(3_600 + 60L * id).build();
      old.call("etcdserverpb.Lease/LeaseGrant", grant, LeaseResponse.getDefaultInstance());
    }
    Random random = new Random(1);
    byte[] value = new byte[VALUE_BYTES];
    for (int from = 0; from < KEYS; from += BATCH) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int i = from; i < from + BATCH; i++) {
        random.nextBytes(value);
        txn.addSuccess(
            RequestOp.newBuilder()
                .setRequestPut(
                    PutRequest.newBuilder()
                        .setKey(EtcdClient.bytes(String.format(Locale.ROOT, "k/%07d", i)))
                        .setValue(ByteString.copyFrom(value))
                        .setLease(i % 10 == 9 ? 1 + random.nextInt(LEASES) : 0)));
      }
      old.call("etcdserverpb.KV/Txn", txn.build(), TxnResponse.getDefaultInstance());
    }
  }
}
