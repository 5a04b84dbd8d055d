package io.quorate.storage.background.backup.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableRange;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.backup.BackupOwners;
import io.quorate.model.backup.UploadIds;
import io.quorate.proto.time.Timestamps;
import io.quorate.storage.background.backup.check.ArchiveCheck;
import io.quorate.storage.background.backup.files.BackupFiles;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupId;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.TestKeys;
import io.quorate.storage.background.backup.survey.StoreSurvey;
import io.quorate.storage.background.backup.survey.SurveyedCluster;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Surveys of stores that real archive writers have written. The backups have no keys. */
class StoreSurveyTest {
  private static final long START = Instant.parse("2026-12-31T12:00:00Z").toEpochMilli();
  private static final TenantRecord TENANT =
      TenantRecord.newBuilder().setTenantId(7).setName("only-g1").setShards(1).build();
  private static final String OF_G1 = "archive.v2.c1c2c3.g1";

  @TempDir Path directory;
  private BackupStore store;
  private StoreSurvey survey;
  private ArchivedCluster cluster;
  private int jobs;

  @BeforeEach
  void open() throws IOException {
    store =
        new BackupStore(
            new DirectoryFiles(Files.createDirectory(directory.resolve("store"))), TestKeys.KEY);
    cluster = new ArchivedCluster(directory.resolve("groups"), store, START);
    store.keepLedger(() -> cluster.nowMs);
    survey = new StoreSurvey(store, BackgroundThrottle.unlimited(), () -> false);
    write(1);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void write(int segments) {
    for (int i = 0; i < segments; i++) {
      cluster.put("g1", "value");
      cluster.archive();
    }
  }

  private String backUp(long aheadMs, String clusterId) throws IOException {
    return backUp(
        BackupId.of("only-g1", cluster.nowMs + aheadMs, clusterId, ++jobs, Optional.empty()),
        aheadMs,
        clusterId);
  }

  private String backUp(String id, long aheadMs, String clusterId) throws IOException {
    BackupInfo now = cluster.backup();
    String at = Timestamps.of(cluster.nowMs + aheadMs);
    try (BackupFile file = store.create(id, "g1.qsnap")) {
      file.commit();
      store.complete(
          new BackupInfo(
              2,
              id,
              clusterId,
              "only-g1",
              1,
              at,
              0,
              0,
              false,
              List.of(
                  new BackupInfo.Part(
                      "g1.qsnap", "g1", 0, 0, now.parts().getFirst().revision(), 0, file.size())),
              now.tenants(),
              null,
              at,
              now.history()),
          Map.of("g1.qsnap", file.sha256()));
    }
    return id;
  }

  private String backUp() throws IOException {
    return backUp(0, ArchivedCluster.CLUSTER);
  }

  private SurveyedCluster surveyed() {
    long archived = cluster.writer("g1").archived().orElseThrow().getRevision();
    return new SurveyedCluster(
        ArchivedCluster.CLUSTER,
        List.of(TENANT),
        true,
        cluster.writer("meta").archived(),
        Map.of("g1", archived),
        cluster.nowMs);
  }

  private BackupStatus status() {
    return survey.ofAll(surveyed(), false);
  }

  @Test
  void aLostLastSegmentIsNamedUntilNoBackupNeedsIt() throws IOException {
    String first = backUp();
    write(2);
    List<String> names = store.files().list(OF_G1);
    store.files().delete(OF_G1, names.get(names.size() - 1));

    assertThat(status().archiveLosses())
        .singleElement()
        .matches(loss -> loss.problem().contains(OF_G1));
    assertThat(status().tenants().get(0).newestAt()).isEqualTo(Timestamps.of(cluster.nowMs - 500));

    var _ = backUp();
    assertThat(status().archiveLosses()).hasSize(1);
    store.delete(first);
    assertThat(status().archiveLosses()).isEmpty();
  }

  @Test
  void theLatestStateIsNotAnOlderOneBecauseTheLastSegmentIsLost() throws IOException {
    BackupInfo backup = store.read(backUp());
    write(2);
    List<String> names = store.files().list(OF_G1);
    Files.write(
        directory.resolve("store").resolve(OF_G1).resolve(names.get(names.size() - 1)),
        new byte[100]);
    assertThat(
            new ArchiveCheck(
                    store, ArchivedCluster.CLUSTER, BackgroundThrottle.unlimited(), () -> false)
                .run(0))
        .isOne();
    PointInTime search =
        new PointInTime(store, backup, cluster.writer("meta").archived(), () -> false);

    assertThatThrownBy(() -> search.find(PointInTime.LATEST, 7, true))
        .hasMessageContainingAll("has a gap", "is damaged");
    assertThat(search.find(cluster.nowMs - 500, 7, true).cut().getAtMs())
        .isEqualTo(cluster.nowMs - 500);
  }

  @Test
  void theNextSurveyFindsABackupThatWasRemovedByHand() throws IOException {
    String id = backUp();
    assertThat(status().backups())
        .extracting(BackupCondition::state)
        .containsExactly(BackupCondition.UNTESTED);

    store.files().deleteDirectory(id);

    assertThat(status().backups())
        .extracting(BackupCondition::state)
        .containsExactly(BackupCondition.DAMAGED);
  }

  @Test
  void aBackupThatIsDatedInTheFutureHidesNoTimes() throws IOException {
    var _ = backUp(TimeUnit.DAYS.toMillis(1), ArchivedCluster.CLUSTER);
    write(1);
    assertThat(status().archiveLosses()).isEmpty();

    String current = backUp();
    write(2);
    assertThat(status().archiveLosses()).isEmpty();
    assertThat(status().tenants().get(0).backupId()).isEqualTo(current);
    assertThat(status().tenants().get(0).newestAt()).isEqualTo(Timestamps.of(cluster.nowMs));
  }

  @Test
  void aRebuiltClusterKnowsWhichBackupsOfTheLostOneAreDamaged() throws IOException {
    String old = backUp(0, "0a0b0c0d");
    store.ledger().noteBackup(old, BackupLedger.State.DAMAGED, "a part fails its checksum");

    assertThat(survey.ofBackups(surveyed()).backups())
        .extracting(BackupCondition::problem)
        .containsExactly("a part fails its checksum");
    assertThat(status().backups()).isEmpty();
  }

  @Test
  void aDamagedUploadIsReportedAndRestoresNoTime() throws IOException {
    String id = UploadIds.next(Instant.ofEpochMilli(cluster.nowMs));
    var _ = backUp(id, 0, BackupOwners.uploadsOf(ArchivedCluster.CLUSTER));
    assertThat(status().tenants().get(0).newestAt()).isNull();

    store.files().delete(id, "g1.qsnap");
    survey.invalidate();
    assertThat(status().backups())
        .extracting(BackupCondition::state)
        .containsExactly(BackupCondition.DAMAGED);
  }

  @Test
  void aDamagedBackupStaysMarkedIfItsDeletionFails() throws IOException {
    String id = backUp();
    store.ledger().noteBackup(id, BackupLedger.State.DAMAGED, "a part fails its checksum");
    Path manifest = directory.resolve("store").resolve(id).resolve("manifest.json");
    InvocationHandler locking =
        (proxy, method, arguments) -> {
          if (method.getName().equals("delete") && arguments[0].equals(id)) {
            throw new IOException("locked");
          }
          return method.invoke(store.files(), arguments);
        };
    BackupStore failing =
        store.through(files ->
            (BackupFiles)
                Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {BackupFiles.class}, locking));

    assertThatThrownBy(() -> failing.delete(id)).hasMessageContaining("locked");

    assertThat(manifest).exists();
    assertThat(status().backups())
        .extracting(BackupCondition::state)
        .containsExactly(BackupCondition.DAMAGED);
  }

  @Test
  void anOldMarkStaysUntilItsFileIsPruned() throws IOException {
    var _ = backUp();
    write(2);
    List<String> names = store.files().list(OF_G1);
    store.ledger().note(OF_G1 + "." + names.get(1), BackupLedger.State.DAMAGED, "changed");

    cluster.nowMs += TimeUnit.DAYS.toMillis(40);
    assertThat(status().archiveLosses()).hasSize(1);

    store.files().delete(OF_G1, names.get(0));
    store.files().delete(OF_G1, names.get(1));
    assertThat(status().archiveLosses()).isEmpty();
  }

  private RestorableTimes allTimes() {
    return survey.ofTenant(surveyed(), TENANT, () -> false).tenants().get(0);
  }

  @Test
  void aPauseDiffersFromMissingChangesAndBothSurveysCountTheSameRecentGaps() throws IOException {
    var _ = backUp();
    write(6);
    List<String> names = store.files().list(OF_G1);
    store.files().delete(OF_G1, names.get(names.size() - 5));
    var _ = backUp();
    write(1);
    cluster.advanceWithoutCuts(2_000);
    write(1);

    RestorableTimes times = allTimes();

    assertThat(times.ranges())
        .extracting(RestorableRange::gapAfter)
        .containsExactly(RestorableRange.MISSING, RestorableRange.PAUSE, RestorableRange.PENDING);
    assertThat(times.gaps()).isEqualTo(2);
    assertThat(times.recentGaps()).isOne().isEqualTo(status().tenants().get(0).gaps());
    assertThat(times.recentGapMs()).isEqualTo(2_000);
  }

  @Test
  void noChangesAreMissingBeforeABackupThatIsMadeInAPause() throws IOException {
    var _ = backUp();
    write(1);
    cluster.nowMs += 3_000;
    var _ = backUp();
    assertThat(allTimes().ranges().get(0).gapAfter()).isEqualTo(RestorableRange.PENDING);

    write(1);
    assertThat(allTimes().ranges().get(0).gapAfter()).isEqualTo(RestorableRange.PAUSE);
  }

  @Test
  void theErrorOfAGapNamesTheLastTimeOfTheStatus() throws IOException {
    BackupInfo backup = store.read(backUp());
    write(3);
    cluster.idle(3_000);
    write(4);
    List<String> names = store.files().list(OF_G1);
    store.files().delete(OF_G1, names.get(names.size() - 4));
    String newestAt = status().tenants().get(0).newestAt();
    PointInTime search =
        new PointInTime(store, backup, cluster.writer("meta").archived(), () -> false);

    for (long ms : List.of(cluster.nowMs, PointInTime.LATEST)) {
      assertThatThrownBy(() -> search.find(ms, 7, true))
          .hasMessageContaining("has a gap after " + Instant.parse(newestAt));
    }
  }
}
