package io.quorate.storage.background.backup.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogPoint;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.create.BackupWriter;
import io.quorate.storage.background.backup.files.CountingFiles;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupId;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.BackupStoreTest;
import io.quorate.storage.background.backup.store.TestKeys;
import io.quorate.storage.data.apply.state.TimeMark;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.snapshot.SnapshotMetadata;
import io.quorate.storage.data.snapshot.SnapshotReader;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What restores to a time find in archives that real writers have written. */
class PointInTimeTest {
  private static final long START = Instant.parse("2026-12-31T12:00:00Z").toEpochMilli();
  private static final long LATEST = PointInTime.LATEST;

  @TempDir Path directory;
  private Path home;
  private CountingFiles files;
  private BackupStore store;
  private final List<ArchivedCluster> clusters = new ArrayList<>();
  private ArchivedCluster cluster;
  private BackupInfo backup;
  private Optional<HistoryPoint> ownHistory = Optional.empty();

  @BeforeEach
  void open() throws IOException {
    home = Files.createDirectory(directory.resolve("store"));
    files = new CountingFiles(home);
    store = new BackupStore(files, TestKeys.KEY);
    cluster = image();
    backup = cluster.backup();
  }

  @AfterEach
  void close() {
    clusters.forEach(ArchivedCluster::close);
  }

  /** The cluster as it is one second after its start. */
  private ArchivedCluster image() {
    ArchivedCluster copy =
        new ArchivedCluster(directory.resolve("copy" + clusters.size()), store, START);
    clusters.add(copy);
    copy.put("g1", "saved");
    copy.put("g2", "saved");
    return copy;
  }

  /** The changes that a restore applies, and the milliseconds after the start that it reaches. */
  private String restored(long ms) {
    Cut cut =
        new PointInTime(store, backup, ownHistory, () -> false)
            .find(ms, GroupHarness.TENANT, true)
            .cut();
    List<String> changes = new ArrayList<>();
    for (BackupInfo.Part part : backup.parts()) {
      store.run(() ->
          new ArchivedChanges(store, backup, part)
              .forEach(
                  cut.getGroupsOrThrow(part.groupId()),
                  () -> false,
                  row ->
                      changes.add(
                          new String(row.versions().get(0).value(), StandardCharsets.UTF_8))));
    }
    return changes + " at " + (cut.getAtMs() - START);
  }

  private void assertRefused(long ms, String reason) {
    assertThatThrownBy(() -> restored(ms))
        .isInstanceOfSatisfying(
            QuorateException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.ARCHIVE_INCOMPLETE))
        .hasMessageContaining(reason);
  }

  private List<Segment> segments(String groupId) throws IOException {
    return new ChangeArchive(store, ArchivedCluster.CLUSTER, groupId).list(0).segments();
  }

  @Test
  void theLatestStateOfABusyTenantIsItsLastCut() {
    cluster.put("g1", "a");
    cluster.excluded = List.of(GroupHarness.TENANT);
    cluster.template = CutRecord.newBuilder().addBusyTenants(GroupHarness.TENANT).build();
    for (int i = 0; i < 4; i++) {
      cluster.put("g1", "half");
    }
    cluster.archive();

    assertThat(restored(PointInTime.LATEST)).isEqualTo("[a] at 1500");
  }

  @Test
  void aCutLastsUntilTheNextForATenantThatHasNotChanged() {
    cluster.put("g1", "a");
    CutRecord.Builder template = CutRecord.newBuilder();
    template.getChangedBuilder().addTenants(GroupHarness.TENANT + 1);
    cluster.template = template.build();
    cluster.advanceWithoutCuts(5_000);
    template.getChangedBuilder().addTenants(GroupHarness.TENANT);
    cluster.template = template.build();
    cluster.advanceWithoutCuts(5_000);
    cluster.archive();

    assertThat(restored(START + 4_000)).isEqualTo("[a] at 4000");
    assertRefused(START + 9_000, "because the nodes replied too slowly");
  }

  @Test
  void theErrorOfAPauseSaysWhyItsCutsExcludeTheTenant() {
    for (List<Integer> busy : List.of(List.of(GroupHarness.TENANT), List.<Integer>of())) {
      cluster.put("g1", "whole");
      long wholeMs = cluster.nowMs;
      cluster.excluded = List.of(GroupHarness.TENANT);
      cluster.template = CutRecord.newBuilder().addAllBusyTenants(busy).build();
      for (int i = 0; i < 6; i++) {
        cluster.put("g1", "half");
      }
      cluster.excluded = List.of();
      cluster.template = CutRecord.getDefaultInstance();
      cluster.put("g1", "whole");
      cluster.archive();

      assertRefused(
          wholeMs + 2_000,
          busy.isEmpty() ? "because a committed transaction" : "because keys were written");
    }
  }

  /**
   * Late cuts, exclusions, idle periods, elections, a group that archives late, and a lost file.
   */
  @Test
  void theSurveyedTimesAreThoseThatARestoreReaches() throws IOException {
    Random random = new Random(1);
    for (int step = 0; step < 80; step++) {
      CutRecord.Builder template = CutRecord.newBuilder();
      template.getChangedBuilder().addTenants(GroupHarness.TENANT + random.nextInt(2));
      cluster.excluded =
          random.nextInt(3) == 0 ? List.of(GroupHarness.TENANT + random.nextInt(2)) : List.of();
      cluster.template = template.addAllBusyTenants(cluster.excluded).build();
      switch (random.nextInt(10)) {
        case 0 -> cluster.advanceWithoutCuts(1_500);
        case 1 -> cluster.idle(2_000);
        case 2 -> cluster.archive();
        case 3 -> cluster.elect();
        default -> cluster.put(random.nextBoolean() ? "g1" : "g2", "v" + step);
      }
    }
    cluster.archive("meta");
    assertSurveyAgrees();

    List<Segment> ofFirstGroup = segments("g1");
    files.delete("archive.v2.c1c2c3.g1", ofFirstGroup.get(ofFirstGroup.size() / 2).name());
    assertSurveyAgrees();
  }

  private void assertSurveyAgrees() throws IOException {
    PointInTime search = new PointInTime(store, backup, ownHistory, () -> false);
    for (int tenantId : List.of(0, GroupHarness.TENANT, GroupHarness.TENANT + 2)) {
      List<ReachableTimes.Period> periods =
          new ReachableTimes(store, backup, tenantId, ownHistory, new CutRuns())
              .until(Long.MAX_VALUE);
      assertThat(periods).hasSizeGreaterThan(tenantId == 0 ? 1 : 0);
      for (long ms = START + 1_000; ms <= cluster.nowMs; ms += 500) {
        long at = ms;
        if (periods.stream().anyMatch(period -> period.fromMs() <= at && at <= period.toMs())) {
          assertThat(search.find(at, tenantId, true).cut().getAtMs()).isBetween(at - 1_000, at);
        } else if (periods.stream()
            .noneMatch(period -> period.fromMs() <= at && at <= period.toMs() + 2_000)) {
          assertThatThrownBy(
                  () -> search.find(at, tenantId, true), "tenant %s at %s", tenantId, at - START)
              .isInstanceOf(QuorateException.class);
        }
      }
    }
  }

  @Test
  void aCutServesAllButItsExcludedTenants() {
    cluster.put("g1", "a");
    cluster.excluded = List.of(GroupHarness.TENANT + 1);
    cluster.put("g1", "b");
    cluster.excluded = List.of(GroupHarness.TENANT);
    cluster.put("g1", "half");
    cluster.archive();

    assertThat(restored(START + 2_500)).isEqualTo("[a, b] at 2000");
    assertThat(
            new PointInTime(store, backup, ownHistory, () -> false)
                .find(START + 2_500, 0, true)
                .cut()
                .getAtMs())
        .as("all tenants")
        .isEqualTo(START + 1_500);
  }

  @Test
  void latestDoesNotSilentlyDropTheWritesOfAnExcludedTenant() {
    cluster.put("g1", "a");
    cluster.excluded = List.of(GroupHarness.TENANT);
    List.of("b", "c", "d").forEach(value -> cluster.put("g1", value));
    cluster.archive();

    assertRefused(PointInTime.LATEST, "after " + Instant.ofEpochMilli(START + 1_500));
    assertThat(restored(START + 1_500)).isEqualTo("[a] at 1500");

    cluster.excluded = List.of();
    cluster.put("g1", "e");
    cluster.archive();
    assertThat(restored(PointInTime.LATEST)).startsWith("[a, b, c, d, e]");
  }

  @Test
  void aTimeIsTheLastCutAtOrBeforeIt() {
    cluster.put("g1", "a");
    cluster.archive();
    cluster.put("g2", "b");
    cluster.idle(10_000);
    cluster.put("g1", "c");
    cluster.archive();
    assertThat(restored(START + 1_400)).isEqualTo("[] at 1000");
    assertThat(restored(START + 1_900)).isEqualTo("[a] at 1500");
    assertThat(restored(START + 7_000)).isEqualTo("[a, b] at 7000");
    assertThat(restored(LATEST)).isEqualTo("[a, c, b] at 12500");
    assertRefused(START + 999, "later time");
    assertRefused(START + 13_501, "the archive ends at 2026-12-31T12:00:12.500Z");
  }

  @Test
  void onlyTheKeysOfATransactionOverSeveralGroupsAreArchivedAndBackedUp() {
    commit(prepare(1, "committed"));
    var _ = prepare(2, "undecided");
    cluster.put("g1", "plain");
    cluster.archive();
    assertThat(restored(LATEST)).isEqualTo("[plain, committed] at 1500");

    BackupWriter writer =
        new BackupWriter(store, "n1", BackgroundThrottle.unlimited(), () -> false, new LongAdder());
    BackupWork ofCluster = BackupWork.newBuilder().setBackupId("b2").build();
    assertThat(
            writer
                .write(ofCluster, cluster.group("g2"), CatalogView.getDefaultInstance())
                .getKeys())
        .as("the keys g2 and committed")
        .isEqualTo(2);
  }

  /** Writes an intent in g2, and returns the commit that would apply it. */
  private CommitCommand.Resolve.Commit prepare(long id, String value) {
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    Txn txn = new Txn(List.of(), List.of(new TxnStep.Put(bytes, bytes)), List.of());
    GroupPart part =
        new GroupPart(
            new Operation.TransactShards(GroupHarness.TENANT, 0, GroupHarness.EPOCH, 1, txn),
            BitSet.valueOf(new long[] {1}),
            WriteContext.NONE);
    CommitCommand.Builder command = CommitCommand.newBuilder().setTenantId(GroupHarness.TENANT);
    command.getPrepareBuilder().setId(id).setHome("g1").setPart(part.encode());
    cluster.propose("g2", Command.CommitStep.of(command.build()));
    long revision =
        cluster
            .group("g2")
            .machine()
            .transactions()
            .intentsOf(GroupHarness.TENANT)
            .get(0)
            .revision();
    return CommitCommand.Resolve.Commit.newBuilder()
        .setId(id)
        .setIntentRevision(revision)
        .setSucceeded(true)
        .setNumber(id)
        .setWriters(2)
        .build();
  }

  private void commit(CommitCommand.Resolve.Commit commit) {
    CommitCommand.Builder command = CommitCommand.newBuilder().setTenantId(GroupHarness.TENANT);
    command.getResolveBuilder().addCommits(commit);
    cluster.propose("g2", Command.CommitStep.of(command.build()));
  }

  @Test
  void aMoveKeepsItsPredecessorBesideLargeRecordsOfTenants() throws IOException {
    byte[] large = new byte[1 << 19];
    for (int i = 0; i < 2; i++) {
      cluster.putRecords(
          Map.of(
              CatalogKeys.tenant("a"),
              large,
              CatalogKeys.tenant("b"),
              large,
              CatalogKeys.LAST_MOVE,
              new byte[] {1}));
    }
    cluster.archive();

    List<Integer> versions = new ArrayList<>();
    new ChangeArchive(store, ArchivedCluster.CLUSTER, "meta")
        .read(
            segments("meta").get(0),
            (revision, row) -> {
              if (Arrays.equals(row.key(), ChangeArchive.moveKey())) {
                versions.add(row.versions().size());
              }
            });
    assertThat(versions).containsExactly(1, 2);
  }

  @Test
  void noChangeOfTheCatalogIsAppliedIfAnEarlierVersionLeftSomeOut() throws IOException {
    cluster.archive();
    cluster.putRecords(Map.of(CatalogKeys.user(7, "first"), new byte[1]));
    cluster.nowMs += 500;
    cluster.archive();
    cluster.putRecords(Map.of(CatalogKeys.user(7, "second"), new byte[1]));
    cluster.nowMs += 500;
    cluster.archive();
    Cut cut =
        Cut.newBuilder()
            .setCatalog(CatalogPoint.newBuilder().setPoint(cluster.point("meta")))
            .build();
    assertThat(ArchivedCatalog.read(store, backup, cut, () -> false).records()).hasSize(2);

    writeWithoutCatalog(segments("meta").get(1));

    assertThat(ArchivedCatalog.read(store, backup, cut, () -> false))
        .isEqualTo(new ArchivedCatalog(new TreeMap<>(), false));
  }

  /** Replaces a segment of {@code meta} by what earlier versions wrote: only its time marks. */
  private void writeWithoutCatalog(Segment segment) throws IOException {
    ChangeArchive archive = new ChangeArchive(store, ArchivedCluster.CLUSTER, "meta");
    SnapshotMetadata info;
    try (SnapshotReader reader = store.open(archive.directory(), segment.name())) {
      info = reader.info();
    }
    List<Row> marks = new ArrayList<>();
    archive.read(
        segment,
        (revision, row) -> {
          if (Arrays.equals(row.key(), TimeMark.storeKey())) {
            marks.add(new Row(ChangeArchive.key(revision, row.key()), row.versions()));
          }
        });
    files.delete(archive.directory(), segment.name());
    try (BackupFile file = store.createFile(archive.directory(), segment.name());
        SnapshotWriter out =
            SnapshotWriter.create(file, info, true, BackgroundThrottle.unlimited(), () -> false)) {
      for (Row mark : marks) {
        out.add(mark.key(), mark.versions());
      }
      var _ = out.finish();
    }
  }

  @Test
  void aRestartBeforeTheChangesAreArchivedLosesNoTime() {
    cluster.archive();
    cluster.put("g1", "good");
    cluster.idle(3_000);
    cluster.put("g1", "mistake");
    cluster.nowMs += 20_000;
    cluster.elect();
    cluster.idle(0);
    cluster.archive();
    assertThat(restored(START + 3_000)).isEqualTo("[good] at 3000");
    assertThat(cluster.writer("g1").gapAtMs()).isZero();
    assertThat(cluster.writer("meta").gapAtMs()).isZero();
    assertRefused(
        START + 15_000,
        "no state between 2026-12-31T12:00:05Z and 2026-12-31T12:00:25Z, because the cluster was restarting");
  }

  @Test
  void theLatestStateIsTheLastCutThatAllGroupsHaveArchived() {
    cluster.put("g1", "a");
    cluster.archive();
    cluster.put("g2", "b");
    cluster.put("g1", "after b");
    cluster.archive("g1");
    cluster.archive("meta");
    assertThat(restored(LATEST)).isEqualTo("[a] at 1500");
    assertRefused(START + 2_500, "group g2 ends");
    PointInTime search = new PointInTime(store, backup, ownHistory, () -> false);
    assertThat(search.isArchived(START + 1_500, 0)).isTrue();
    assertThat(search.isArchived(START + 1_501, 0)).isFalse();
  }

  /** Such a group still has the last changes of the tenants that were purged in it. */
  @Test
  void aClusterRestoreReadsARemovedGroupToTheEndOfItsArchive() throws IOException {
    cluster.put("g2", "last");
    cluster.archive();
    cluster.removeSecondGroup();
    cluster.put("g1", "later");
    cluster.archive();
    Cut cut = new PointInTime(store, backup, ownHistory, () -> false).find(LATEST, 0, true).cut();
    List<byte[]> values = new ArrayList<>();
    new ArchiveReplay(store, backup)
        .forEach(cut, () -> false, row -> values.add(row.versions().get(0).value()));
    assertThat(values)
        .map(value -> new String(value, StandardCharsets.UTF_8))
        .containsExactly("later", "last");
  }

  @Test
  void withoutAnArchiveNothingIsLaterThanTheBackup() {
    assertRefused(LATEST, "nothing after this backup");
    assertRefused(START + 5_000, "nothing after this backup");
  }

  @Test
  void aMissingFileIsAGap() throws IOException {
    for (String value : List.of("a", "b", "c")) {
      cluster.put("g1", value);
      cluster.archive();
    }
    Files.delete(home.resolve("archive.v2.c1c2c3.g1").resolve(segments("g1").get(1).name()));
    assertThat(restored(START + 1_500)).isEqualTo("[a] at 1500");
    assertRefused(START + 2_500, "group g1 has a gap after");
    assertRefused(LATEST, "group g1 has a gap after");
  }

  @Test
  void aRestoreDoesNotWaitForWhatIsBeyondAGap() {
    cluster.archive();
    cluster.propose("meta", new Command.RaiseRevision(1L << 32, 0));
    cluster.idle(2_000);
    cluster.archive();
    assertThat(new PointInTime(store, backup, ownHistory, () -> false).isArchived(START + 9_000, 0))
        .isTrue();
  }

  @Test
  void aRaisedRevisionIsAGapThatALaterBackupCloses() {
    cluster.put("g1", "a");
    cluster.archive();
    cluster.nowMs += 500;
    cluster.propose("g1", new Command.RaiseRevision(1L << 32, 0));
    cluster.idle(2_000);
    cluster.archive();
    assertThat(cluster.writer("g1").gapAtMs()).isBetween(START + 2_000, cluster.nowMs);
    assertRefused(LATEST, "group g1 has a gap");
    backup = cluster.backup();
    cluster.put("g1", "b");
    cluster.archive();
    assertThat(restored(LATEST)).isEqualTo("[b] at 4500");
  }

  @Test
  void rolledBackDisksStartAnotherHistory() {
    cluster.archive();
    cluster.put("g1", "lost 1");
    BackupInfo ofLostHistory = cluster.backup();
    cluster.put("g1", "lost 2");
    cluster.archive();
    ArchivedCluster rolledBack = image();
    rolledBack.nowMs = START + 60_000;
    rolledBack.elect();
    rolledBack.put("g1", "new 1");
    rolledBack.put("g1", "new 2");
    rolledBack.put("g1", "new 3");
    rolledBack.archive();

    assertThat(restored(START + 2_000)).isEqualTo("[lost 1, lost 2] at 2000");
    assertThat(restored(START + 61_000)).isEqualTo("[new 1, new 2] at 61000");
    assertThat(restored(LATEST)).isEqualTo("[new 1, new 2, new 3] at 61500");
    assertRefused(START + 30_000, "no state between");
    assertThat(rolledBack.writer("meta").gapAtMs()).isPositive();
    backup = ofLostHistory;
    assertRefused(START + 61_500, "another history");
    assertRefused(LATEST, "another history");
  }

  @Test
  void aCloneThatSharesTheStoreIsNeverMixedWithTheOriginal() {
    cluster.archive();
    ArchivedCluster clone = image();
    clone.nowMs += 100;
    clone.elect();
    BackupInfo later = backup;
    for (int round = 0; round < 3; round++) {
      for (ArchivedCluster copy : List.of(cluster, clone)) {
        copy.put("g1", (copy == clone ? "clone " : "original ") + round);
        later = copy == cluster && round == 0 ? copy.backup() : later;
        copy.idle(40_000);
        copy.archive();
      }
    }
    assertThat(cluster.writer("meta").rivalAtMs()).isPositive();
    assertRefused(START + 50_000, "two copies of the cluster");
    assertRefused(LATEST, "two copies of the cluster");

    ownHistory = cluster.writer("meta").archived();
    assertThat(restored(START + 50_000)).isEqualTo("[original 0, original 1] at 50000");
    assertThat(restored(LATEST)).isEqualTo("[original 0, original 1, original 2] at 122500");
    ownHistory = Optional.empty();
    backup = later;
    assertThat(restored(START + 50_000)).isEqualTo("[original 1] at 50000");
    assertThat(restored(LATEST)).isEqualTo("[original 1, original 2] at 122500");
  }

  @Test
  void aCloneThatArchivedLastDoesNotHideTheOriginalsChanges() {
    cluster.archive();
    ArchivedCluster clone = image();
    List.of("a", "b", "c").forEach(value -> cluster.put("g1", value));
    cluster.archive();
    clone.nowMs += 10_000;
    clone.put("g1", "clone");
    clone.archive();
    ownHistory = cluster.writer("meta").archived();
    assertThat(restored(LATEST)).isEqualTo("[a, b, c] at 2500");
  }

  @Test
  void theLatestStateIsTheLastOneAlsoIfAClockWasAhead() {
    cluster.nowMs += 3_600_000;
    cluster.put("g1", "a");
    cluster.archive();
    cluster.nowMs -= 3_500_000;
    cluster.put("g1", "b");
    cluster.archive();
    assertThat(restored(LATEST)).isEqualTo("[a, b] at 102000");
  }

  @Test
  void aTenantDoesNotDependOnTheArchivesOfOtherGroups() {
    cluster.archive();
    cluster.propose("g2", new Command.RaiseRevision(1L << 32, 0));
    cluster.put("g1", "a");
    cluster.archive();
    assertRefused(LATEST, "group g2 has a gap");
    backup = BackupCuts.narrowed(backup, 7);
    assertThat(restored(LATEST)).isEqualTo("[a] at 1500");
  }

  @Test
  void changesThatTwoLeadersArchivedAreAppliedOnce() {
    cluster.archive();
    ArchivedCluster same = image();
    same.archive();
    for (ArchivedCluster leader : List.of(cluster, same)) {
      leader.put("g1", "a");
      leader.idle(5_000);
    }
    cluster.archive();
    same.put("g1", "b");
    same.archive();
    assertThat(restored(LATEST)).isEqualTo("[a, b] at 7000");
    assertThat(restored(START + 3_000)).isEqualTo("[a] at 3000");
  }

  @Test
  void aDeletedTenantEndsWithItsLastState() {
    cluster.put("g1", "last");
    cluster.nowMs += 500;
    for (String groupId : List.of("g1", "g2")) {
      cluster.propose(groupId, new Command.RemoveTenant(GroupHarness.TENANT, 100));
    }
    cluster.idle(500);
    cluster.idle(5_000);
    cluster.archive();
    assertThat(restored(LATEST)).isEqualTo("[last] at 2000");
    assertRefused(START + 7_000, "the tenant was deleted at 2026-12-31T12:00:02Z");
  }

  @Test
  void anIdleGroupWritesAndDeletesNoFiles() throws IOException {
    cluster.archive();
    List<Segment> before = segments("g1");
    for (int i = 0; i < 3; i++) {
      cluster.idle(60_000);
      cluster.archive();
      cluster.elect();
    }
    assertThat(segments("g1")).isEqualTo(before).hasSize(1);
  }

  @Test
  void pruningKeepsWhatTheOldestBackupAndTheNextSegmentNeed() throws IOException {
    for (int day = 0; day < 4; day++) {
      cluster.put("g1", "day " + day);
      if (day == 2) {
        backup = cluster.backup();
        Files.createDirectory(
            home.resolve(
                BackupId.of("a", cluster.nowMs, ArchivedCluster.CLUSTER, 1, Optional.empty())));
      }
      cluster.archive();
      cluster.nowMs += TimeUnit.DAYS.toMillis(1);
    }
    assertThat(segments("g1")).hasSize(3);
    assertThat(segments("g2")).hasSize(1);
    assertThat(restored(LATEST)).startsWith("[day 3]");
  }

  @Test
  void aChangedOrTruncatedSegmentIsFound() throws IOException {
    cluster.put("g1", "a");
    cluster.archive();
    String whole = restored(LATEST);
    Path file = home.resolve("archive.v2.c1c2c3.g1").resolve(segments("g1").get(0).name());
    byte[] bytes = Files.readAllBytes(file);
    for (int i = 0; i < bytes.length; i += 5) {
      byte[] changed = bytes.clone();
      changed[i] ^= 1;
      Files.write(file, changed);
      assertThat(BackupStoreTest.failure(() -> restored(LATEST)))
          .as("byte " + i)
          // These bytes are the id of the key.
          .isEqualTo(i >= 9 && i < 17 ? ErrorCode.BACKUP_KEY_UNKNOWN : ErrorCode.BACKUP_DAMAGED);
      Files.write(file, Arrays.copyOf(bytes, i));
      assertThat(BackupStoreTest.failure(() -> restored(LATEST)))
          .as("cut at " + i)
          .isEqualTo(ErrorCode.BACKUP_DAMAGED);
    }
    Files.write(file, bytes);
    assertThat(restored(LATEST)).isEqualTo(whole);
  }

  @Test
  void aNewLeaderAndARestoreDoNotListAMonthOfEarlierFiles() {
    cluster.archive();
    cluster.propose("g1", new Command.Compact(cluster.point("g1").getRevision()));
    files.crowd("archive.v2.c1c2c3.g1", START - TimeUnit.DAYS.toMillis(31), START);
    cluster.elect();
    cluster.put("g1", "a");
    cluster.archive();
    assertThat(restored(LATEST)).isEqualTo("[a] at 1500");
    assertThat(files.listedNames).isLessThan(5_000);
  }

  /** The files were written by this test's cluster, and define the format. */
  @Test
  void aKeptArchiveIsRead() throws Exception {
    Path kept = Path.of(PointInTimeTest.class.getResource("archive-format-2").toURI());
    store = new BackupStore(new DirectoryFiles(kept), MasterKeySource.NONE);
    backup = ApiJson.MAPPER.readValue(kept.resolve("manifest.json").toFile(), BackupInfo.class);
    assertThat(restored(START + 3_000)).isEqualTo("[a] at 3000");
    assertThat(restored(LATEST)).isEqualTo("[a, b] at 5000");
  }

  @Test
  void aSegmentsNameHasItsTimesAndPoints() {
    String name = "1798718460000.1798718400000.7.00000000000000ff.4294967296.8000000000000000.qseg";
    Segment segment =
        new Segment(
            START,
            START + 60_000,
            MoveCodec.point(7, 255),
            MoveCodec.point(1L << 32, Long.MIN_VALUE));
    assertThat(segment.name()).isEqualTo(name);
    assertThat(Segment.parse(name)).contains(segment);
    assertThat(Segment.parse(name + ".tmp")).isEmpty();
  }

  @Test
  void aBackupThatIsDatedInTheFutureReachesTheLatestState() {
    cluster.nowMs += 7_200_000;
    backup = cluster.backup();
    cluster.put("g1", "a");
    cluster.archive();
    cluster.nowMs -= 7_100_000;
    cluster.put("g1", "b");
    cluster.archive();
    assertThat(restored(LATEST)).isEqualTo("[a, b] at 102000");
  }

  @Test
  void changesThatAreDatedAYearEarlierAreKeptAndRestored() {
    long yearMs = 365 * 86_400_000L;
    cluster.archive();
    cluster.nowMs -= yearMs;
    for (String value : List.of("a", "b")) {
      cluster.put("g1", value);
      cluster.archive();
    }
    cluster.nowMs += yearMs;
    cluster.put("g1", "c");
    cluster.archive();
    assertThat(restored(LATEST)).isEqualTo("[a, b, c] at 2500");
  }
}
