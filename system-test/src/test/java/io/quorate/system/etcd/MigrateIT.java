package io.quorate.system.etcd;

import static io.quorate.system.etcd.EtcdClient.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.cli.ExitCode;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.etcd.v3.KeyValue;
import io.quorate.etcd.v3.LeaseGrantRequest;
import io.quorate.etcd.v3.LeaseRequest;
import io.quorate.etcd.v3.LeaseResponse;
import io.quorate.etcd.v3.LeaseTimeToLiveRequest;
import io.quorate.etcd.v3.LeaseTimeToLiveResponse;
import io.quorate.etcd.v3.PutRequest;
import io.quorate.etcd.v3.PutResponse;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.etcd.v3.RangeResponse;
import io.quorate.etcd.v3.RequestOp;
import io.quorate.etcd.v3.TxnCompare;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.etcd.v3.TxnResponse;
import io.quorate.model.certs.CertificateKind;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.BackgroundCommand;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quorate etcd migrate}, from the etcd on the PATH. */
@SlowTest
@Tag(Suite.MIGRATION)
final class MigrateIT {
  private static final String SWITCH = "--switch --yes";
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);
  private static final AtomicInteger TENANTS = new AtomicInteger();
  private static EtcdCluster cluster;

  @TempDir Path directory;
  private OldEtcd etcd;
  private EtcdClient old;
  private String tenant;
  private EtcdClient moved;
  private Map<String, String> environment;

  @BeforeAll
  static void startCluster() throws Exception {
    List.of("etcd", "etcdctl").forEach(Programs::assume);
    cluster =
        EtcdCluster.start(
            "etcd-migrate", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
  }

  @AfterAll
  static void stopCluster() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void startBothSides() throws Exception {
    etcd = new OldEtcd(directory, "http", List.of("--max-request-bytes=4000000"), List.of());
    old = new EtcdClient(etcd.url());
    moved = cluster.client();
    useNewTenant();
  }

  private void useNewTenant() throws IOException {
    tenant = "moved-" + TENANTS.incrementAndGet();
    cluster.createTenant(tenant);
    moved.signIn(tenant + "/ann", EtcdCluster.PASSWORD);
    Session owner = new Session(cluster.cluster().url(), tenant, "ann", EtcdCluster.PASSWORD);
    environment = new Cli(cluster.cluster(), owner).environment();
  }

  @AfterEach
  void stopEtcd() {
    moved.close();
    old.close();
    etcd.close();
  }

  private MigrationRun migrate(String options) {
    return new MigrationRun(
        environment,
        "etcd migrate --timeout 60 --endpoints %s --state %s %s"
            .formatted(etcd.url(), directory.resolve("state"), options));
  }

  private static void assertFails(Command.Ended ended, int exitCode, String text) {
    assertThat(ended.err()).contains(text);
    assertThat(ended.exitCode()).as(ended.err()).isEqualTo(exitCode);
  }

  private static RangeResponse all(EtcdClient client) {
    return client.range(RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO));
  }

  private static List<KeyValue> content(EtcdClient client) {
    return all(client).getKvsList().stream()
        .map(row -> row.toBuilder().clearCreateRevision().clearModRevision().clearVersion().build())
        .toList();
  }

  private static List<String> keys(EtcdClient client) {
    return content(client).stream().map(row -> row.getKey().toStringUtf8()).toList();
  }

  private static KeyValue get(EtcdClient client, String key) {
    return client.range(RangeRequest.newBuilder().setKey(bytes(key))).getKvs(0);
  }

  private void put(ByteString key, ByteString value, long lease) {
    var request = PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease).build();
    old.call("etcdserverpb.KV/Put", request, PutResponse.getDefaultInstance());
  }

  private void grant(long id, long seconds, String... keys) {
    var request = LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build();
    old.call("etcdserverpb.Lease/LeaseGrant", request, LeaseResponse.getDefaultInstance());
    List.of(keys).forEach(key -> put(bytes(key), bytes("leased"), id));
  }

  private static LeaseTimeToLiveResponse lease(EtcdClient client, long id) {
    return client.call(
        "etcdserverpb.Lease/LeaseTimeToLive",
        LeaseTimeToLiveRequest.newBuilder().setID(id).build(),
        LeaseTimeToLiveResponse.getDefaultInstance());
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      old.put(String.format(Locale.ROOT, "k/%03d", i), "v" + i);
    }
  }

  private void ctl(String... lines) throws Exception {
    for (String line : lines) {
      etcd.ctl(line).orFail();
    }
  }

  private void compact() throws Exception {
    ctl("compact --physical " + all(old).getHeader().getRevision());
  }

  private void restartEtcd() throws Exception {
    etcd.kill();
    etcd.start();
    old.close();
    old = new EtcdClient(etcd.url());
  }

  @Test
  void noAcknowledgedWriteIsLostAndEtcdTakesNoMore() throws Exception {
    fill(100);
    put(ZERO, ByteString.EMPTY, 0);
    put(ByteString.fromHex("ff00ff"), ByteString.fromHex("00ff80"), 0);
    put(bytes("k".repeat(4_096)), bytes("longest key"), 0);
    old.put("compact_rev_key", "7");
    FutureTask<Integer> writer =
        new FutureTask<>(() -> {
          for (int count = 0; ; count++) {
            try {
              old.put("w/" + count, "x");
            } catch (EtcdClient.Failure e) {
              assertThat(e).hasMessageContaining("corrupt cluster");
              return count;
            }
          }
        });
    new Thread(writer).start();
    Path repointed = directory.resolve("repointed");

    Command.Ended ended = migrate(SWITCH + " --on-switch >" + repointed).run().orFail();

    System.out.print(ended.out());
    assertThat(repointed).exists();
    assertThat(keys(moved)).filteredOn(key -> key.startsWith("w/")).hasSize(writer.get());
    assertThat(content(moved)).isEqualTo(content(old));
    long last = all(old).getHeader().getRevision();
    assertThat(all(moved).getKvsList()).allMatch(row -> row.getModRevision() > last);
    assertThatThrownBy(() -> moved.range(RangeRequest.newBuilder().setKey(ZERO).setRevision(last)))
        .hasMessageContaining("compacted");
    restartEtcd();
    assertFails(etcd.ctl("del k/000"), 1, "corrupt cluster");

    // A repeated command leaves the writes of the clients alone.
    moved.put("k/000", "newer");
    assertThat(migrate(SWITCH + " --repair").run().orFail().out()).contains("still fenced");
    assertThat(get(moved, "k/000").getValue()).isEqualTo(bytes("newer"));

    assertFails(migrate("--unfence").run(), ExitCode.CONFIRMATION_NEEDED, "lacks all writes");
    environment = Map.of();
    migrate("--unfence --yes").run().orFail();
    ctl("del k/000");
  }

  @Test
  void leasesKeepTheirIdsTheirTimeAndTheOrderOfLocks() throws Exception {
    long beyond = (1L << 62) + 77;
    grant(1, 1_000, "event");
    grant(2, 1_000);
    grant(3, 1_000, "revoked");
    grant(4, 1_000, "renewed");
    grant(5, 200, "soon");
    grant(beyond, 1_000, "beyond");
    grant(-9, 1_000, "negative");
    grant(0xc, 1_000, "lock/c");
    grant(0xa, 200, "lock/a");
    grant(0xb, 1_000, "lock/b");
    migrate("--once").run().orFail();
    assertThat(get(moved, "event").getLease()).as("nothing expires before the switch").isZero();
    Await.untilTrue("time passes", () -> lease(old, 4).getTTL() < 990);

    Command.Ended ended =
        migrate(SWITCH)
            .at("preparing the leases", () -> grant(6, 25, "short"))
            .at("fenced etcd", () -> ctl("lease keep-alive --once 4"))
            .run()
            .orFail();

    assertThat(ended.err()).contains("the ids of 1 lease are outside");
    for (long id : List.of(1L, 2L, 5L)) {
      long remaining = lease(old, id).getTTL();
      assertThat(lease(moved, id).getTTL()).isBetween(remaining - 2, remaining + 8);
    }
    assertThat(lease(moved, 4).getGrantedTTL()).isGreaterThan(lease(moved, 1).getGrantedTTL() + 4);
    assertThat(get(moved, "renewed").getLease()).isEqualTo(4);
    assertThat(get(moved, "beyond").getLease()).isEqualTo(77);
    assertThat(lease(moved, 6).getGrantedTTL()).isEqualTo(25);
    assertThat(get(moved, "lock/a").getCreateRevision())
        .isStrictlyBetween(
            get(moved, "lock/c").getCreateRevision(), get(moved, "lock/b").getCreateRevision());
    revoke(moved, 3);
    assertThat(keys(moved)).contains("event", "short").doesNotContain("revoked");
    assertOldIdNamesItsLease(beyond, "beyond");
  }

  private void assertOldIdNamesItsLease(long id, String key) {
    assertThat(lease(moved, id).getTTL()).isPositive();
    LeaseResponse renewed =
        moved.call(
            "etcdserverpb.Lease/LeaseKeepAlive",
            LeaseRequest.newBuilder().setID(id).build(),
            LeaseResponse.getDefaultInstance());
    assertThat(renewed.getID()).isEqualTo(id);
    assertThat(renewed.getTTL()).isPositive();

    TxnCompare.Builder isAttached =
        TxnCompare.newBuilder().setKey(bytes(key)).setTarget(TxnCompare.Target.LEASE).setLease(id);
    PutRequest.Builder second = PutRequest.newBuilder().setKey(bytes("second")).setLease(id);
    moved.call(
        "etcdserverpb.KV/Txn",
        TxnRequest.newBuilder()
            .addCompare(isAttached)
            .addSuccess(RequestOp.newBuilder().setRequestPut(second))
            .build(),
        TxnResponse.getDefaultInstance());
    assertThat(get(moved, "second").getLease()).isEqualTo(get(moved, key).getLease());

    revoke(moved, id);
    assertThat(keys(moved)).doesNotContain(key, "second");
  }

  @Test
  void theCommandContinuesAfterAKillAtEachStep() throws Exception {
    fill(200);
    grant(1, 1_000, "event");
    int round = 0;
    for (String step :
        List.of("copying", "copied 80", "compared", "are equal", "preparing the", "fenced etcd")) {
      assertThat(migrate(SWITCH).killAt(step).run().exitCode()).isEqualTo(MigrationRun.KILLED);
      if (!step.equals("fenced etcd")) {
        ctl("del k/10" + round, "put k/000 " + round++);
      }
    }
    assertFails(etcd.ctl("put late x"), 1, "corrupt cluster");
    MigrationRun ready = migrate(SWITCH).at("undid the unfinished", () -> old.put("late", "x"));
    assertThat(ready.killAt("is ready").run().exitCode()).isEqualTo(MigrationRun.KILLED);
    assertFails(migrate(SWITCH + " --on-switch false").run(), ExitCode.ERROR, "stays fenced");
    Path repointed = directory.resolve("repointed");

    migrate(SWITCH + " --on-switch >" + repointed).run().orFail();

    assertThat(repointed).exists();
    assertThat(content(moved)).isEqualTo(content(old)).hasSize(197);
  }

  @Test
  void aSignalStopsAFollowerAndAnInterruptedSwitchLiftsItsFence() throws Exception {
    fill(3);
    List<String> command =
        cluster.cluster().distribution().command("etcd", "migrate", "--endpoints=" + etcd.url());
    try (BackgroundCommand follower = BackgroundCommand.start(directory, environment, command)) {
      follower.awaitOutput("following etcd");
      follower.process().destroy();
      assertThat(follower.awaitExit()).isEqualTo(143);
      assertThat(follower.output()).endsWith("run the command again to continue\n");
    }
    Files.move(directory.resolve("etcd-migration.json"), directory.resolve("state"));

    Command.Ended ended =
        migrate(SWITCH).at("fenced etcd", Thread.currentThread()::interrupt).run();

    assertThat(Thread.interrupted()).isTrue();
    assertFails(ended, ExitCode.INTERRUPTED, "etcd accepts writes");
    old.put("after", "x");
  }

  @Test
  void theCommandOutlastsRestartsOfEtcd() throws Exception {
    fill(100);
    MigrationRun run = migrate(SWITCH);
    for (String step : List.of("copied 16", "compared 100", "preparing the", "fenced etcd")) {
      run.at(
          step,
          () -> {
            restartEtcd();
            if (!step.equals("fenced etcd")) {
              old.put("k/000", step);
            }
          });
    }

    run.run().orFail();

    assertThat(content(moved)).isEqualTo(content(old));
  }

  @Test
  void aSwitchThatLosesEitherSideIsUndone() throws Exception {
    fill(20);
    grant(1, 200, "event");
    Command.Ended withoutEtcd =
        migrate(SWITCH + " --retry-for 0").at("fenced etcd", etcd::kill).run();
    assertFails(withoutEtcd, ExitCode.UNAVAILABLE, "may still be fenced");
    restartEtcd();
    migrate("--unfence").run().orFail();
    old.put("after", "etcd");

    Command.Ended withoutQuorate =
        migrate(SWITCH).at("fenced etcd", cluster.cluster()::killAll).run();
    cluster.cluster().startAgain();
    assertThat(withoutQuorate.exitCode()).isNotZero();
    old.put("after", "Quorate");

    migrate(SWITCH).run().orFail();
    cluster = new EtcdCluster(cluster.cluster(), cluster.cluster().etcdUrl().orElseThrow());
    try (EtcdClient again = cluster.client().signIn(tenant + "/ann", EtcdCluster.PASSWORD)) {
      assertThat(content(again)).isEqualTo(content(old));
    }
  }

  @Test
  void compactionsLoseNoChange() throws Exception {
    fill(100);
    migrate("--once").run().orFail();
    // The deletion is at the compacted revision, where a watch of older releases misses it.
    ctl("del k/050");
    compact();
    assertThat(migrate("--once").run().orFail().err()).contains("has compacted");
    assertThat(keys(moved)).doesNotContain("k/050");

    migrate(SWITCH)
        .at(
            "compared 16",
            () -> {
              ctl("del k/001", "put k/002 new", "put z new");
              compact();
            })
        .run()
        .orFail();

    assertThat(content(moved)).isEqualTo(content(old));
  }

  @Test
  void pagesAndEventsOfLargeValuesAreBounded() throws Exception {
    fill(90);
    migrate("--once").run().orFail();
    for (int i = 0; i < 30; i++) {
      put(bytes("large/" + i), ByteString.copyFrom(new byte[1_536 << 10]), 0);
    }

    assertThat(migrate("--once").run().orFail().out()).contains("120 keys, 45");
  }

  @Test
  void aFollowerShowsItsLagAndExcludesOtherCommands() throws Exception {
    fill(3);
    Path copy = directory.resolve("copy");
    String other = "etcd migrate --timeout 60 --once --endpoints " + etcd.url() + " --state ";

    Command.Ended follower =
        migrate("")
            .at(
                "following etcd",
                () -> {
                  assertFails(migrate("--once").run(), ExitCode.CONFLICT, "is using");
                  assertFails(
                      new MigrationRun(environment, other + copy).run(),
                      ExitCode.CONFLICT,
                      "another migration into this tenant");
                  old.put("followed", "x");
                })
            .at(
                "at revision 5, lag: 1 revision",
                () -> {
                  assertThat(keys(moved)).contains("followed");
                  Files.copy(directory.resolve("state"), copy);
                  new MigrationRun(environment, other + copy).run().orFail();
                  old.put("overtaken", "x");
                })
            .run();

    assertFails(follower, ExitCode.CONFLICT, "another command is migrating");
  }

  @Test
  void writesOfOthersToTheTenantStopTheSwitch() throws Exception {
    fill(3);
    migrate("--once").run().orFail();
    moved.put("k/001", "foreign");
    assertFails(migrate(SWITCH).run(), ExitCode.CONFLICT, "has written the key k/001");
    migrate("--once --repair").run().orFail();

    cluster.owner(tenant, "kv delete k/002").orFail();
    assertFails(migrate(SWITCH).run(), ExitCode.DIFFERENT, "k/002 is missing");

    Command.Ended late =
        migrate(SWITCH + " --repair").at("fenced etcd", () -> moved.put("late", "x")).run();
    assertFails(late, ExitCode.CONFLICT, "has written the key late");
    old.put("unfenced", "x");
    assertFails(migrate(SWITCH).run(), ExitCode.CONFLICT, "add --repair");

    migrate(SWITCH + " --repair").run().orFail();
    assertThat(content(moved)).isEqualTo(content(old));
  }

  @Test
  void wrongPartiesAndUnfitKeysAreRejected() throws Exception {
    fill(3);
    assertThat(migrate("--dry-run").run().orFail().err()).contains("would copy 3 keys");
    assertThat(directory.resolve("state")).doesNotExist();
    migrate("--once").run().orFail();
    put(bytes("huge"), ByteString.copyFrom(new byte[2 << 20]), 0);
    assertFails(migrate(SWITCH).run(), ExitCode.ERROR, "can't store the key huge");
    ctl("del huge");
    migrate("--once").run().orFail();

    assertFails(migrate("--prefix k/").run(), ExitCode.CONFLICT, "another etcd or prefix");
    try (OldEtcd other = new OldEtcd(directory.resolve("other"))) {
      String line = "etcd migrate --endpoints " + other.url() + " --state " + directory + "/state";
      assertFails(new MigrationRun(environment, line).run(), ExitCode.CONFLICT, "another etcd");
    }
    etcd.kill();
    Distribution.deleteTree(etcd.data());
    restartEtcd();
    fill(1);
    assertFails(migrate(SWITCH).run(), ExitCode.CONFLICT, "was restored");

    useNewTenant();
    assertFails(migrate(SWITCH).run(), ExitCode.CONFLICT, "another tenant");
    Files.writeString(directory.resolve("state"), "{}");
    assertFails(migrate(SWITCH).run(), ExitCode.CONFLICT, "not a state file");
    Files.delete(directory.resolve("state"));
    moved.put("own", "x");
    assertFails(migrate(SWITCH).run(), ExitCode.CONFLICT, "has keys or leases");
    old.put("never", "fenced");
  }

  @Test
  void aPrefixIsFencedByRolesWhileItsNeighboursContinue() throws Exception {
    old.put("compact_rev_key", "1");
    grant(1, 1_000, "/a/event");
    grant(2, 1_000, "/b/event");
    Path password = Files.writeString(directory.resolve("password"), "secret\n");
    String options = SWITCH + " --prefix /a/ --user root --password-file " + password;
    assertFails(migrate(options).run(), ExitCode.CONFLICT, "authentication is off");
    for (String name : List.of("root", "a", "b")) {
      ctl("user add %s:secret".formatted(name), "role add " + name);
      ctl("user grant-role %s %s".formatted(name, name));
    }
    ctl("role grant-permission b --prefix readwrite /", "auth enable");
    assertFails(migrate(SWITCH + " --prefix /a/").run(), ExitCode.NOT_ALLOWED, "role root");
    assertFails(migrate(options).run(), ExitCode.CONFLICT, "role b covers it and other keys");
    String root = "--user root:secret ";
    ctl(root + "role revoke-permission b --prefix /");
    assertFails(migrate(options).run(), ExitCode.CONFLICT, "only the role root");
    ctl(root + "role grant-permission a --prefix readwrite /a/");
    ctl(root + "role grant-permission b --prefix readwrite /b/");
    old.signIn("a", "secret").put("/a/key", "x");
    MigrationRun undermined =
        migrate(options)
            .at("fenced etcd", () -> ctl(root + "role grant-permission a --prefix write /a/"));
    assertFails(undermined.run(), ExitCode.ERROR, "the fence does not hold");

    migrate(options).at("fenced etcd", () -> ctl("--user b:secret put /b/key x")).run().orFail();

    assertThat(keys(moved)).containsExactly("/a/event", "/a/key", "compact_rev_key");
    assertThat(get(moved, "/a/event").getLease()).isEqualTo(1);
    assertThat(lease(moved, 2).getTTL()).isEqualTo(-1);
    assertThatThrownBy(() -> old.put("/a/key", "y")).hasMessageContaining("permission denied");
    assertThat(etcd.ctl(root + "user list").out().lines()).containsExactly("a", "b", "root");
    migrate(options.replace("--switch", "--unfence")).run().orFail();
    old.put("/a/key", "y");
  }

  @Test
  void aRunWithoutTheHookDoesNotUseItUp() throws Exception {
    fill(1);
    Path repointed = directory.resolve("repointed");
    String options = SWITCH + " --on-switch >" + repointed;
    assertFails(migrate(SWITCH + " --on-switch false").run(), ExitCode.ERROR, "stays fenced");
    migrate(SWITCH).run().orFail();

    migrate(options).run().orFail();

    assertThat(repointed).exists();
    Files.delete(repointed);
    assertThat(migrate(options).run().orFail().err()).contains("is not run again");
    assertThat(repointed).doesNotExist();
  }

  /** Lets the role {@code a} write /a/, signs in as root, and returns the options for a switch. */
  private String enableRoles() throws Exception {
    ctl("user add root:secret", "user grant-role root root", "role add a");
    ctl("role grant-permission a --prefix readwrite /a/", "auth enable");
    old.signIn("root", "secret");
    Path password = Files.writeString(directory.resolve("password"), "secret\n");
    return SWITCH + " --prefix /a/ --user root --password-file " + password;
  }

  @Test
  void aLatePutOfRootIsReportedEvenAfterACompaction() throws Exception {
    String options = enableRoles();

    Command.Ended ended =
        migrate(options + " --on-switch true").at("is ready", () -> old.put("/a/late", "x")).run();

    assertFails(ended, ExitCode.CONFLICT, "a put of the key /a/late");
    assertFails(migrate(options).run(), ExitCode.CONFLICT, "a put of the key /a/late");
    ctl("--user root:secret compact " + old.put("/b/key", "x"));
    assertFails(migrate(options).run(), ExitCode.CONFLICT, "a put of the key /a/late");
  }

  @Test
  void aLateDeletionIsReportedUnlessTheKeyHadALease() throws Exception {
    old.put("/a/key", "x");
    grant(1, 1_000, "/a/event");
    String options = enableRoles();
    migrate(options).run().orFail();
    ctl("--user root:secret lease revoke 1");
    old.put("/b/key", "x");
    migrate(options).run().orFail();

    ctl("--user root:secret del /a/key");

    assertFails(migrate(options).run(), ExitCode.CONFLICT, "a deletion of the key /a/key");
  }

  @Test
  void aRerunDoesNotRepointClientsWhoseLeasesTheTenantHasLost() throws Exception {
    grant(1, 1_000, "held");
    grant(2, 1_000);
    assertFails(migrate(SWITCH + " --on-switch false").run(), ExitCode.ERROR, "stays fenced");
    revoke(moved, 2);
    assertFails(migrate(SWITCH + " --on-switch false").run(), ExitCode.ERROR, "stays fenced");
    revoke(moved, 1);
    Path repointed = directory.resolve("repointed");

    Command.Ended ended = migrate(SWITCH + " --on-switch >" + repointed).run();

    assertFails(ended, ExitCode.CONFLICT, "with the key held");
    assertThat(ended.err()).contains("--unfence");
    assertThat(repointed).doesNotExist();
    assertFails(migrate(SWITCH).run(), ExitCode.CONFLICT, "with the key held");
  }

  private static void revoke(EtcdClient client, long id) {
    var request = LeaseRequest.newBuilder().setID(id).build();
    client.call("etcdserverpb.Lease/LeaseRevoke", request, LeaseResponse.getDefaultInstance());
  }

  @Test
  void aSlowHookOutlastsOnlyTheLeasesThatNobodyRenews() throws Exception {
    Path done = directory.resolve("done");
    Path hook =
        Files.writeString(
            directory.resolve("hook"), "until [ -e %s ]; do sleep 0.1; done".formatted(done));
    FutureTask<Void> holder =
        new FutureTask<>(() -> {
          try {
            while (keys(moved).contains("abandoned")) {
              ctl("lease keep-alive --once 1");
              Thread.sleep(1_000);
            }
            return null;
          } finally {
            Files.createFile(done);
          }
        });

    migrate(SWITCH + " --full-ttl --on-switch sh<" + hook)
        .at(
            "preparing the leases",
            () -> {
              grant(1, 31, "held");
              grant(2, 35, "abandoned");
            })
        .at("is ready", () -> new Thread(holder).start())
        .run()
        .orFail();

    holder.get();
    assertThat(keys(moved)).containsExactly("held");
  }

  @Test
  void aFenceThatWasLiftedByHandIsExplained() throws Exception {
    migrate(SWITCH).run().orFail();
    ctl("alarm disarm");

    Command.Ended ended = migrate(SWITCH).run();

    assertFails(ended, ExitCode.CONFLICT, "may have writes that the tenant lacks");
    assertThat(ended.err()).contains("--unfence");
  }

  @Test
  void permissionsWithOneStartKeyAreRejectedByADryRun() throws Exception {
    String options = enableRoles();
    ctl("--user root:secret role grant-permission a readwrite /a/");

    assertFails(migrate(options + " --dry-run").run(), ExitCode.CONFLICT, "start at the key /a/");
  }

  @Test
  void aDryRunFindsThatTheLeasedKeysExceedTheHeap() throws Exception {
    grant(1, 1_000);
    for (int batch = 0; batch < 70; batch++) {
      TxnRequest.Builder puts = TxnRequest.newBuilder();
      for (int i = 0; i < 128; i++) {
        ByteString key = bytes(batch + "/" + i + "k".repeat(4_000));
        puts.addSuccessBuilder().getRequestPutBuilder().setKey(key).setLease(1);
      }
      old.call("etcdserverpb.KV/Txn", puts.build(), TxnResponse.getDefaultInstance());
    }
    Map<String, String> small = new HashMap<>(environment);
    small.put("QUORATE_CLI_OPTS", "-Xmx64m");
    String line = "etcd migrate --dry-run --timeout 60 --endpoints %s --state %s/state";
    List<String> command =
        cluster.cluster().distribution().command(line.formatted(etcd.url(), directory).split(" "));

    assertFails(Command.run(command, small, Await.PATIENCE), ExitCode.ERROR, "raise -Xmx");
  }

  @Test
  void aRegistryIsOrderedBeforeThePause() throws Exception {
    List<String> instances = new ArrayList<>();
    for (long id = 60; id > 0; id--) {
      instances.add("service/" + Long.toHexString(id));
      grant(id, 250, "service/" + Long.toHexString(id));
    }
    AtomicLong fenced = new AtomicLong();

    migrate(SWITCH)
        .at(
            "preparing the leases",
            () -> {
              for (long id : List.of(0x63L, 0x61L, 0x62L)) {
                instances.add("service/" + Long.toHexString(id));
                grant(id, 250, "service/" + Long.toHexString(id));
              }
            })
        .at("fenced etcd", () -> fenced.set(all(moved).getHeader().getRevision()))
        .run()
        .orFail();

    List<KeyValue> rows = new ArrayList<>(all(moved).getKvsList());
    rows.sort(Comparator.comparingLong(KeyValue::getCreateRevision));
    assertThat(rows).map(row -> row.getKey().toStringUtf8()).isEqualTo(instances);
    assertThat(rows).map(KeyValue::getCreateRevision).doesNotHaveDuplicates();
    assertThat(rows.get(59).getCreateRevision()).isLessThanOrEqualTo(fenced.get());
  }

  @Test
  void etcdIsReachedWithClientCertificates() throws Exception {
    CertificateAuthority authority = new CertificateAuthority(directory.resolve("certs"));
    authority.create();
    authority.issue(
        CertificateKind.NODE, "member", List.of(), List.of("127.0.0.1"), Duration.ofDays(1));
    Path certificate = authority.certificate("member");
    Path key = authority.privateKey("member");
    List<String> own = List.of("--cert=" + certificate, "--key=" + key);
    List<String> trusting =
        List.of(own.get(0), own.get(1), "--cacert=" + authority.certificateFile());
    etcd.close();
    etcd =
        new OldEtcd(
            directory.resolve("tls"),
            "https",
            List.of(
                "--cert-file=" + certificate,
                "--key-file=" + key,
                "--client-cert-auth",
                "--trusted-ca-file=" + authority.certificateFile()),
            trusting);
    ctl("put secure x");
    assertFails(migrate(String.join(" ", own)).run(), ExitCode.ERROR, "check --cacert");

    migrate(SWITCH + " " + String.join(" ", trusting)).run().orFail();

    assertThat(keys(moved)).containsExactly("secure");
  }
}
