package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.cli.ExitCode;
import io.quorate.client.Batch;
import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.etcd.v3.CompactionRequest;
import io.quorate.etcd.v3.DeleteRangeRequest;
import io.quorate.etcd.v3.DeleteRangeResponse;
import io.quorate.etcd.v3.HeaderResponse;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.LeaseTimeToLiveRequest;
import io.quorate.etcd.v3.LeaseTimeToLiveResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.PutResponse;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Snapshots in etcd's format, which each etcd on the PATH restores. {@code -Detcd.seed} repeats the
 * random tenant. The gateway has the smallest buffer, so that it orders the keys in several passes.
 */
@SlowTest
@Tag(Suite.MIGRATION)
class EtcdSnapshotIT {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final long[] LEASES = {0, 0, 0, 11, 12, (1L << 62) - 1};

  @TempDir static Path directory;
  private static EtcdCluster etcd;

  @BeforeAll
  static void start() throws Exception {
    Programs.assume("etcd", "etcdctl");
    Map<String, String> settings = Map.of("QUORATE_LIMITS_BUFFERED_BYTES", "10MiB");
    etcd =
        EtcdCluster.start(
            "etcd-snapshot", new DevCluster.Options(3, 1, settings, false).forBusyMachine());
  }

  @AfterAll
  static void stop() {
    if (etcd != null) {
      etcd.close();
    }
  }

  private static EtcdClient newTenant(String name) throws Exception {
    etcd.createTenant(name);
    return etcd.client().signIn(name + "/ann", EtcdCluster.PASSWORD);
  }

  private static Command.Ended save(String user, Path file) throws Exception {
    return Command.run(
        List.of(
            "etcdctl",
            "--endpoints=" + etcd.url(),
            "--user=" + user,
            "--dial-timeout=60s",
            "snapshot",
            "save",
            file.toString()),
        Map.of(),
        Await.PATIENCE);
  }

  private static Path save(String tenant) throws Exception {
    Path file = directory.resolve(tenant + ".db");
    save(tenant + "/ann:" + EtcdCluster.PASSWORD, file).orFail();
    return file;
  }

  /** Reads all keys in pages, since the client limits the size of a message. */
  private static List<KeyValue> keys(EtcdClient client, boolean keysOnly) {
    List<KeyValue> all = new ArrayList<>();
    RangeRequest.Builder request = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
    RangeResponse page;
    do {
      page = client.range(request.setLimit(500).setKeysOnly(keysOnly));
      all.addAll(page.getKvsList());
      request.setKey(all.isEmpty() ? ZERO : all.get(all.size() - 1).getKey().concat(ZERO));
    } while (page.getMore());
    return all;
  }

  private static void assertSame(
      List<KeyValue> actual,
      List<KeyValue> expected,
      Function<KeyValue.Builder, KeyValue.Builder> compared) {
    assertThat(actual.size()).isEqualTo(expected.size());
    for (int i = 0; i < actual.size(); i++) {
      assertThat(compared.apply(actual.get(i).toBuilder()).build())
          .isEqualTo(compared.apply(expected.get(i).toBuilder()).build());
    }
  }

  private static void grant(EtcdClient client, long id, long seconds) {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
    client.call("etcdserverpb.Lease/LeaseGrant", request, LeaseResponse.getDefaultInstance());
  }

  private static LeaseTimeToLiveResponse lease(EtcdClient client, long id) {
    return client.call(
        "etcdserverpb.Lease/LeaseTimeToLive",
        LeaseTimeToLiveRequest.newBuilder().setID(id).build(),
        LeaseTimeToLiveResponse.getDefaultInstance());
  }

  private static void put(EtcdClient client, String key, long leaseId) {
    PutRequest request = PutRequest.newBuilder().setKey(bytes(key)).setLease(leaseId).build();
    client.call("etcdserverpb.KV/Put", request, PutResponse.getDefaultInstance());
  }

  private static void compact(EtcdClient client, long revision) {
    client.call(
        "etcdserverpb.KV/Compact",
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build(),
        HeaderResponse.getDefaultInstance());
  }

  private static ByteString randomBytes(Random random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  /**
   * Transactions write and delete several binary keys at one revision, and many keys repeatedly.
   */
  private static void fillRandomly(EtcdClient client, Random random) {
    List<ByteString> keys = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      keys.add(randomBytes(random, i == 0 ? 4_096 : 3 + random.nextInt(40)));
    }
    for (int round = 0; round < 80; round++) {
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      for (int index :
          random.ints(0, keys.size()).distinct().limit(1 + random.nextInt(30)).toArray()) {
        ByteString value = randomBytes(random, random.nextInt(3) * random.nextInt(2_000));
        txn.addSuccess(
            random.nextInt(10) == 0
                ? RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(keys.get(index)))
                : RequestOp.newBuilder()
                    .setRequestPut(
                        PutRequest.newBuilder()
                            .setKey(keys.get(index))
                            .setValue(value)
                            .setLease(LEASES[random.nextInt(LEASES.length)])));
      }
      client.call("etcdserverpb.KV/Txn", txn.build(), TxnResponse.getDefaultInstance());
    }
    for (long leaseId : new long[] {0, 11}) {
      PutRequest.Builder large =
          PutRequest.newBuilder().setKey(randomBytes(random, 50)).setLease(leaseId);
      client.call(
          "etcdserverpb.KV/Put",
          large.setValue(randomBytes(random, 1_400_000)).build(),
          PutResponse.getDefaultInstance());
    }
  }

  @Test
  void aRandomTenantIsTheSameInEtcdAndAfterAnImport() throws Exception {
    long seed = Long.getLong("etcd.seed", new Random().nextLong());
    System.out.println("-Detcd.seed=" + seed);
    try (EtcdClient source = newTenant("random");
        EtcdClient copy = newTenant("random-copy")) {
      for (long id : new long[] {11, 12, 13, (1L << 62) - 1}) {
        grant(source, id, 7_200);
      }
      fillRandomly(source, new Random(seed));
      List<KeyValue> expected = keys(source, false);
      Await.untilTrue("some of the lease has passed", () -> lease(source, 13).getTTL() < 7_198);
      Path file = save("random");
      long remaining = lease(source, 13).getTTL();

      for (Path server : RestoredEtcd.servers()) {
        try (RestoredEtcd restored = RestoredEtcd.start(server, file)) {
          assertSame(keys(restored.client(), false), expected, all -> all);
          // etcd 3.7 answers these from its index, which has the revisions of the bucket's keys.
          assertSame(keys(restored.client(), true), expected, key -> key.clearValue().clearLease());
          assertThat(lease(restored.client(), 13).getGrantedTTL()).isEqualTo(7_200);
        }
      }
      etcd.owner("random-copy", "kv import " + file + " --keep-leases").orFail();
      assertSame(
          keys(copy, false),
          expected,
          key -> key.clearCreateRevision().clearModRevision().clearVersion());
      assertThat(lease(copy, 13).getGrantedTTL()).isBetween(remaining, 7_199L);
    }
  }

  @Test
  void leasesExpireAndACachedRevisionIsCompactedEvenAfterALaterRaise() throws Exception {
    try (EtcdClient source = newTenant("later");
        QuorateClient client = etcd.cluster().clientBuilder().timeout(Await.PATIENCE).build()) {
      var _ = client.auth().login("later", "ann", EtcdCluster.PASSWORD);
      grant(source, 5, 20);
      put(source, "with a lease", 5);
      client
          .kv()
          .put("with a TTL", new byte[0], PutOptions.DEFAULT.endsAfter(Duration.ofSeconds(20)));
      source.put("stays", "v");
      Path file = save("later");
      assertThat(file).content(ISO_8859_1).contains("with a lease", "with a TTL");
      etcd.staff("cluster raise-revisions --yes").orFail();
      long seen = source.put("stays", "after the snapshot");

      for (Path server : RestoredEtcd.servers()) {
        try (RestoredEtcd restored = RestoredEtcd.start(server, file);
            var watches = restored.client().watches()) {
          watches.send(
              WatchRequest.newBuilder()
                  .setCreateRequest(
                      WatchCreateRequest.newBuilder()
                          .setKey(bytes("stays"))
                          .setStartRevision(seen + 1)));
          assertThat(watches.next().getCreated()).isTrue();
          assertThat(watches.next().getCompactRevision()).isGreaterThan(seen + 1);
          Await.untilTrue("the keys expire", () -> keys(restored.client(), true).size() == 1);
        }
      }
    }
  }

  @Test
  void aSnapshotReplacesItsTenantsKeysAndLeases() throws Exception {
    try (EtcdClient client = newTenant("replaced")) {
      for (long id : new long[] {11, 12, (1L << 62) - 1}) {
        grant(client, id, 7_200);
      }
      fillRandomly(client, new Random(2));
      List<KeyValue> expected = keys(client, false);
      Path file = save("replaced");
      fillRandomly(client, new Random(3));
      client.call(
          "etcdserverpb.Lease/LeaseRevoke",
          LeaseTimeToLiveRequest.newBuilder().setID(11).build(),
          HeaderResponse.getDefaultInstance());

      byte[] whole = Files.readAllBytes(file);
      Path cut = Files.write(directory.resolve("cut.db"), Arrays.copyOf(whole, whole.length - 32));
      assertThat(etcd.owner("replaced", "backup upload " + cut).err())
          .contains("lacks its checksum");
      String backup =
          Json.parse(etcd.owner("replaced", "backup upload --json " + file).orFail().out())
              .findValue("backup_id")
              .asText();
      etcd.owner("replaced", "restore in-place " + backup + " replaced --yes").orFail();

      assertSame(
          keys(client, false),
          expected,
          key -> key.clearCreateRevision().clearModRevision().clearVersion());
      assertThat(lease(client, 11).getGrantedTTL()).isEqualTo(7_200);
      etcd.createTenant("stranger");
      assertThat(
              etcd.owner("stranger", "restore in-place " + backup + " stranger --yes").exitCode())
          .isEqualTo(ExitCode.NOT_FOUND);
    }
  }

  @Test
  void aClientsCompactionEndsNoNativeWatch() throws Exception {
    try (EtcdClient source = newTenant("compacted");
        QuorateClient client = etcd.cluster().clientBuilder().timeout(Await.PATIENCE).build()) {
      var _ = client.auth().login("compacted", "ann", EtcdCluster.PASSWORD);
      long first = source.put("key", "1");
      source.put("key", "2");
      compact(source, source.put("key", "3"));

      try (Watch watch =
          client
              .kv()
              .watch(
                  io.quorate.client.WatchRequest.key(bytes("key").toByteArray())
                      .fromRevision(first))) {
        assertThat(watch.next(Await.PATIENCE).orElseThrow().revision()).isEqualTo(first);
      }
    }
  }

  @Test
  void aLockKeepsItsQueueInAnImport() throws Exception {
    try (EtcdClient source = newTenant("lock");
        EtcdClient copy = newTenant("lock-copy")) {
      List<ByteString> queue = new ArrayList<>();
      for (long id : new long[] {0x3c, 0x1a, 0x4d, 0x2b}) {
        grant(source, id, 600);
        put(source, "lock/" + Long.toHexString(id), id);
        queue.add(bytes("lock/" + Long.toHexString(id)));
      }
      put(source, "lock/3c", 0x3c);
      Path file = save("lock");

      Command.Ended incomplete = etcd.owner("lock-copy", "kv import " + file);
      assertThat(incomplete.exitCode()).isEqualTo(ExitCode.CONFLICT);
      assertThat(incomplete.err()).contains("add --keep-leases", "raise-revisions --above");
      assertThat(keys(copy, true)).isEmpty();
      etcd.owner("lock-copy", "kv import " + file + " --keep-leases --yes").orFail();

      assertThat(
              keys(copy, true).stream()
                  .sorted(Comparator.comparingLong(KeyValue::getCreateRevision)))
          .extracting(KeyValue::getKey)
          .isEqualTo(queue);
    }
  }

  private static Path saveWithTtl(String tenant, Duration ttl) throws Exception {
    etcd.createTenant(tenant);
    try (QuorateClient client = etcd.cluster().clientBuilder().timeout(Await.PATIENCE).build()) {
      var _ = client.auth().login(tenant, "ann", EtcdCluster.PASSWORD);
      client.kv().put("key", new byte[0], PutOptions.DEFAULT.endsAfter(ttl));
    }
    return save(tenant);
  }

  @Test
  void anImportAttachesNoKeyToAnUnrelatedLease() throws Exception {
    Path hour = saveWithTtl("hour", Duration.ofHours(1));
    Path month = saveWithTtl("month", Duration.ofDays(30));
    try (EtcdClient source = newTenant("chosen");
        EtcdClient copy = newTenant("merged")) {
      etcd.owner("merged", "kv import " + hour + " --keep-leases --prefix a/").orFail();
      String second = "kv import " + month + " --keep-leases --prefix b/";
      assertThat(etcd.owner("merged", second).exitCode()).isEqualTo(ExitCode.CONFIRMATION_NEEDED);
      etcd.owner("merged", second + " --yes").orFail();

      List<KeyValue> rows = keys(copy, false);
      assertThat(lease(copy, rows.get(0).getLease()).getTTL()).isLessThan(7_200);
      assertThat(lease(copy, rows.get(1).getLease()).getTTL()).isGreaterThan(29 * 86_400);

      grant(source, 7, 600);
      put(source, "leased", 7);
      source.put("plain", "v");
      String line = "kv import " + save("chosen") + " --yes --keep-leases --prefix ";
      etcd.owner("merged", line + "c/").orFail();
      etcd.owner("merged", line + "c/").orFail();
      Command.Ended taken = etcd.owner("merged", line + "d/");

      assertThat(taken.exitCode()).isEqualTo(ExitCode.CONFLICT);
      assertThat(taken.err()).contains("another lease with the id 7");
      assertThat(keys(copy, true)).hasSize(4);
    }
  }

  @Test
  void aBackupIsWrittenAsASnapshotWithoutTheCluster() throws Exception {
    try (EtcdClient source = newTenant("saved")) {
      for (long id : new long[] {11, 12, (1L << 62) - 1}) {
        grant(source, id, 7_200);
      }
      fillRandomly(source, new Random(1));
      etcd.owner("saved", "backup create --tenant saved").orFail();
      Matcher id =
          Pattern.compile("saved-\\d{8}-[\\w-]+")
              .matcher(etcd.owner("saved", "backup list").orFail().out());
      assertThat(id.find()).isTrue();
      Path file = directory.resolve("saved.db");
      String config = etcd.cluster().data().resolve("n1/config.yaml").toString();

      Cli.runInProcess(
              Map.of(),
              new byte[0],
              List.of(
                  "backup",
                  "extract",
                  id.group(),
                  file.toString(),
                  "--format",
                  "etcd",
                  "--config",
                  config))
          .orFail();

      try (RestoredEtcd restored = RestoredEtcd.start(RestoredEtcd.servers().get(0), file)) {
        assertSame(keys(restored.client(), false), keys(source, false), all -> all);
        assertThat(lease(restored.client(), 11).getGrantedTTL()).isEqualTo(7_200);
      }
    }
  }

  @Test
  void aSnapshotNeedsTheRightToReadAllKeysAndIsAudited() throws Exception {
    etcd.createTenant("rights");
    etcd.staff("role create part --read /registry/ --tenant rights").orFail();
    etcd.staff("user create job --service-account --role part --tenant rights").orFail();
    Matcher key =
        Pattern.compile("qk_\\S+")
            .matcher(etcd.staff("api-key create key --user job --tenant rights").orFail().out());
    assertThat(key.find()).isTrue();
    Path denied = directory.resolve("denied.db");

    assertThat(save("rights/job:" + key.group(), denied).err()).contains("permission denied");
    assertThat(denied).doesNotExist();

    Path empty = save("rights");
    assertThat(etcd.owner("rights", "audit list --action kv.snapshot -o json").orFail().out())
        .contains("\"begun\"", "\"ok\"", "ann");
    try (RestoredEtcd restored = RestoredEtcd.start(RestoredEtcd.servers().get(0), empty, "ann")) {
      assertThat(keys(restored.client(), false)).isEmpty();
    }
  }

  @Test
  void aStreamKeepsItsInstantThroughACompactionAndALostLeader() throws Exception {
    Path file = directory.resolve("disturbed.db");
    try (QuorateClient client = etcd.cluster().client("etcd");
        EtcdClient source = etcd.client()) {
      Random random = new Random(2);
      for (int batches = 0; batches < 40; batches++) {
        Batch batch = new Batch();
        for (int i = 0; i < 250; i++) {
          batch.put(randomBytes(random, 700).toByteArray(), new byte[2_000]);
        }
        assertThat(client.kv().batch(batch)).allMatch(result -> result.error() == null);
      }
      List<KeyValue> expected = keys(source, false);
      // A client that leaves returns the tenant's turn.
      new SnapshotDownload(etcd.url(), file).close();

      try (SnapshotDownload download = new SnapshotDownload(etcd.url(), file)) {
        DeleteRangeRequest half =
            DeleteRangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(ZERO).build();
        source.call("etcdserverpb.KV/DeleteRange", half, DeleteRangeResponse.getDefaultInstance());
        compact(source, source.put("new", "v"));
        String leader = etcd.cluster().admin().dataGroups().get(0).leader();
        etcd.cluster().node(leader).kill();
        try {
          assertThat(download.finish()).isEmpty();
        } finally {
          etcd.cluster().node(leader).restart();
          etcd.cluster().awaitServing();
        }
      }

      for (Path server : RestoredEtcd.servers()) {
        try (RestoredEtcd restored = RestoredEtcd.start(server, file)) {
          assertSame(keys(restored.client(), false), expected, all -> all);
          // The compaction rebalances the whole tree.
          DeleteRangeRequest all =
              DeleteRangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build();
          restored
              .client()
              .call("etcdserverpb.KV/DeleteRange", all, DeleteRangeResponse.getDefaultInstance());
          compact(restored.client(), restored.client().put("last", "v"));
          assertThat(keys(restored.client(), true)).hasSize(1);
        }
      }
    }
  }
}
