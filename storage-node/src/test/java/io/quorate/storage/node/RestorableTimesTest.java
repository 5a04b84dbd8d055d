package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableRange;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.PreviewRestoreRequest;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.SurveyBackupsRequest;
import io.quorate.internal.v1.TestBackupRequest;
import io.quorate.model.backup.BackupTimes;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a cluster shows as restorable can be restored, whatever has happened to the files of its
 * store. {@code -Ddamage.seed=N} sets the first seed, and {@code -Ddamage.seeds=N} their number.
 */
@SlowTest
@Tag(Suite.BACKUP)
class RestorableTimesTest extends BackupCalls {
  private static final List<String> TENANTS = List.of("default", "solo");

  @TempDir static Path directory;
  private static BackupStore store;
  private static final Map<String, List<Write>> writes = new HashMap<>();
  private static final List<BackupInfo> backups = new ArrayList<>();
  private static List<Path> files;
  private static long endMs;

  /** A tenant's write number i adds the key i. */
  private record Write(long sentMs, long acknowledgedMs) {}

  @BeforeAll
  static void recordAHistory() throws Exception {
    Path key = Files.writeString(directory.resolve("backup.key"), MasterKeys.newKey());
    cluster =
        new TestCluster(directory, "dev", 1, 2)
            .patient()
            .archiving()
            .with("QUORATE_BACKUP_KEY_FILE", key.toString());
    cluster.startAndAwaitReady();
    store = new BackupStore(cluster.config("n1").backup());
    store.keepLedger(System::currentTimeMillis);
    var _ = createTenant("solo", 1);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant("solo")).get(0));
    for (String subject : List.of("system", "default", "system", "solo")) {
      backups.add(list(succeeded(create(subject)).getBackup().getBackupId()).get(0));
      writeFor(2_500);
    }
    endMs = System.currentTimeMillis();
    TestCluster.eventually(
        60_000,
        "the archive",
        () -> assertThat(ms(status("system").tenants().get(0).newestAt())).isGreaterThan(endMs));
    try (Stream<Path> all = Files.walk(cluster.backups())) {
      files =
          all.filter(Files::isRegularFile)
              .filter(RestorableTimesTest::isOfHistory)
              .sorted()
              .toList();
    }
  }

  /** The files of the backups, and the segments after the first one. */
  private static boolean isOfHistory(Path file) {
    String home = file.getParent().getFileName().toString();
    return Segment.parse(file.getFileName().toString())
        .map(segment ->
            segment.startMs() > BackupTimes.stateMs(backups.get(0)) && segment.endMs() <= endMs)
        .orElse(backups.stream().anyMatch(backup -> backup.backupId().equals(home)));
  }

  private static void writeFor(long ms) {
    for (long untilMs = System.currentTimeMillis() + ms; System.currentTimeMillis() < untilMs; ) {
      for (String tenant : TENANTS) {
        List<Write> done = writes.computeIfAbsent(tenant, any -> new ArrayList<>());
        long sentMs = System.currentTimeMillis();
        put(tenant, Map.of(Integer.toString(done.size()), tenant + done.size()), Lifetime.FOREVER);
        done.add(new Write(sentMs, System.currentTimeMillis()));
      }
    }
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  @Test
  void everyTimeThatIsShownRestoresItsKeysAndHealthNamesEachLoss() throws Exception {
    long first = Long.getLong("damage.seed", System.nanoTime() % 1_000_000);
    for (long seed = first; seed < first + Integer.getInteger("damage.seeds", 4); seed++) {
      Random random = new Random(seed);
      List<StoreDamage> damages = new ArrayList<>();
      try {
        for (Path victim : victims(random)) {
          damages.add(StoreDamage.of(victim, random, store));
        }
        System.out.println("seed " + seed + ": " + damages);
        JobRecord test = tested("");
        assertNamed(damages, test);
        for (String tenant : List.of("system", "default", "solo")) {
          assertRestorable(tenant, random);
        }
      } finally {
        for (StoreDamage damage : damages) {
          damage.close();
        }
      }
      assertIntact();
    }
  }

  private static List<Path> victims(Random random) {
    List<Path> shuffled = new ArrayList<>(files);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, 1 + random.nextInt(3));
  }

  private static void assertNamed(List<StoreDamage> damages, JobRecord test) {
    Set<String> damaged = damages.stream().map(StoreDamage::directory).collect(Collectors.toSet());
    for (StoreDamage damage : damages) {
      Segment segment = Segment.parse(damage.name()).orElse(null);
      boolean isNeeded =
          segment == null
              || backups.stream()
                  .filter(backup -> !damaged.contains(backup.backupId()))
                  .flatMap(backup -> backup.history().stream())
                  .anyMatch(point ->
                      damage.directory().endsWith("." + point.groupId())
                          && point.revision() < segment.to().getRevision());
      if (isNeeded || damage.kind() != StoreDamage.Kind.DELETED) {
        assertThat(test.getResult()).as("%s", damage).isEqualTo("backup_damaged");
        assertThat(findings())
            .as("%s", damage)
            .anyMatch(finding -> finding.getMessage().contains(damage.directory()));
      }
    }
  }

  /** Finds the state of each tenth of a second, and restores some of them. */
  private static void assertRestorable(String tenant, Random random) {
    List<RestorableRange> ranges = status(tenant).tenants().get(0).ranges();
    for (RestorableRange range : ranges) {
      long fromMs = ms(range.from());
      long toMs = Math.min(ms(range.to()), endMs + 1_000);
      int tenantId = tenant.equals("system") ? 0 : tenant(tenant).getTenantId();
      BackupInfo backup = store.verify(range.backupId());
      PointInTime search =
          new PointInTime(
              store, BackupCuts.narrowed(backup, tenantId), Optional.empty(), () -> false);
      for (long ms = toMs; ms >= fromMs; ms -= 100) {
        assertThat(search.find(ms, tenantId, true).cut().getAtMs())
            .as("%s at %s", range, ms)
            .isBetween(ms - 1_000, ms);
      }
      if (tenantId != 0 && fromMs <= toMs) {
        long ms = random.nextBoolean() ? toMs : fromMs + random.nextLong(toMs - fromMs + 1);
        var _ = assertRestores(tenant, range.backupId(), ms);
      }
    }
  }

  private static JobRecord assertRestores(String tenant, String backupId, long ms) {
    String copy = "copy-" + System.nanoTime();
    RestoreBackupRequest.Builder request =
        RestoreBackupRequest.newBuilder().setBackupId(backupId).setSource(tenant).setUntilMs(ms);
    request.getTenantBuilder().setName(copy).setShards(1);
    JobRecord job = succeeded(change(CatalogChange.newBuilder().setRestoreBackup(request)));
    long reachedMs = job.getBackup().getCut().getAtMs();
    assertThat(reachedMs).isBetween(ms - 1_000, ms);
    Map<String, String> keys = contents(copy);
    List<Write> all = writes.get(tenant);
    assertThat((long) keys.size())
        .isBetween(
            all.stream().filter(write -> write.acknowledgedMs() < ms - 1_000).count(),
            all.stream().filter(write -> write.sentMs() <= ms + 1_000).count());
    assertThat(keys)
        .isEqualTo(
            IntStream.range(0, keys.size())
                .boxed()
                .collect(Collectors.toMap(i -> Integer.toString(i), i -> tenant + i)));
    return job;
  }

  private static void assertIntact() {
    JobRecord test = tested("");
    assertThat(test.getResult()).as(test.getError()).isEqualTo("ok");
    assertThat(findings()).isEmpty();
    for (String tenant : TENANTS) {
      RestorableTimes times = status(tenant).tenants().get(0);
      assertThat(ms(times.ranges().get(0).from())).isEqualTo(BackupTimes.stateMs(backups.get(0)));
      assertThat(ms(times.newestAt())).isGreaterThan(endMs);
      assertThat(times.keyIds()).isEqualTo(store.keyIds());
      assertThat(times.lastTest().state()).isEqualTo(BackupCondition.PASSED);
    }
  }

  @Test
  void aRestoreFallsBackFromABackupThatWasNotKnownToBeDamaged() throws IOException {
    BackupInfo newest = backups.get(3);
    Path part = cluster.backups().resolve(newest.backupId()).resolve(newest.parts().get(0).file());
    try (StoreDamage damage = StoreDamage.of(part, new Random(1), store)) {
      JobRecord job = assertRestores("solo", newest.backupId(), endMs);

      assertThat(job.getBackup().getBackupId())
          .as("%s", damage)
          .isEqualTo(backups.get(2).backupId());
      assertThat(job.getWarning())
          .contains(newest.backupId(), "uses the earlier backup " + backups.get(2).backupId());
      assertThat(status("solo").tenants().get(0).backupId()).isEqualTo(backups.get(2).backupId());
      assertThat(ended(restore(newest.backupId(), "without-a-time", 1)).getResult())
          .isEqualTo("backup_damaged");
    }
    assertIntact();
  }

  @Test
  void aRestoreRecordsTheDamagedSegmentThatItMeets() throws IOException {
    BackupInfo backup = backups.get(1);
    Path segment = lastSegment();
    byte[] intact = Files.readAllBytes(segment);
    try (StoreDamage damage = new StoreDamage(segment, StoreDamage.Kind.TRUNCATED, intact)) {
      Files.write(segment, Arrays.copyOf(intact, intact.length - 1));

      JobRecord job = restoreAt(backup, "beyond-damage", endMs);

      assertThat(job.getError()).contains(damage.name());
      assertThat(status("default").archiveLosses())
          .singleElement()
          .matches(loss -> loss.problem().contains(damage.name()));
    }
    assertIntact();
  }

  @Test
  void aTestFailsForADamagedSegmentThatTheLedgerCannotRecord() throws IOException {
    Path segment = lastSegment();
    byte[] intact = Files.readAllBytes(segment);
    Path ledger = cluster.backups().resolve(BackupLedger.DIRECTORY);
    Path saved = Files.move(ledger, directory.resolve("saved-ledger"));
    // A dangling link refuses writes even for root.
    Files.createSymbolicLink(ledger, directory.resolve("absent"));
    try (StoreDamage damage = new StoreDamage(segment, StoreDamage.Kind.TRUNCATED, intact)) {
      Files.write(segment, Arrays.copyOf(intact, intact.length - 1));

      assertThat(tested("").getResult()).as("%s", damage).isEqualTo("backup_damaged");
    } finally {
      Files.delete(ledger);
      Files.move(saved, ledger);
    }
    assertIntact();
  }

  @Test
  void plansForeseeAKnownGap() throws IOException {
    BackupInfo backup = backups.get(1);
    long savedMs = BackupTimes.stateMs(backup);
    assertThat(planned(backup, PointInTime.LATEST).hasBackup()).isTrue();
    Path segment = lastSegment();
    try (StoreDamage damage =
        new StoreDamage(segment, StoreDamage.Kind.DELETED, Files.readAllBytes(segment))) {
      Files.delete(segment);
      assertThat(tested("").getResult()).as("%s", damage).isEqualTo("backup_damaged");
      PreviewRestoreRequest inPlace =
          PreviewRestoreRequest.newBuilder()
              .setBackupId(backup.backupId())
              .setTenantId(tenant("default").getTenantId())
              .setUntilMs(PointInTime.LATEST)
              .build();

      assertThat(planned(backup, savedMs).hasBackup()).isTrue();
      // On a busy machine, a plan can run out of time.
      for (long ms : List.of(endMs, PointInTime.LATEST)) {
        TestCluster.eventually(
            20_000,
            "a rejection",
            () -> assertThatThrownBy(() -> planned(backup, ms)).hasMessageContaining("has a gap"));
      }
      assertThat(cluster.callMeta(Methods.NODE_PREVIEW_RESTORE, inPlace).getFailure())
          .contains("has a gap");
    }
    assertIntact();
  }

  private static JobRecord planned(BackupInfo backup, long ms) {
    CatalogChange.Builder dryRun = CatalogChange.newBuilder();
    dryRun
        .getDryRunBuilder()
        .getRestoreBackupBuilder()
        .setBackupId(backup.backupId())
        .setUntilMs(ms)
        .getTenantBuilder()
        .setName("planned")
        .setShards(1);
    return change(dryRun);
  }

  private static Path lastSegment() {
    return files.stream()
        .filter(file -> file.getParent().toString().endsWith(".g1"))
        .reduce((earlier, later) -> later)
        .orElseThrow();
  }

  @Test
  void aTestOfAnyKindOfBackupCreatesNoTenant() {
    long epoch = cluster.catalog().getEpoch();
    JobRecord ofGroup =
        change(
            CatalogChange.newBuilder()
                .setCreateBackup(CreateBackupRequest.newBuilder().setGroup("g1")));
    String groupBackup = succeeded(ofGroup).getBackup().getBackupId();

    for (String backupId :
        List.of(backups.get(0).backupId(), backups.get(1).backupId(), groupBackup)) {
      assertThat(tested(backupId).getResult()).as(backupId).isEqualTo("ok");
    }

    assertThat(cluster.catalog().getEpoch()).as("the routes are unchanged").isEqualTo(epoch);
    var _ = cluster.callMeta(Methods.NODE_DELETE_BACKUP, backup(groupBackup));
  }

  private static JobRecord tested(String backupId) {
    TestBackupRequest.Builder test = TestBackupRequest.newBuilder();
    test.getWorkBuilder().setBackupId(backupId);
    return ended(change(CatalogChange.newBuilder().setTestBackup(test)));
  }

  private static BackupStatus status(String tenant) {
    var request = SurveyBackupsRequest.newBuilder().setTenantId(tenant(tenant).getTenantId());
    return ApiJson.decode(
        cluster.callMeta(Methods.NODE_SURVEY_BACKUPS, request.build()).getStatus(),
        BackupStatus.class);
  }

  private static List<Finding> findings() {
    return cluster.status("n1").getFindingsList().stream()
        .filter(finding -> finding.getCode().matches("(backup|archive|restore)_.*"))
        .toList();
  }

  private static long ms(String time) {
    return Instant.parse(time).toEpochMilli();
  }
}
