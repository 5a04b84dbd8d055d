package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.PutOptions;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.CancelJob;
import io.quorate.client.admin.RevertRequests.StartRevert;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.etcd.v3.WatchCreateRequest;
import io.quorate.etcd.v3.WatchRequest;
import io.quorate.etcd.v3.WatchResponse;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.ClientThreads;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients of etcd's API see all of a restore in place or of a large revert, or none of it. */
@SlowTest
@Tag(Suite.MIGRATION)
class AtomicRestoreIT {
  private static final int SAVED_KEYS = 1_000;
  private static final int CURRENT_KEYS = 12_000;
  private static final int KEYS_PER_TXN = 100;

  /** A job writes the first key first, and deletes the newer keys last. */
  private static final String SAVED = SAVED_KEYS + " saved";

  private static final String CURRENT = CURRENT_KEYS + " current";

  private static EtcdCluster etcd;
  private static Moves jobs;

  @BeforeAll
  static void start() throws Exception {
    etcd =
        EtcdCluster.start("atomic-restore", new DevCluster.Options(1, Map.of()).forBusyMachine());
    jobs = new Moves(etcd.cluster().client("system"));
  }

  @AfterAll
  static void stop() {
    jobs.close();
    etcd.close();
  }

  @Test
  void aRestoreIsOneStepAlsoIfItsLeaderIsKilled() throws Exception {
    try (Tenant tenant = new Tenant("killed")) {
      ServerProcess leader = leaderApartFromMeta();
      JobInfo job = tenant.restore();
      awaitPause(job);
      leader.kill();

      assertThat(jobs.awaitOk(job).warning()).isNull();

      leader.restart();
      tenant.requireReload(SAVED);
      assertThat(logsWithPause(job)).as("a second leader has continued the pause").isEqualTo(2);
      etcd.cluster().awaitAgreement();
    }
  }

  @Test
  void aCancelledRestoreChangesNothingAndCanBeRepeated() throws Exception {
    try (Tenant tenant = new Tenant("cancelled")) {
      JobInfo job = tenant.restore();
      awaitPause(job);
      long paused = etcd.cluster().admin().group("g1").revision();
      Await.untilTrue(
          "the job has written", () -> etcd.cluster().admin().group("g1").revision() > paused + 10);

      var _ = jobs.staff().admin().call(new CancelJob(job.jobId()));

      assertThat(jobs.awaitEnd(job).state()).isEqualTo("cancelled");
      tenant.requireReload(CURRENT);
      assertThat(tenant.seen).containsExactly(CURRENT);
      assertThat(tenant.client.range(keys()).getKvsList())
          .allMatch(key -> key.getValue().equals(bytes("current")));
      assertThat(jobs.awaitOk(tenant.restore()).warning()).isNull();
      assertThat(tenant.state()).isEqualTo(SAVED);
    }
  }

  @Test
  void aLargeRevertIsOneStepAndCanBeUndone() throws Exception {
    try (Tenant tenant = new Tenant("reverted");
        QuorateClient owner =
            etcd.cluster().clientBuilder().timeout(Duration.ofMinutes(2)).build()) {
      var _ = owner.auth().login("reverted", "ann", EtcdCluster.PASSWORD);

      jobs.awaitOk(revert(owner, tenant.savedRevision));
      tenant.requireReload(SAVED);

      jobs.awaitOk(revert(owner, tenant.currentRevision));
      assertThat(tenant.state()).isEqualTo(CURRENT);
    }
  }

  @Test
  void anOnlineRestoreOrRevertDeliversItsWritesToOpenWatches() throws Exception {
    try (Tenant tenant = new Tenant("online", false)) {
      etcd.owner(
              "online",
              "kv revert --prefix k/ --before g1:" + tenant.savedRevision + " --online --yes")
          .orFail();
      tenant.requireEvents(CURRENT_KEYS);
      var _ = tenant.fill(SAVED_KEYS, "again");
      tenant.requireEvents(SAVED_KEYS);

      etcd.staff("restore in-place " + tenant.backup + " online --online --yes").orFail();

      tenant.requireEvents(SAVED_KEYS);
      assertThat(tenant.state()).isEqualTo(SAVED);
    }
  }

  @Test
  void aNewTenantHasTheKeysThatEndInTheirLeaseInTheOrderOfTheirCreation() throws Exception {
    etcd.createTenant("queued");
    List<String> queue = new ArrayList<>();
    try (QuorateClient owner = etcd.cluster().clientBuilder().build()) {
      var _ = owner.auth().login("queued", "ann", EtcdCluster.PASSWORD);
      for (long lease : new long[] {0xc, 0xa, 0xb}) {
        String key = "election/" + Long.toHexString(lease);
        var _ = owner.leases().grant(Duration.ofHours(1), lease);
        owner.kv().put(key, new byte[(int) lease - 0xa], PutOptions.DEFAULT.endsWith(lease));
        queue.add(key + " " + lease);
      }
      String backup =
          Json.parse(etcd.owner("queued", "backup create --json --tenant queued").orFail().out())
              .required("id")
              .asText();
      etcd.staff("restore start " + backup + " --into requeued").orFail();
      etcd.staff(
              "user create ann --tenant requeued --role owner --password-file "
                  + etcd.cluster().data().resolve("ann.password"))
          .orFail();
    }

    String restored = etcd.owner("requeued", "kv scan -o jsonl").orFail().out();
    assertThat(
            restored
                .lines()
                .map(Json::parse)
                .sorted(Comparator.comparingLong(key -> key.required("create_revision").asLong()))
                .map(key -> key.required("key").asText() + " " + key.required("lease").asText()))
        .containsExactlyElementsOf(queue);
    assertThat(etcd.owner("requeued", "kv export").orFail().out().lines()).hasSameSizeAs(queue);
  }

  private static JobInfo revert(QuorateClient owner, long revision) {
    return owner
        .admin()
        .call(new StartRevert("k/".getBytes(UTF_8), null, "g1:" + revision, false))
        .job();
  }

  private static ServerProcess leaderApartFromMeta() throws Exception {
    AdminApi admin = etcd.cluster().admin();
    admin.makeLeader("meta", etcd.cluster().nodeIds().get(0));
    admin.makeLeader("g1", etcd.cluster().nodeIds().get(1));
    return etcd.cluster().node(etcd.cluster().nodeIds().get(1));
  }

  private static void awaitPause(JobInfo job) throws InterruptedException {
    Await.untilTrue("the tenant is paused", () -> logsWithPause(job) > 0);
  }

  private static int logsWithPause(JobInfo job) throws IOException {
    Pattern line = Pattern.compile("tenant paused group=g1 job=" + job.jobId() + "\\b");
    int logs = 0;
    for (String id : etcd.cluster().nodeIds()) {
      logs += line.matcher(Files.readString(etcd.cluster().node(id).log())).find() ? 1 : 0;
    }
    return logs;
  }

  private static RangeRequest.Builder keys() {
    return RangeRequest.newBuilder().setKey(bytes("k/")).setRangeEnd(bytes("k0"));
  }

  /** A tenant that has changed since its backup, with an open watch and two busy readers. */
  private static final class Tenant implements AutoCloseable {
    final String name;
    final EtcdClient client;
    final String backup;
    final long savedRevision;
    final long currentRevision;
    final EtcdClient.Messages<WatchResponse> watch;
    final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final ClientThreads readers = new ClientThreads("reader");

    Tenant(String name) throws Exception {
      this(name, true);
    }

    Tenant(String name, boolean hasReaders) throws Exception {
      this.name = name;
      etcd.createTenant(name);
      client = etcd.client().signIn(name + "/ann", EtcdCluster.PASSWORD);
      savedRevision = fill(SAVED_KEYS, "saved");
      backup =
          jobs.awaitOk(jobs.staff().admin().call(new CreateBackup(name)))
              .target()
              .substring("backup/".length());
      currentRevision = fill(CURRENT_KEYS, "current");
      watch = client.watches();
      watch.send(watchFrom(0));
      assertThat(watch.next().getCreated()).isTrue();
      seen.add(state());
      for (boolean isStale : hasReaders ? List.of(false, true) : List.<Boolean>of()) {
        readers.start(60_000, () -> isStale, this::read, ended -> {});
      }
    }

    long fill(int count, String value) {
      long revision = 0;
      for (int first = 0; first < count; first += KEYS_PER_TXN) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = first; i < first + KEYS_PER_TXN; i++) {
          txn.addSuccessBuilder()
              .getRequestPutBuilder()
              .setKey(bytes(String.format(Locale.ROOT, "k/%05d", i)))
              .setValue(bytes(value));
        }
        revision =
            client
                .call("etcdserverpb.KV/Txn", txn.build(), TxnResponse.getDefaultInstance())
                .getHeader()
                .getRevision();
      }
      return revision;
    }

    private static WatchRequest.Builder watchFrom(long revision) {
      return WatchRequest.newBuilder()
          .setCreateRequest(
              WatchCreateRequest.newBuilder()
                  .setKey(bytes("k/"))
                  .setRangeEnd(bytes("k0"))
                  .setStartRevision(revision));
    }

    JobInfo restore() {
      return jobs.staff().admin().call(new RestoreInPlace(backup, name, null, null, "low"));
    }

    private boolean read(boolean isStale) {
      try {
        seen.add(state(keys().setSerializable(isStale)));
        return true;
      } catch (EtcdClient.Failure refused) {
        // A long pause outlasts a request, and a restore compacts the revision of a count.
        assertThat(refused).hasMessageMatching("(?s).*(no leader|paused|timed out|compacted).*");
        return false;
      }
    }

    String state() {
      return state(keys());
    }

    private String state(RangeRequest.Builder request) {
      RangeResponse first = client.range(request.setLimit(1));
      return first.getCount() + " " + first.getKvs(0).getValue().toStringUtf8();
    }

    void requireEvents(int count) {
      int events = 0;
      while (events < count) {
        WatchResponse next = watch.poll(Await.PATIENCE).orElseThrow();
        assertThat(next.getCanceled()).isFalse();
        events += next.getEventsCount();
      }
      assertThat(events).isEqualTo(count);
    }

    /** Requires that the watch ends without an event, and that a new list and watch work. */
    void requireReload(String expected) {
      WatchResponse ended = watch.poll(Await.PATIENCE).orElseThrow();
      assertThat(ended.getEventsList()).isEmpty();
      assertThat(ended.getCanceled()).isTrue();
      assertThat(ended.getCompactRevision()).isGreaterThan(currentRevision);
      assertThat(state()).isEqualTo(expected);
      watch.send(watchFrom(client.range(keys().setLimit(1)).getHeader().getRevision() + 1));
      assertThat(watch.next().getCreated()).isTrue();
      long written = client.put("k/00999", expected.substring(expected.indexOf(' ') + 1));
      assertThat(watch.next().getEventsList())
          .extracting(event -> event.getKv().getModRevision())
          .containsExactly(written);
    }

    @Override
    public void close() {
      try (client) {
        readers.close();
        assertThat(seen).isSubsetOf(SAVED, CURRENT);
      }
    }
  }
}
