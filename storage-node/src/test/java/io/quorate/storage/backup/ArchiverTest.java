package io.quorate.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.BackupPart;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.secret.MasterKeySource;
import io.quorate.storage.command.Command;
import io.quorate.storage.config.BackupConfig;
import io.quorate.storage.group.Group;
import io.quorate.storage.mvcc.MvccStores.Row;
import io.quorate.storage.node.TestCluster;
import io.quorate.storage.snapshot.BackgroundThrottle;
import io.quorate.storage.snapshot.SnapshotReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiverTest {
  @TempDir Path directory;

  private static void write(Group group) {
    byte[] key = "key".getBytes(StandardCharsets.UTF_8);
    Operation put =
        new Operation.Put(
            GroupHarness.TENANT, 0, GroupHarness.EPOCH, Condition.ALWAYS, key, new byte[0]);
    var unused = group.propose(new Command.Data(put)).toCompletableFuture().join();
  }

  /** The archive has changes up to 1,000, and the replica that the group goes on with is at 4. */
  @Test
  void aRecoveredGroupBeginsATimeline() throws Exception {
    BackupStore store =
        new BackupStore(
            new BackupConfig(Optional.of(directory), Optional.empty(), MasterKeySource.NONE));
    Archive archive = new Archive(store, "c1c2c3c4", "g1");
    long lostMs = System.currentTimeMillis() - 60_000;
    Path home = Files.createDirectories(directory.resolve(archive.directory()));
    Files.createFile(home.resolve(Archive.Segment.of(0, 1_000, lostMs, "n2").name()));
    Group group = GroupHarness.group(directory.resolve("group"), () -> false);
    for (int i = 0; i < 3; i++) {
      write(group);
    }
    long revision = group.machine().position().revision();
    // Each is a node that leads the group for a while.
    for (int leader = 0; leader < 2; leader++) {
      Archiver archiver = new Archiver(store, "n1", 1, BackgroundThrottle.unlimited(), () -> false);
      write(group);
      long last = group.machine().position().revision();
      var unused =
          TestCluster.eventually(
              20_000,
              "segment",
              () -> {
                archiver.tick(group, "c1c2c3c4");
                return assertThat(archive.timeline(Archive.LATEST).segments())
                    .extracting(Archive.Segment::to)
                    .contains(last);
              });
      archiver.stop();
      archiver.remove("g1");
      assertThat(archiver.gapAtMs("g1")).isZero();
      assertThat(archiver.lagSeconds()).isZero();
    }
    assertThat(archive.timeline(lostMs).segments()).hasSize(1);
    assertThat(archive.timeline(lostMs).endMs()).isLessThan(Archive.LATEST);
    assertThat(store.files().list(archive.directory()))
        .filteredOn(name -> name.endsWith(".timeline"))
        .hasSize(1);
    assertThat(archive.timeline(Archive.LATEST).segments().get(0).from()).isEqualTo(revision + 1);
    group.close();
  }

  /** The group time is a day behind, and the key has an hour left. */
  @Test
  void aLiveKeyOfAGroupThatHadAnOutageIsNotStoredAsExpired() throws Exception {
    BackupStore store =
        new BackupStore(
            new BackupConfig(Optional.of(directory), Optional.empty(), MasterKeySource.NONE));
    Archive archive = new Archive(store, "c1c2c3c4", "g1");
    List<Row> stored = new ArrayList<>();
    long startMs = System.currentTimeMillis();
    try (Group group = GroupHarness.group(directory.resolve("group"), () -> false, 86_400_000)) {
      long before = group.machine().position().revision();
      Path home = Files.createDirectories(directory.resolve(archive.directory()));
      Files.createFile(home.resolve(Archive.Segment.of(before, before, startMs, "n2").name()));
      byte[] key = "key".getBytes(StandardCharsets.UTF_8);
      Lifetime hour = Lifetime.ofTtl(3_600_000);
      Operation put =
          new Operation.Put(
              GroupHarness.TENANT, 0, GroupHarness.EPOCH, Condition.ALWAYS, key, key, hour);
      var unused = group.propose(new Command.Data(put)).toCompletableFuture().join();

      BackupWork work = BackupWork.newBuilder().setBackupId("b").build();
      BackupPart part =
          new BackupWriter(
                  store, "n1", BackgroundThrottle.unlimited(), () -> false, new LongAdder())
              .write(work, group, CatalogView.getDefaultInstance());
      try (SnapshotReader reader = store.open("b", part.getFile())) {
        reader.rows().forEachRemaining(stored::add);
      }

      Archiver archiver =
          new Archiver(store, "n1", 600_000, BackgroundThrottle.unlimited(), () -> false);
      archiver.tick(group, "c1c2c3c4");
      var unusedSegments =
          TestCluster.eventually(
              20_000, "segment", () -> assertThat(archive.segments()).hasSize(2));
      archiver.stop();
      archive.forEachChange(before, startMs, part.getRevision(), Archive.LATEST, stored::add);
    }
    assertThat(stored).hasSize(2);
    for (Row row : stored) {
      assertThat(row.versions().get(0).expiresAtMs() - startMs).isBetween(3_500_000L, 3_700_000L);
    }
  }
}
