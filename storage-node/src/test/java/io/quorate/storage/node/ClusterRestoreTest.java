package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.AdoptBackupStoreRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.CutRecord;
import io.quorate.internal.v1.DeleteTenantRequest;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreInPlaceRequest;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What backups and restores report is true after restarts, rollbacks and lost mounts. */
@SlowTest
@Tag(Suite.BACKUP)
class ClusterRestoreTest extends BackupCalls {
  @TempDir static Path directory;

  @BeforeAll
  static void start() {
    cluster = new TestCluster(directory, "dev", 2, 2).patient().archiving(600_000);
    cluster.startAll();
    awaitStore();
  }

  @AfterAll
  static void close() {
    cluster.close();
  }

  private static void awaitStore() {
    cluster.awaitReady();
    for (String nodeId : cluster.runningNodes()) {
      TestCluster.eventually(
          30_000,
          "store",
          () ->
              assertThat(cluster.catalog(nodeId).getCluster().getBackupStore().getStoreId())
                  .isNotEmpty());
    }
  }

  private static void newTenant(String name) {
    var _ = createTenant(name, 4);
    TestCluster.eventually(20_000, "routes", () -> routes(tenant(name)).get(0));
  }

  private static BackupInfo backUp(String tenant) throws Exception {
    return list(succeeded(create(tenant)).getBackup().getBackupId()).get(0);
  }

  private static void put(String tenant, String key, String value) {
    put(tenant, Map.of(key, value), Lifetime.FOREVER);
  }

  private static SortedMap<String, String> restored(BackupInfo backup, long ms) {
    String into = "copy" + names.size();
    var _ = succeeded(restoreAt(backup, into, ms));
    return contents(into);
  }

  private static String keyIn(String tenant, String groupId) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "key" + i)
        .filter(key -> route(tenant, key).getGroupId().equals(groupId))
        .findFirst()
        .orElseThrow();
  }

  /** A counter is written in one group, and after the response in the other. */
  @Test
  void aRestoreHasNoWriteWithoutThoseBeforeIt() throws Exception {
    newTenant("ordered");
    String first = keyIn("ordered", "g1");
    String second = keyIn("ordered", "g2");
    put("ordered", Map.of(first, "0", second, "0"), Lifetime.FOREVER);
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> writer =
        CompletableFuture.runAsync(
            () -> {
              for (int i = 1; !isOver.get(); i++) {
                put("ordered", first, Integer.toString(i));
                put("ordered", second, Integer.toString(i));
              }
            },
            Thread.ofPlatform().daemon()::start);
    try {
      for (int i = 0; i < 3; i++) {
        BackupInfo backup = backUp("ordered");
        for (long ms : new long[] {0, PointInTime.LATEST}) {
          SortedMap<String, String> keys = restored(backup, ms);
          assertThat(Integer.parseInt(keys.get(first)) - Integer.parseInt(keys.get(second)))
              .isBetween(0, 1);
        }
      }
    } finally {
      isOver.set(true);
      writer.join();
    }
  }

  @Test
  void aWriteRightAfterAnInPlaceRestoreWasAcceptedStays() throws Exception {
    newTenant("raced");
    BackupInfo backup = backUp("raced");
    put("raced", "before", "x");
    ShardRangeRecord route = route("raced", "after");
    byte[] key = "after".getBytes(StandardCharsets.UTF_8);
    Operation put =
        new Operation.Put(
            route.getTenantId(),
            Shards.shardOf(key, 4),
            route.getEpoch(),
            Condition.ALWAYS,
            key,
            key);
    Group group = leader(route.getGroupId());
    JobRecord job =
        change(
            CatalogChange.newBuilder()
                .setRestoreInPlace(
                    RestoreInPlaceRequest.newBuilder()
                        .setBackupId(backup.backupId())
                        .setTenant("raced")));
    var _ = outcome(group.propose(new Command.Data(put)).toCompletableFuture().join());
    assertThat(succeeded(job).getOverwrite().getCut().getAtMs())
        .isEqualTo(Instant.parse(backup.stateAt()).toEpochMilli());
    assertThat(contents("raced")).containsOnlyKeys("after");
  }

  @Test
  void theLatestStateOfADeletedTenantIsItsLastOne() throws Exception {
    newTenant("deleted");
    BackupInfo backup = backUp("deleted");
    put("deleted", "key", "last");
    var _ =
        change(
            CatalogChange.newBuilder()
                .setDeleteTenant(DeleteTenantRequest.newBuilder().setName("deleted")));
    TestCluster.eventually(
        60_000,
        "purge",
        () -> {
          CatalogView view = cluster.catalog();
          assertThat(view.getTenantsList()).noneMatch(tenant -> tenant.getName().equals("deleted"));
          return assertThat(view.getRemovedTenantsCount()).isZero();
        });
    assertThat(restored(backup, PointInTime.LATEST)).isEqualTo(Map.of("key", "last"));
  }

  @Test
  void aTimeBeforeARestartIsRestoredAlthoughItWasNotArchivedYet() throws Exception {
    newTenant("restarted");
    BackupInfo backup = backUp("restarted");
    put("restarted", "key", "good");
    long writtenMs = System.currentTimeMillis();
    long goodMs = TestCluster.eventually(30_000, "a cut", () -> cutAfter(writtenMs));
    put("restarted", "key", "mistake");
    cluster.stopAll();
    cluster.startAll();
    awaitStore();
    assertThat(restored(backup, goodMs)).isEqualTo(Map.of("key", "good"));
    assertThat(restored(backup, PointInTime.LATEST)).isEqualTo(Map.of("key", "mistake"));
  }

  private static long cutAfter(long ms) throws IOException {
    byte[] record =
        leader("meta")
            .readOwnLocally(
                keys -> keys.get(CatalogKeys.bytes(CatalogKeys.CUT)).orElseThrow().value());
    Cut cut = CutRecord.parseFrom(record).getCut();
    assertThat(cut.getAtMs()).isGreaterThan(ms);
    assertThat(cut.getGroupsCount()).isEqualTo(2);
    return cut.getAtMs();
  }

  @Test
  void anEmptyDirectoryIsNotTakenForTheStoreUntilItIsAdopted() throws Exception {
    newTenant("unmounted");
    BackupInfo backup = backUp("unmounted");
    Path real = Files.move(cluster.backups(), directory.resolve("elsewhere"));
    Files.createDirectory(cluster.backups());
    try {
      put("unmounted", "key", "meanwhile");
      assertThat(catchThrowableOfType(Refused.class, () -> list("")).code())
          .isEqualTo("backup_store_mismatch");
      JobRecord failed = ended(create("unmounted"));
      assertThat(failed.getResult()).isEqualTo("backup_store_mismatch");
      assertThat(failed.getError()).containsPattern("on node n[12]");
      TestCluster.eventually(
          30_000,
          "finding",
          () ->
              assertThat(cluster.status("n2").getFindingsList())
                  .extracting(Finding::getCode)
                  .contains("backup_store_mismatch"));
      assertThat(cluster.backups()).isEmptyDirectory();
    } finally {
      DurableFiles.deleteTree(cluster.backups());
      Files.move(real, cluster.backups());
    }
    assertThat(restored(backup, PointInTime.LATEST)).isEqualTo(Map.of("key", "meanwhile"));

    Files.move(cluster.backups(), directory.resolve("lost"));
    Files.createDirectory(cluster.backups());
    var _ =
        change(
            CatalogChange.newBuilder()
                .setAdoptBackupStore(AdoptBackupStoreRequest.getDefaultInstance()));
    BackupInfo next = backUp("unmounted");
    put("unmounted", "key", "later");
    assertThat(list("")).containsExactly(next);
    assertThat(restored(next, PointInTime.LATEST)).isEqualTo(Map.of("key", "later"));
  }

  @Test
  void aBackupAfterARollbackOfTheDisksIsANewOne(@TempDir Path elsewhere) throws Exception {
    TestCluster shared = cluster;
    // One JVM can have only one node of each name.
    shared.stopAll();
    try (TestCluster single = new TestCluster(elsewhere, "dev", 1, 1).archiving(600_000)) {
      cluster = single;
      single.startAll();
      awaitStore();
      single.stopAll();
      Path image = elsewhere.resolve("image");
      assertThat(
              new ProcessBuilder("cp", "-a", single.directoryOf("n1").toString(), image.toString())
                  .start()
                  .waitFor())
          .isZero();
      single.startAll();
      awaitStore();
      put("default", "key", "before the rollback");
      BackupInfo before = backUp("default");
      single.stopAll();
      DurableFiles.deleteTree(single.directoryOf("n1"));
      Files.move(image, single.directoryOf("n1"));
      single.startAll();
      awaitStore();
      put("default", "key", "after the rollback");
      BackupInfo after = backUp("default");

      assertThat(after.backupId()).isNotEqualTo(before.backupId());
      assertThat(after.history().get(0).groupId()).isEqualTo("g1");
      assertThat(after.history().get(0)).isNotEqualTo(before.history().get(0));
      assertThat(restored(after, 0)).isEqualTo(Map.of("key", "after the rollback"));
      assertThat(restored(before, 0)).isEqualTo(Map.of("key", "before the rollback"));
    } finally {
      cluster = shared;
      shared.startAll();
      awaitStore();
    }
  }
}
