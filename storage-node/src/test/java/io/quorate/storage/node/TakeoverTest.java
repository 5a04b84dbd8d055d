package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.BackupRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.CreateJoinTokenRequest;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.Takeover;
import io.quorate.internal.v1.TakeoverChange;
import io.quorate.internal.v1.TakeoverOrder;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.background.backup.files.DirectoryFiles;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.takeover.ClusterFiles;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.GetRequest;
import io.quorate.v1.PutRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster stops when a rebuild has recorded its takeover in the store, and only then. */
@SlowTest
@Tag(Suite.BACKUP)
final class TakeoverTest {
  private final String key = MasterKeys.newKey();
  private final String retiredKey = MasterKeys.newKey();

  @TempDir Path home;
  private TestCluster old;
  private ClusterOperator operator;
  private String oldId;

  private TestCluster cluster(String name, int nodes) {
    return new TestCluster(home.resolve(name), "dev", nodes, 1)
        .patient()
        .archiving(600_000)
        .with("QUORATE_BACKUP_KEY_FILE", home.resolve("backup.key").toString());
  }

  @BeforeEach
  void start() throws IOException {
    Files.writeString(home.resolve("backup.key"), key + "\n" + retiredKey + "\n");
    old = cluster("old", 3);
    operator = new ClusterOperator(old);
    old.startAndAwaitReady();
    operator.put("before");
    oldId = operator.catalog().getCluster().getClusterId();
    TestCluster.eventually(
        30_000,
        "list of servers",
        () ->
            assertThat(files(key).servers().get(oldId).addresses())
                .contains(old.addressOf("n1"), old.addressOf("n2"), old.addressOf("n3")));
  }

  @AfterEach
  void stop() {
    old.close();
  }

  @Test
  void aRunningClusterStopsWithinTheWindowAndItsSuccessorHasItsLastWrite() throws Exception {
    String backupId = operator.run(backUp()).getBackup().getBackupId();
    // New leaders archive at once, and then not for ten minutes. This process can run only one n1.
    operator.put("archived");
    old.stopAll();
    old.start("n2");
    old.start("n3");
    old.awaitReady();
    try (TestCluster next = cluster("new", 1).sharing(old)) {
      next.startAndAwaitReady();
      ClusterOperator rebuilt = new ClusterOperator(next);
      CompletableFuture<LastWrite> writer =
          CompletableFuture.supplyAsync(
              this::writeUntilStopped, Thread.ofPlatform().daemon()::start);

      JobRecord restore =
          rebuilt.run(
              CatalogChange.newBuilder()
                  .setRestoreBackup(
                      RestoreBackupRequest.newBuilder()
                          .setBackupId(backupId)
                          .setUntilMs(PointInTime.LATEST)
                          .setTakeover(TakeoverOrder.getDefaultInstance())));

      LastWrite last = writer.get(1, TimeUnit.SECONDS);
      Path record = old.backups().resolve(Takeovers.DIRECTORY).resolve(nameOfRecord());
      Duration window = Duration.between(Files.getLastModifiedTime(record).toInstant(), last.at());
      System.out.println("last write after the takeover: " + window.toMillis() + " ms");
      assertThat(window).isLessThan(Takeovers.WINDOW);
      assertThat(rebuilt.value()).as(restore.toString()).isEqualTo(last.value());
    }
    assertThatThrownBy(() -> old.callMeta(Methods.CATALOG_CHANGE, joinToken().build()))
        .hasMessageContaining("cluster_replaced");
    assertThatThrownBy(() -> operator.changeOnce(backUp()))
        .hasMessageContaining("cluster_replaced");
    BackupRequest delete = BackupRequest.newBuilder().setBackupId(backupId).build();
    assertThatThrownBy(() -> old.call("n2", Methods.NODE_DELETE_BACKUP, delete))
        .hasMessageContaining("cluster_replaced");
  }

  @Test
  void twoNodesThatReturnAcceptNoWriteUntilTheTakeoverIsUndone() throws IOException {
    old.stopAll();
    files(key).write(takeover());

    old.start("n1");
    old.start("n2");

    assertThat(firstAnswerToAWrite()).isEqualTo("cluster_replaced");
    assertThat(old.whyNotReady("n1")).contains("rebuilt cluster new");
    assertThat(findings("n2")).contains("cluster_replaced");
    GetRequest.Builder get = GetRequest.newBuilder().setKey(ClusterOperator.KEY);
    assertThatThrownBy(() -> operator.callAsWriter(PublicMethods.KV_GET, get.build()))
        .hasMessageContaining("cluster_replaced");
    GetRequest stale = get.setStale(true).build();
    TestCluster.eventually(
        20_000,
        "stale read",
        () ->
            assertThat(operator.callAsWriter(PublicMethods.KV_GET, stale).getKv().getValue())
                .isEqualTo(ByteString.copyFromUtf8("before")));

    TestCluster.eventually(20_000, "record", () -> Takeovers.active(old.catalog()).orElseThrow());
    files(key).delete(takeover());
    old.stopAll();
    old.start("n2");
    assertThat(old.whyNotReady("n2"))
        .as("without store and quorum")
        .contains("rebuilt cluster new");
    old.start("n3");
    TestCluster.eventually(
        20_000,
        "news by the catalog",
        () -> assertThat(findings("n3")).contains("cluster_replaced"));

    files(key).write(takeover());
    var _ =
        TestCluster.eventually(
            90_000,
            "undo",
            () ->
                operator.change(
                    CatalogChange.newBuilder()
                        .setTakeover(TakeoverChange.newBuilder().setUndo("new"))));
    old.start("n1");
    old.awaitReady();
    operator.put("after");
    TestCluster.eventually(
        20_000,
        "reversal",
        () -> assertThat(files(key).successors()).isEqualTo(Map.of("new", List.of(oldId))));
  }

  @Test
  void forgedRetiredAndForeignRecordsAndAnOutageOfTheStoreStopNobody() throws IOException {
    files(key).write(takeover().toBuilder().setClusterId("neighbour").build());
    files(MasterKeys.newKey()).write(takeover());
    files(retiredKey).write(takeover().toBuilder().setSuccessorId("expelled").build());

    for (String nodeId : old.runningNodes()) {
      TestCluster.eventually(
          20_000, "finding", () -> assertThat(findings(nodeId)).contains("takeover_ignored"));
    }
    old.stopAll();
    old.startAndAwaitReady();
    assertThat(firstAnswerToAWrite()).isEqualTo("ok");
    Takeover stale =
        takeover().toBuilder().setKeyId(MasterKeySource.text(retiredKey).keyIds().get(0)).build();
    assertThatThrownBy(() ->
            operator.changeOnce(
                CatalogChange.newBuilder()
                    .setTakeover(TakeoverChange.newBuilder().setReport(stale))))
        .as("the report of a node that has missed the new key")
        .hasMessageContaining("retired");

    old.stopAll();
    Files.move(old.backups(), home.resolve("unmounted"));
    old.startAndAwaitReady();
    assertThat(firstAnswerToAWrite()).isEqualTo("ok");
  }

  private record LastWrite(String value, Instant at) {}

  private LastWrite writeUntilStopped() {
    LastWrite last = new LastWrite("before", Instant.EPOCH);
    for (int i = 0; firstAnswerToAWrite("v" + i).equals("ok"); i++) {
      last = new LastWrite("v" + i, Instant.now());
    }
    return last;
  }

  private String firstAnswerToAWrite() {
    return firstAnswerToAWrite("again");
  }

  /** Retries until a leader accepts the write, or rejects it permanently. */
  private String firstAnswerToAWrite(String value) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ClusterOperator.KEY)
            .setValue(ByteString.copyFromUtf8(value))
            .build();
    return TestCluster.eventually(
        30_000,
        "answer",
        () -> {
          try {
            var _ = operator.callAsWriter(PublicMethods.KV_PUT, put);
            return "ok";
          } catch (NodeCalls.Refused e) {
            assertThat(e.code()).isEqualTo("cluster_replaced");
            return e.code();
          }
        });
  }

  private String nameOfRecord() {
    return files(key).inboxOf(oldId).takeovers().get(0).name();
  }

  private List<String> findings(String nodeId) {
    return old.status(nodeId).getFindingsList().stream().map(Finding::getCode).toList();
  }

  private Takeover takeover() {
    return Takeover.newBuilder().setClusterId(oldId).setSuccessorId("new").setAtMs(1).build();
  }

  private ClusterFiles files(String keys) {
    return new ClusterFiles(
        new BackupStore(new DirectoryFiles(old.backups()), MasterKeySource.text(keys)));
  }

  private static CatalogChange.Builder backUp() {
    return CatalogChange.newBuilder()
        .setCreateBackup(CreateBackupRequest.newBuilder().setTenant("system"));
  }

  private static CatalogChange.Builder joinToken() {
    return CatalogChange.newBuilder().setCreateJoinToken(CreateJoinTokenRequest.newBuilder());
  }
}
