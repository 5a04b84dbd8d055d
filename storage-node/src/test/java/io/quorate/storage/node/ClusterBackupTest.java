package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.RestoreChanges;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeVersionRuleRequest;
import io.quorate.internal.v1.CompareRestoreRequest;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ListCatalogRequest;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.RestoreCounts;
import io.quorate.internal.v1.RestoreInPlaceRequest;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.SuspendTenantRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.RestoreTally;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.bytes.Sha256;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.background.backup.check.BackupCheck;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.background.backup.restore.BackupReader;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.InventoryWriter;
import io.quorate.storage.background.backup.store.StoreTrust;
import io.quorate.storage.background.backup.store.TestKeys;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tenants are backed up and restored while a cluster serves. */
@SlowTest
@Tag(Suite.BACKUP)
class ClusterBackupTest extends BackupCalls {
  @TempDir static Path directory;

  private static final int RECORDED_SECONDS = Integer.getInteger("archive.seconds", 5);
  private static final int RESTORED_MOMENTS = Integer.getInteger("archive.moments", 5);

  @BeforeAll
  static void start() {
    cluster = new TestCluster(directory, "dev", 3, 3).patient().archiving();
    cluster.startAndAwaitReady();
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  @Test
  void aTenantIsRestoredAsItWas() throws Exception {
    SortedMap<String, String> expected = new TreeMap<>();
    for (int i = 0; i < 3_000; i++) {
      expected.put("key/" + i, "value " + i);
    }
    put("default", expected, Lifetime.FOREVER);
    put("default", Map.of("ends late", "x"), Lifetime.ofTtl(3_600_000));
    put("default", Map.of("ends soon", "x"), Lifetime.ofTtl(1_000));
    expected.put("ends late", "x");

    JobRecord backup = ended(create("default"));
    assertThat(backup.getResult()).as(backup.getError()).isEqualTo("ok");
    BackupInfo made = list(backup.getBackup().getBackupId()).get(0);
    assertThat(made.keys()).isBetween(3_001L, 3_002L);
    assertThat(made.parts()).hasSize(3);
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    BackupStore store = new BackupStore(cluster.config("n1").backup());
    assertThat(store.extract(made.backupId(), "", lines)).isBetween(3_001L, made.keys());
    assertThat(lines.toString(StandardCharsets.UTF_8).lines())
        .contains("{\"key\":\"key/2999\",\"value\":\"value 2999\"}");
    put("default", Map.of("key/1", "changed", "later", "y"), Lifetime.FOREVER);
    TestCluster.eventually(
        20_000, "expiry", () -> assertThat(contents("default")).doesNotContainKey("ends soon"));

    for (int shards : new int[] {1, 16, 64}) {
      String copy = "copy-" + shards;
      JobRecord restore = ended(restore(made.backupId(), copy, shards));
      assertThat(restore.getResult()).as(restore.getError()).isEqualTo("ok");
      assertThat(contents(copy)).isEqualTo(expected);
      assertThat(tenant(copy).getSuspended()).isFalse();
    }
  }

  @Test
  void aRestoredTenantHasTheVersionRulesOfItsBackup() {
    var rule =
        ChangeVersionRuleRequest.newBuilder()
            .setTenant("ruled")
            .setTenantId(createTenant("ruled", 2).getTenant().getTenantId())
            .setPrefix(ByteString.copyFromUtf8("config/"));
    ClusterOperator operator = new ClusterOperator(cluster);
    TenantRecord saved =
        operator
            .changeOnce(CatalogChange.newBuilder().setChangeVersionRule(rule.setVersions(10)))
            .getTenant();
    String backupId = succeeded(create("ruled")).getBackup().getBackupId();
    var _ =
        operator.changeOnce(CatalogChange.newBuilder().setChangeVersionRule(rule.clearVersions()));

    succeeded(restore(backupId, "ruled-copy", 1));

    assertThat(tenant("ruled-copy").getVersionRulesList())
        .hasSize(1)
        .isEqualTo(saved.getVersionRulesList());
  }

  @Test
  void aRestoreCountsEachKeyOnce() {
    Map<String, String> keys = new TreeMap<>();
    IntStream.range(0, 200).forEach(i -> keys.put("key" + i, "value" + i));
    var _ = createTenant("counted", 16);
    var _ = createTenant("neighbour", 1);
    var _ = createTenant("recounted", 16);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant("recounted")).get(0));
    put("counted", keys, Lifetime.FOREVER);
    put("neighbour", Map.of("a", "x"), Lifetime.FOREVER);
    BackupWork work =
        BackupWork.newBuilder()
            .setBackupId(ended(create("system")).getBackup().getBackupId())
            .setTenant(tenant("recounted"))
            .setSource("counted")
            .setRestore(true)
            .build();
    BackupStore store = new BackupStore(cluster.config("n1").backup());

    long counted = 0;
    for (String groupId :
        routes(tenant("recounted")).stream()
            .map(ShardRangeRecord::getGroupId)
            .distinct()
            .toList()) {
      counted +=
          TestCluster.eventually(
              60_000,
              "restore at one leader",
              () -> {
                LongAdder read = new LongAdder();
                new BackupReader(
                        store,
                        leader(groupId),
                        work,
                        BackgroundThrottle.unlimited(),
                        () -> false,
                        read,
                        0)
                    .restore(JobRecord.getDefaultInstance(), cluster.catalog());
                return read.sum();
              });
    }
    assertThat(counted).isEqualTo(keys.size());
  }

  /** The first attempt is that of a leader below the format level of blocks. */
  @Test
  void aRestoreIntoOtherShardsStartsOverAfterAnInterruption() {
    Map<String, String> keys = new TreeMap<>();
    IntStream.range(0, 2_000).forEach(i -> keys.put("key" + i, "value" + i));
    var _ = createTenant("narrow", 2);
    var _ = createTenant("wide", 8);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant("wide")).get(0));
    put("narrow", keys, Lifetime.FOREVER);
    BackupWork work =
        BackupWork.newBuilder()
            .setBackupId(ended(create("narrow")).getBackup().getBackupId())
            .setTenant(tenant("wide"))
            .setSource("narrow")
            .setRestore(true)
            .build();
    BackupStore store = new BackupStore(cluster.config("n1").backup());
    BackgroundThrottle free = BackgroundThrottle.unlimited();
    CatalogView.Builder older = cluster.catalog().toBuilder();
    older.getClusterBuilder().setFormatLevel(FormatLevel.RECOVERY.number());
    CatalogView.Builder newer = cluster.catalog().toBuilder();
    newer.getClusterBuilder().setFormatLevel(FormatLevel.LARGE_DATA.number());

    for (ShardRangeRecord route : routes(tenant("wide"))) {
      // Leaderships move soon after the start.
      long revisions =
          TestCluster.eventually(
              60_000,
              "restore at one leader",
              () -> {
                Group group = leader(route.getGroupId());
                LongAdder read = new LongAdder();
                BackupReader first =
                    new BackupReader(store, group, work, free, () -> read.sum() > 600, read, 0);
                assertThatThrownBy(
                        () -> first.restore(JobRecord.getDefaultInstance(), older.build()))
                    .isInstanceOf(CancellationException.class);
                long before = group.machine().position().revision();
                new BackupReader(store, group, work, free, () -> false, new LongAdder(), 0)
                    .restore(JobRecord.getDefaultInstance(), newer.build());
                return group.machine().position().revision() - before;
              });
      assertThat(revisions).isLessThan(400);
    }
    assertThat(contents("wide")).isEqualTo(keys);
  }

  /** Made by a version whose keys had no tenant. */
  @Test
  void aBackupOfFormat1IsRestored() throws Exception {
    String backupId = "default-20261220-c95cdc-1";
    Path home = Files.createDirectories(cluster.backups().resolve(backupId));
    for (String file :
        List.of(
            "SHA256SUMS",
            "manifest.json",
            "g1-n1-1797780021040.qsnap",
            "g2-n1-1797780021075.qsnap")) {
      try (var in = ClusterBackupTest.class.getResourceAsStream("backup-format-1/" + file)) {
        Files.write(home.resolve(file), in.readAllBytes());
      }
    }
    accept(backupId);
    JobRecord job = ended(restore(backupId, "old", 16));
    assertThat(job.getResult()).as(job.getError()).isEqualTo("ok");
    assertThat(contents("old")).hasSize(40).containsEntry("key/40", "value 40");
    assertThat(tested(backupId).keys()).isEqualTo(40);
  }

  /** A manifest of the earlier version, with parts of this one. */
  @Test
  void aBackupThatWasMadeDuringAnUpgradeIsRestored() throws Exception {
    var _ = createTenant("upgraded", 4);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant("upgraded")).get(0));
    put("upgraded", Map.of("a", "1", "b", "2", "c", "3"), Lifetime.FOREVER);
    String backupId = ended(create("upgraded")).getBackup().getBackupId();
    TestKeys.removeEncryption(
        new BackupStore(cluster.config("n1").backup()), cluster.backups().resolve(backupId));
    rewriteManifest(
        backupId,
        manifest ->
            manifest.replace("\"format\":2", "\"format\":1").replaceFirst(",\"tenants\":.*", "}"));
    accept(backupId);
    JobRecord job = ended(restore(backupId, "upgraded-2", 4));
    assertThat(job.getResult()).as(job.getError()).isEqualTo("ok");
    assertThat(contents("upgraded-2")).isEqualTo(contents("upgraded")).hasSize(3);
    assertThat(tested(backupId).keys()).isEqualTo(3);
  }

  /** As {@code quorate backup accept} does for an unencrypted backup. */
  private static void accept(String backupId) {
    new InventoryWriter(new BackupStore(cluster.config("n1").backup()), StoreTrust.NEW_CLUSTER)
        .accept(backupId);
  }

  private static BackupInfo tested(String backupId) {
    BackupStore store = new BackupStore(cluster.config("n1").backup());
    return new BackupCheck(store, BackgroundThrottle.unlimited(), () -> false).run(backupId);
  }

  private static void rewriteManifest(String backupId, UnaryOperator<String> change)
      throws IOException {
    Path home = cluster.backups().resolve(backupId);
    String manifest = Files.readString(home.resolve("manifest.json"));
    String changed = change.apply(manifest);
    assertThat(changed).isNotEqualTo(manifest);
    Files.writeString(home.resolve("manifest.json"), changed);
    Files.writeString(
        home.resolve("SHA256SUMS"),
        Files.readString(home.resolve("SHA256SUMS")).replace(sha256(manifest), sha256(changed)));
  }

  private static String sha256(String text) {
    return HexFormat.of().formatHex(Sha256.of(text.getBytes(StandardCharsets.UTF_8)));
  }

  @Test
  void aScheduledBackupIsTried() {
    var _ = createTenant("scheduled", 4);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant("scheduled")).get(0));
    put("scheduled", Map.of("a", "b", "c", "d"), Lifetime.FOREVER);
    ScheduleBackupsRequest.Builder schedule = ScheduleBackupsRequest.newBuilder();
    schedule.setTenant("scheduled").getScheduleBuilder().setCron("* * * * *").setTimeZone("UTC");
    schedule.getScheduleBuilder().setKeep(1).setTrial(true);
    var _ =
        cluster.callMeta(
            Methods.CATALOG_CHANGE,
            CatalogChange.newBuilder()
                .setActor(Actor.newBuilder().setSubject("test"))
                .setScheduleBackups(schedule)
                .build());
    var _ =
        change(
            CatalogChange.newBuilder()
                .setCreateBackup(
                    CreateBackupRequest.newBuilder().setTenant("scheduled").setScheduled(true)));
    JobRecord trial =
        TestCluster.eventually(
            90_000,
            "trial",
            () ->
                ended().stream()
                    .filter(job -> job.getBackupTest().getScheduled())
                    .findFirst()
                    .orElseThrow());
    assertThat(trial.getResult()).as(trial.getError()).isEqualTo("ok");
    var _ =
        cluster.callMeta(
            Methods.CATALOG_CHANGE,
            CatalogChange.newBuilder()
                .setActor(Actor.newBuilder().setSubject("test"))
                .setScheduleBackups(ScheduleBackupsRequest.newBuilder().setTenant("scheduled"))
                .build());
    assertThat(trial.getBackupTest().getTenant()).isEqualTo("scheduled");
  }

  private static List<JobRecord> ended() throws Exception {
    ListCatalogRequest all =
        ListCatalogRequest.newBuilder().setPrefix(CatalogKeys.ENDED_JOBS).setLimit(1_000).build();
    List<JobRecord> jobs = new ArrayList<>();
    for (var row : cluster.callMeta(Methods.CATALOG_LIST, all).getRowsList()) {
      jobs.add(JobRecord.parseFrom(row.getRecord()));
    }
    return jobs;
  }

  @Test
  void aDamagedBackupIsNotRestored() throws Exception {
    put("default", Map.of("a", "b"), Lifetime.FOREVER);
    String backupId = ended(create("default")).getBackup().getBackupId();
    BackupInfo made = list(backupId).get(0);
    Path part = cluster.backups().resolve(backupId).resolve(made.parts().get(1).file());
    byte[] bytes = Files.readAllBytes(part);
    bytes[bytes.length / 2] ^= 1;
    Files.write(part, bytes);

    JobRecord restore = ended(restore(backupId, "damaged", 16));
    assertThat(restore.getResult()).isEqualTo("backup_damaged");
    assertThat(restore.getError()).contains(part.getFileName().toString());
    TestCluster.eventually(
        60_000,
        "purge",
        () ->
            assertThat(cluster.catalog().getTenantsList())
                .noneMatch(tenant -> tenant.getName().equals("damaged")));
    assertThat(
            catchThrowableOfType(
                    Refused.class,
                    () -> cluster.callMeta(Methods.NODE_VERIFY_BACKUP, backup(backupId)))
                .code())
        .isEqualTo("backup_damaged");
    Files.writeString(cluster.backups().resolve(backupId).resolve("manifest.json"), "damaged");
    assertThat(cluster.callMeta(Methods.NODE_DELETE_BACKUP, backup(backupId)).getManifestsCount())
        .isOne();
    assertThat(cluster.backups().resolve(backupId)).doesNotExist();
  }

  /** A tenant's writes are recorded with their revisions, and restored as of moments in between. */
  @Test
  void aTenantIsRestoredToAnyMoment() throws Exception {
    var _ = createTenant("recorded", 1);
    ShardRangeRecord route =
        TestCluster.eventually(20_000, "routes", () -> routes(tenant("recorded")).get(0));
    Random random = new Random(7);
    SortedMap<Long, SortedMap<String, String>> states = new TreeMap<>();
    SortedMap<Long, Long> times = new TreeMap<>();
    SortedMap<String, String> state = new TreeMap<>();
    String backupId = "";
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(RECORDED_SECONDS);
    for (int i = 0; System.nanoTime() < end || i < 200; i++) {
      if (i == 100) {
        backupId = ended(create("recorded")).getBackup().getBackupId();
      }
      String key = "key/" + random.nextInt(50);
      String value = "value " + i;
      long revision =
          switch (random.nextInt(4)) {
            case 0 -> write(route, key, null, state);
            case 1 -> transact(route, key, "key/" + random.nextInt(50), value, state);
            default -> write(route, key, value, state);
          };
      states.put(revision, new TreeMap<>(state));
      times.put(System.currentTimeMillis(), revision);
      Thread.sleep(random.nextInt(20));
    }
    BackupInfo backup = list(backupId).get(0);
    JobRecord latest = restoreAt(backup, "all", PointInTime.LATEST);
    assertThat(latest.getResult()).as(latest.getError()).isEqualTo("ok");
    long last = latest.getBackup().getCut().getAtMs();
    assertThat(contents("all")).isEqualTo(state);
    put("recorded", Map.of("key/1", "x", "key/new", "x"), Lifetime.FOREVER);
    var _ =
        restoreInPlace(
            RestoreInPlaceRequest.newBuilder()
                .setBackupId(backupId)
                .setTenant("recorded")
                .setUntilMs(last));
    assertThat(contents("recorded")).isEqualTo(state);

    long first = Instant.parse(backup.createdAt()).toEpochMilli() + 2_000;
    int refused = 0;
    for (int i = 0; i < RESTORED_MOMENTS; i++) {
      long moment = first + (long) (random.nextDouble() * (last - first));
      JobRecord job = restoreAt(backup, "moment-" + i, moment);
      if (job.getError().contains("has no state between")) {
        // A busy machine has delayed the cuts by more than a second.
        assertThat(++refused).isLessThanOrEqualTo(RESTORED_MOMENTS / 2);
        continue;
      }
      assertThat(job.getResult()).as(job.getError()).isEqualTo("ok");
      assertThat(job.getBackup().getCut().getAtMs()).isBetween(moment - 1_000, moment);
      long revision = job.getBackup().getRevisionsMap().get(route.getGroupId());
      assertThat(contents("moment-" + i))
          .as("revision %s", revision)
          .isEqualTo(states.get(states.headMap(revision + 1).lastKey()));
      // All that was written more than a second before, and nothing that came later.
      assertThat(revision).isGreaterThanOrEqualTo(lastOf(times.headMap(moment - 1_000)));
      assertThat(states.headMap(revision + 1).lastKey())
          .isLessThanOrEqualTo(
              times.tailMap(moment).values().stream().findFirst().orElse(revision));
    }
    assertThat(restoreAt(backup, "early", first - 60_000).getResult())
        .isEqualTo("archive_incomplete");
    assertThat(restoreAt(backup, "late", last + 3_600_000).getResult())
        .isEqualTo("archive_incomplete");
  }

  private static long lastOf(SortedMap<Long, Long> times) {
    return times.isEmpty() ? 0 : times.get(times.lastKey());
  }

  /** Writes or deletes a key, here and in the model, and returns the revision. */
  private static long write(
      ShardRangeRecord route, String key, @Nullable String value, SortedMap<String, String> state) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    int tenantId = route.getTenantId();
    Operation operation =
        value == null
            ? new Operation.Delete(tenantId, 0, route.getEpoch(), Condition.ALWAYS, bytes)
            : new Operation.Put(
                tenantId,
                0,
                route.getEpoch(),
                Condition.ALWAYS,
                bytes,
                value.getBytes(StandardCharsets.UTF_8));
    Outcome outcome =
        TestCluster.eventually(
            20_000,
            "write",
            () ->
                outcome(
                    leader(route.getGroupId())
                        .propose(new Command.Data(operation))
                        .toCompletableFuture()
                        .join()));
    if (value == null) {
      state.remove(key);
    } else {
      state.put(key, value);
    }
    return outcome instanceof Outcome.Written written
        ? written.modRevision()
        : ((Outcome.Deleted) outcome).revision();
  }

  /** Writes one key and deletes another at one revision, here and in the model. */
  private static long transact(
      ShardRangeRecord route,
      String written,
      String deleted,
      String value,
      SortedMap<String, String> state) {
    Txn txn =
        new Txn(
            List.of(),
            List.of(
                new TxnStep.Delete(deleted.getBytes(StandardCharsets.UTF_8)),
                new TxnStep.Put(
                    written.getBytes(StandardCharsets.UTF_8),
                    value.getBytes(StandardCharsets.UTF_8))),
            List.of());
    Outcome outcome =
        TestCluster.eventually(
            20_000,
            "transaction",
            () ->
                outcome(
                    leader(route.getGroupId())
                        .propose(
                            new Command.Data(
                                new Operation.Transact(
                                    route.getTenantId(), 0, route.getEpoch(), txn)))
                        .toCompletableFuture()
                        .join()));
    state.remove(deleted);
    state.put(written, value);
    return ((Outcome.Committed) outcome).revision();
  }

  @Test
  void aClusterIsRestoredIntoANewOne(@TempDir Path elsewhere) throws Exception {
    put("default", Map.of("a", "default's"), Lifetime.FOREVER);
    var _ = createTenant("other", 4);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant("other")).get(0));
    put("other", Map.of("a", "other's", "b", "x"), Lifetime.FOREVER);
    var _ =
        change(
            CatalogChange.newBuilder()
                .setSuspendTenant(
                    SuspendTenantRequest.newBuilder().setName("other").setSuspended(true)));
    CreateTenantRequest.Builder newest = CreateTenantRequest.newBuilder().setName("newest");
    newest.setShards(4).getOwnerBuilder().setUsername("ann").setPasswordHash("x");
    var _ = createTenant(newest);
    int newestId = tenant("newest").getTenantId();
    SortedMap<String, String> before = contents("default");
    String backupId = ended(create("system")).getBackup().getBackupId();
    // As if that one had been made during the backup.
    BackupStore store = new BackupStore(cluster.config("n1").backup());
    BackupInfo saved = store.read(backupId);
    Map<String, String> sums = store.sums(backupId);
    Files.delete(cluster.backups().resolve(backupId).resolve("manifest.json"));
    store.complete(
        ApiJson.MAPPER.readValue(
            ApiJson.MAPPER
                .writeValueAsString(saved)
                .replaceFirst("\\{\"name\":\"newest\",[^}]*},?", ""),
            BackupInfo.class),
        saved.parts().stream()
            .collect(
                Collectors.toMap(
                    BackupInfo.Part::file,
                    part -> HexFormat.of().parseHex(sums.get(part.file())))));
    assertThat(list(backupId).get(0).tenants())
        .extracting(BackupInfo.Tenant::name)
        .contains("default", "other");
    CatalogChange.Builder restore =
        CatalogChange.newBuilder()
            .setRestoreBackup(RestoreBackupRequest.newBuilder().setBackupId(backupId));
    assertThat(catchThrowableOfType(Refused.class, () -> change(restore)).code())
        .isEqualTo("conflict");

    CatalogChange.Builder impossible =
        CatalogChange.newBuilder()
            .setRestoreBackup(
                RestoreBackupRequest.newBuilder()
                    .setBackupId(backupId)
                    .setUntilMs(System.currentTimeMillis() + 3_600_000));
    TestCluster old = cluster;
    old.stopAll();
    try (TestCluster next = new TestCluster(elsewhere, "dev", 1, 2).sharing(old).patient()) {
      cluster = next;
      next.startAndAwaitReady();
      // What fails before anything is written can be tried again.
      assertThat(ended(change(impossible)).getResult()).isEqualTo("archive_incomplete");
      JobRecord job = ended(change(restore));
      assertThat(job.getResult()).as(job.getError()).isEqualTo("ok");
      assertThat(job.getBackup().getCatalogAtMs())
          .as("later changes of users are missing")
          .isEqualTo(job.getBackup().getCut().getAtMs());
      assertThat(contents("default")).isEqualTo(before);
      assertThat(contents("other")).containsOnly(Map.entry("a", "other's"), Map.entry("b", "x"));
      assertThat(tenant("default").getSuspended()).isFalse();
      assertThat(tenant("other").getSuspended()).isTrue();
      assertThat(next.catalog(next.leaderOf("meta")).getTenantsList())
          .extracting(TenantRecord::getName)
          .contains("system", "default", "other")
          .doesNotContain("newest");
      assertThat(records(CatalogKeys.users(Principal.SYSTEM_TENANT_ID))).isPositive();
      assertThat(records(CatalogKeys.users(newestId))).isZero();
    } finally {
      cluster = old;
      old.startAndAwaitReady();
    }
  }

  private static int records(String prefix) {
    return cluster
        .callMeta(
            Methods.CATALOG_LIST,
            ListCatalogRequest.newBuilder().setPrefix(prefix).setLimit(10).build())
        .getRowsCount();
  }

  @Test
  void aTenantIsRestoredInPlaceAndBack() throws Exception {
    var _ = createTenant("edited", 4);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant("edited")).get(0));
    SortedMap<String, String> before = new TreeMap<>();
    for (int i = 0; i < 500; i++) {
      before.put("key/" + i, "value " + i);
    }
    put("edited", before, Lifetime.FOREVER);
    String backupId = ended(create("edited")).getBackup().getBackupId();
    SortedMap<String, String> edited = new TreeMap<>(before);
    for (int i = 0; i < 100; i++) {
      delete("edited", "key/" + i);
      edited.remove("key/" + i);
    }
    Map<String, String> changes = Map.of("key/200", "changed", "key/new", "x", "other", "y");
    put("edited", changes, Lifetime.FOREVER);
    edited.putAll(changes);
    assertThat(contents("edited")).isEqualTo(edited);

    RestoreInPlaceRequest.Builder restore =
        RestoreInPlaceRequest.newBuilder().setBackupId(backupId).setTenant("edited");
    JobRecord job = restoreInPlace(restore.setPrefix(ByteString.copyFromUtf8("key/")));
    before.put("other", "y");
    assertThat(contents("edited")).isEqualTo(before);

    var _ = restoreInPlace(restore.clearPrefix().setBackupId(job.getBackup().getBackupId()));
    assertThat(contents("edited")).isEqualTo(edited);
  }

  @Test
  void aPreviewThatRunsOutOfTimeSaysSoAndOneOfAbsentShardsFails() throws Exception {
    var _ = createTenant("previewed", 1);
    ShardRangeRecord route =
        TestCluster.eventually(20_000, "routes", () -> routes(tenant("previewed")).get(0));
    put("previewed", Map.of("a", "1"), Lifetime.FOREVER);
    BackupWork work =
        BackupWork.newBuilder()
            .setBackupId(ended(create("previewed")).getBackup().getBackupId())
            .setTenant(tenant("previewed"))
            .setSource("previewed")
            .setRestore(true)
            .setOverwrite(true)
            .build();
    CompareRestoreRequest.Builder request =
        CompareRestoreRequest.newBuilder().setGroupId(route.getGroupId()).setWork(work);
    request.getRoutingBuilder().addRoutes(route);
    String node = cluster.leaderOf(route.getGroupId());
    assertThat(cluster.call(node, Methods.NODE_COMPARE_RESTORE, request.build()).getIncomplete())
        .contains("ran out of time");

    request.setBudgetMs(20_000);
    assertThat(cluster.call(node, Methods.NODE_COMPARE_RESTORE, request.build()).getCurrentKeys())
        .isOne();

    request.getRoutingBuilder().getRoutesBuilder(0).setLastShard(1);
    assertThatThrownBy(() -> cluster.call(node, Methods.NODE_COMPARE_RESTORE, request.build()))
        .hasMessageContaining("its shards are moving");
  }

  @Test
  void aRestoreInPlaceRestoresAChangedTtl() throws Exception {
    var _ = createTenant("timed", 1);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant("timed")).get(0));
    put("timed", Map.of("shortened", "x", "unchanged", "x"), Lifetime.ofTtl(86_400_000));
    BackupWork backup = ended(create("timed")).getBackup();
    String backupId = backup.getBackupId();
    put("timed", Map.of("shortened", "x"), Lifetime.ofTtl(3_600_000));

    var _ =
        restoreInPlace(RestoreInPlaceRequest.newBuilder().setBackupId(backupId).setTenant("timed"));
    ShardRangeRecord route = route("timed", "shortened");
    byte[] shortened =
        StoreKeys.of(route.getTenantId(), 0, "shortened".getBytes(StandardCharsets.UTF_8));
    byte[] end = StoreKeys.endOf(route.getTenantId(), 0, new byte[0]);
    List<KeyVersion> rows = new ArrayList<>();
    try (StateView view = leader(route.getGroupId()).machine().view()) {
      for (KeyVersion row : view.scan(shortened, end, view.position().revision(), ALL)) {
        assertThat(row.version().expiresAtMs() - view.position().stampMs())
            .isGreaterThan(80_000_000L);
        rows.add(row);
      }
    }
    assertThat(rows).hasSize(2);
    assertThat(rows.get(1).version().modRevision())
        .as("the unchanged key is not written again")
        .isLessThanOrEqualTo(backup.getParts(0).getRevision());
  }

  /** The present keys were saved before it: what came later is nowhere else. */
  @Test
  void whatIsWrittenDuringARestoreInPlaceStays() throws Exception {
    var _ = createTenant("raced", 1);
    ShardRangeRecord route =
        TestCluster.eventually(20_000, "routes", () -> routes(tenant("raced")).get(0));
    put(
        "raced",
        Map.of("a", "1", "b", "1", "d", "1", "session", "1", "task", "1"),
        Lifetime.FOREVER);
    String backupId = ended(create("raced")).getBackup().getBackupId();
    put("raced", Map.of("a", "2"), Lifetime.FOREVER);
    put("raced", Map.of("session", "2"), Lifetime.ofTtl(3_600_000));
    delete("raced", "task");
    Group group = leader(route.getGroupId());
    long savedRevision = group.machine().position().revision();
    put("raced", Map.of("b", "2", "c", "2"), Lifetime.FOREVER);
    delete("raced", "d");
    delete("raced", "session");
    put("raced", Map.of("task", "2"), Lifetime.FOREVER);
    delete("raced", "task");
    BackupWork work =
        BackupWork.newBuilder()
            .setBackupId(backupId)
            .setTenant(tenant("raced"))
            .setSource("raced")
            .setRestore(true)
            .setOverwrite(true)
            .build();
    BackupStore store = new BackupStore(cluster.config("n1").backup());
    CatalogView view = cluster.catalog();
    // The second attempt is that of a new leader, which finds the keys restored already.
    for (int attempt = 0; attempt < 2; attempt++) {
      BackupReader reader =
          new BackupReader(
              store,
              group,
              work,
              BackgroundThrottle.unlimited(),
              () -> false,
              new LongAdder(),
              savedRevision);
      reader.restore(JobRecord.getDefaultInstance(), view);
      assertThat(contents("raced")).isEqualTo(Map.of("a", "1", "b", "2", "c", "2"));
      assertThat(RestoreTally.changes(reader.differences().getCounts()))
          .isEqualTo(new RestoreChanges(0, 1, 0, 2));
    }
    new BackupReader(
            store,
            group,
            work,
            BackgroundThrottle.unlimited(),
            () -> false,
            new LongAdder(),
            group.machine().position().revision())
        .restore(JobRecord.getDefaultInstance(), view);
    assertThat(contents("raced"))
        .isEqualTo(Map.of("a", "1", "b", "1", "d", "1", "session", "1", "task", "1"));
  }

  @Test
  void aRestoreInPlaceAppliesMoreChangesThanFitIntoMemory() {
    var _ = createTenant("busy", 4);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant("busy")).get(0));
    put("busy", Map.of("a", "before", "b", "before", "c", "before"), Lifetime.FOREVER);
    String backupId = ended(create("busy")).getBackup().getBackupId();
    put("busy", Map.of("a", "after", "b", "after", "c", "after"), Lifetime.FOREVER);
    String groupId = route("busy", "a").getGroupId();
    String large = "x".repeat(1_000_000);
    List<String> largeKeys =
        IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "large/" + i)
            .filter(key -> route("busy", key).getGroupId().equals(groupId))
            .limit(35)
            .toList();
    largeKeys.forEach(key -> put("busy", Map.of(key, large), Lifetime.FOREVER));
    // A restore reaches a recorded cut, so the time comes from one that has these writes.
    RestoreInPlaceRequest.Builder restore =
        RestoreInPlaceRequest.newBuilder().setBackupId(backupId).setTenant("busy");
    JobRecord latest = restoreInPlace(restore.setUntilMs(PointInTime.LATEST));
    assertThat(latest.getOverwrite().getCounts()).isEqualTo(RestoreCounts.getDefaultInstance());
    largeKeys.forEach(key -> delete("busy", key));
    put("busy", Map.of("a", "wrong", "z", "wrong"), Lifetime.FOREVER);

    JobRecord job = restoreInPlace(restore.setUntilMs(latest.getOverwrite().getCut().getAtMs()));

    assertThat(job.getOverwrite().getCounts())
        .isEqualTo(
            RestoreCounts.newBuilder().setUndeleted(35).setOverwritten(1).setDeleted(1).build());
    SortedMap<String, String> found = contents("busy");
    assertThat(largeKeys).allMatch(key -> large.equals(found.remove(key)));
    assertThat(found).isEqualTo(Map.of("a", "after", "b", "after", "c", "after"));
  }

  @Test
  void aRestoreInPlaceLeavesTheCompactionKeyOfKubernetesAlone() {
    var _ = createTenant("plane", 1);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant("plane")).get(0));
    put("plane", Map.of("a", "1"), Lifetime.FOREVER);
    String backupId = ended(create("plane")).getBackup().getBackupId();
    put("plane", Map.of("a", "2", "compact_rev_key", "7"), Lifetime.FOREVER);

    var _ =
        restoreInPlace(RestoreInPlaceRequest.newBuilder().setBackupId(backupId).setTenant("plane"));

    assertThat(contents("plane")).isEqualTo(Map.of("a", "1", "compact_rev_key", "7"));
  }

  @Test
  void aGroupIsRestoredInPlaceForAllTenants() throws Exception {
    List<String> tenants = List.of("neighbour-1", "neighbour-2");
    for (String tenant : tenants) {
      var _ = createTenant(tenant, 4);
      TestCluster.eventually(20_000, "routes", () -> routes(tenant(tenant)).get(0));
    }
    SortedMap<String, String> expected = new TreeMap<>();
    for (int i = 0; i < 100; i++) {
      expected.put("neighbour/" + i, "before");
    }
    tenants.forEach(tenant -> put(tenant, expected, Lifetime.FOREVER));
    JobRecord backup =
        ended(
            change(
                CatalogChange.newBuilder()
                    .setCreateBackup(CreateBackupRequest.newBuilder().setGroup("g1"))));
    assertThat(backup.getResult()).as(backup.getError()).isEqualTo("ok");
    BackupInfo made = list(backup.getBackup().getBackupId()).get(0);
    assertThat(made.group()).isEqualTo("g1");
    assertThat(made.parts()).extracting(BackupInfo.Part::groupId).containsExactly("g1");
    expected.replaceAll((key, value) -> "after");
    tenants.forEach(tenant -> put(tenant, expected, Lifetime.FOREVER));

    var _ =
        restoreInPlace(
            RestoreInPlaceRequest.newBuilder().setBackupId(made.backupId()).setGroup("g1"));
    for (String tenant : tenants) {
      expected.replaceAll(
          (key, value) -> route(tenant, key).getGroupId().equals("g1") ? "before" : "after");
      assertThat(expected).containsValues("before", "after");
      assertThat(contents(tenant)).containsAllEntriesOf(expected);
    }
  }
}
