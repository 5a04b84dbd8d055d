package io.quorate.storage.background.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupPart;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.background.backup.create.BackupWriter;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.BackupStoreTest;
import io.quorate.storage.background.backup.store.TestKeys;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.snapshot.SnapshotReader;
import io.quorate.storage.node.TestCluster;
import io.quorate.storage.platform.config.BackupConfig;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiverTest {
  private static final long DAY_MS = 86_400_000;

  @TempDir Path directory;

  /** The group's leader was upgraded after the backup, and the other nodes were not. */
  @Test
  void changesThatWereArchivedDuringAnUpgradeAreNotLeftOut() throws Exception {
    BackupStore store = new BackupStore(new DirectoryFiles(directory), TestKeys.KEY);
    try (Group group = GroupHarness.group(directory.resolve("group"), () -> false)) {
      BackupPart part =
          new BackupWriter(
                  store, "n1", BackgroundThrottle.unlimited(), () -> false, new LongAdder())
              .write(
                  BackupWork.newBuilder().setBackupId("b").build(),
                  group,
                  CatalogView.getDefaultInstance());
      BackupInfo backup =
          new BackupInfo(
              2,
              "b",
              "c1c2c3c4",
              "a",
              1,
              Instant.now().toString(),
              0,
              0,
              false,
              List.of(new BackupInfo.Part(part.getFile(), "g1", 0, 0, part.getRevision(), 0, 0)),
              List.of());
      byte[] key = {'k'};
      var _ =
          group
              .propose(
                  new Command.Data(
                      new Operation.Put(
                          GroupHarness.TENANT, 0, GroupHarness.EPOCH, Condition.ALWAYS, key, key)))
              .toCompletableFuture()
              .join();
      new ArchiveWriter(
              new ChangeArchive(store, "c1c2c3c4", "g1"),
              group,
              BackgroundThrottle.unlimited(),
              () -> false,
              0)
          .archive(System.currentTimeMillis());

      PointInTime search = new PointInTime(store, backup, Optional.empty(), () -> false);
      assertThat(
              search.find(PointInTime.LATEST, 0, true).cut().getGroupsOrThrow("g1").getRevision())
          .isEqualTo(part.getRevision() + 1);
      assertThat(BackupStoreTest.failure(() -> search.find(PointInTime.LATEST, 0, false)))
          .isEqualTo(ErrorCode.ARCHIVE_INCOMPLETE);
    }
  }

  /** A lag of half an hour would release the history, and leave a gap in the archive. */
  @Test
  void aClockThatJumpsAheadIsNoLag() throws Exception {
    BackupStore store = new BackupStore(new DirectoryFiles(directory), TestKeys.KEY);
    AtomicLong wallMs = new AtomicLong(System.currentTimeMillis());
    try (Group group = GroupHarness.group(directory.resolve("group"), () -> false)) {
      Archiver archiver =
          new Archiver(
              store, () -> 600_000, BackgroundThrottle.unlimited(), () -> false, wallMs::get);
      CatalogView.Builder catalog = CatalogView.newBuilder();
      catalog.getClusterBuilder().setClusterId("c1c2c3c4");
      put(group);
      archiver.tick(group, catalog.build());
      ChangeArchive archive = new ChangeArchive(store, "c1c2c3c4", "g1");
      var _ = TestCluster.eventually(20_000, "segment", () -> archive.list(0).segments().get(0));
      archiver.stop();

      wallMs.addAndGet(DAY_MS);
      assertThat(archiver.lagSeconds()).isLessThan(1_800);
    }
  }

  @Test
  void oldChangesAreDeletedAfterTheClockHasGoneBack() throws Exception {
    BackupStore store = new BackupStore(new DirectoryFiles(directory), TestKeys.KEY);
    ChangeArchive archive = new ChangeArchive(store, "c1c2c3c4", "g1");
    long nowMs = System.currentTimeMillis();
    try (Group group = GroupHarness.group(directory.resolve("group"), () -> false)) {
      ArchiveWriter writer =
          new ArchiveWriter(archive, group, BackgroundThrottle.unlimited(), () -> false, 0);
      for (int days : new int[] {100, 0, 1, 40}) {
        put(group);
        writer.archive(nowMs + days * DAY_MS);
      }
    }
    // The newest of the old segments is kept.
    assertThat(archive.list(0).segments())
        .extracting(Segment::endMs)
        .doesNotContain(nowMs)
        .contains(nowMs + DAY_MS);
  }

  /** A large backlog would release the history of all tenants in the group. */
  @Test
  void aTenantsRaiseIsNoBacklog() {
    try (Group group = GroupHarness.group(directory.resolve("group"), () -> false)) {
      Operation raise =
          new Operation.Revise(
              GroupHarness.TENANT, 0, GroupHarness.EPOCH, Operation.Revise.Action.RAISE, 1L << 50);
      var _ = group.propose(new Command.Data(raise)).toCompletableFuture().join();
      put(group);

      assertThat(Archiver.backlog(group, 0)).isOne();
    }
  }

  private static void put(Group group) {
    byte[] key = {'k'};
    Operation put =
        new Operation.Put(GroupHarness.TENANT, 0, GroupHarness.EPOCH, Condition.ALWAYS, key, key);
    var _ = group.propose(new Command.Data(put)).toCompletableFuture().join();
  }

  /** The group time is a day behind, and the key has an hour left. */
  @Test
  void aLiveKeyOfAGroupThatHadAnOutageIsNotStoredAsExpired() throws Exception {
    BackupStore store =
        new BackupStore(new BackupConfig(Optional.of(directory), Optional.empty(), TestKeys.KEY));
    ChangeArchive archive = new ChangeArchive(store, "c1c2c3c4", "g1");
    List<Row> stored = new ArrayList<>();
    long startMs = System.currentTimeMillis();
    try (Group group = GroupHarness.group(directory.resolve("group"), () -> false, 86_400_000)) {
      byte[] key = "key".getBytes(StandardCharsets.UTF_8);
      Lifetime hour = Lifetime.ofTtl(3_600_000);
      Operation put =
          new Operation.Put(
              GroupHarness.TENANT, 0, GroupHarness.EPOCH, Condition.ALWAYS, key, key, hour);
      var _ = group.propose(new Command.Data(put)).toCompletableFuture().join();

      BackupWork work = BackupWork.newBuilder().setBackupId("b").build();
      BackupPart part =
          new BackupWriter(
                  store, "n1", BackgroundThrottle.unlimited(), () -> false, new LongAdder())
              .write(work, group, CatalogView.getDefaultInstance());
      try (SnapshotReader reader = store.open("b", part.getFile())) {
        reader.rows().forEachRemaining(stored::add);
      }

      Archiver archiver =
          new Archiver(
              store,
              () -> 600_000,
              BackgroundThrottle.unlimited(),
              () -> false,
              System::currentTimeMillis);
      CatalogView.Builder catalog = CatalogView.newBuilder();
      catalog.getClusterBuilder().setClusterId("c1c2c3c4");
      archiver.tick(group, catalog.build());
      Segment segment =
          TestCluster.eventually(20_000, "segment", () -> archive.list(0).segments().get(0));
      archiver.stop();
      archive.read(
          segment,
          (revision, row) -> {
            if (StoreKeys.tenantOf(row.key()) == GroupHarness.TENANT) {
              stored.add(row);
            }
          });
    }
    assertThat(stored).hasSize(2);
    for (Row row : stored) {
      assertThat(row.versions().get(0).expiresAtMs() - startMs).isBetween(3_500_000L, 3_700_000L);
    }
  }
}
