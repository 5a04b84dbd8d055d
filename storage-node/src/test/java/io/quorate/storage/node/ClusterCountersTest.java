package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RaiseRevisionsRequest;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.RevisionLimits;
import io.quorate.storage.control.controller.RecoveryMarker;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.GetRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No counter goes back when a cluster loses the end of its history. */
@SlowTest
@Tag(Suite.BACKUP)
class ClusterCountersTest {

  @TempDir Path directory;

  private final List<TestCluster> clusters = new ArrayList<>();
  private TestCluster cluster;
  private ClusterOperator operator;
  private int tenants;

  private record Counters(
      long revision, long jobId, long tenantId, long epoch, long catalogRevision) {
    void assertAbove(Counters lost) {
      assertThat(revision)
          .as("revision")
          .isGreaterThan(lost.revision)
          .isLessThan(RevisionLimits.SHORT);
      assertThat(jobId).as("job id").isGreaterThan(lost.jobId);
      assertThat(tenantId).as("tenant id").isGreaterThan(lost.tenantId);
      assertThat(epoch).as("epoch").isGreaterThan(lost.epoch);
      assertThat(catalogRevision).as("catalog's revision").isGreaterThan(lost.catalogRevision);
    }
  }

  @AfterEach
  void close() {
    clusters.forEach(TestCluster::close);
  }

  @Test
  void twoRecoveriesFromStaleSurvivorsEachContinueAboveAllBefore() throws IOException {
    start(create("three", 3).patient());
    long kept = operator.put("kept");
    operator.awaitCaughtUp("g1", "n1");
    cluster.stop("n1");
    Counters lost = issue(5);
    cluster.stopAll();

    operator.recoverMeta("n1");
    assertThat(operator.recover("g1", "n1").getJobId()).isGreaterThan(lost.jobId());
    assertThat(operator.value()).isEqualTo("kept");
    assertCompacted(kept);
    assertCompacted(lost.revision());
    issue(1).assertAbove(lost);
    Counters lostAgain = issue(2);
    cluster.stopAll();

    // n2 knows nothing of the first recovery.
    operator.recoverMeta("n2");
    var _ = operator.recover("g1", "n2");
    issue(1).assertAbove(lostAgain);
  }

  @Test
  void aSurvivorThatStoppedBeforeItsRaiseServesOnlyAfterIt() {
    start(create("one", 1));
    long certain = operator.put("committed by the old quorum");
    long doubtful = operator.put("committed by the survivor alone");
    cluster.stopAll();
    RecoveryMarker marker = new RecoveryMarker(cluster.directoryOf("n1").resolve("groups/g1"));
    marker.write(certain);

    cluster.start("n1");
    assertThat(operator.get().getModRevision()).isGreaterThan(doubtful + (1L << 32));
    assertThat(marker.exists()).isFalse();
  }

  @Test
  void aCatalogThatMissedEpochsKeepsUnknownReplicasAndEndsItsJobs() throws IOException {
    start(create("four", 4).patient());
    var _ = operator.setVoters("g1", List.of("n2"));
    long written = operator.put("only on n4");
    operator.awaitCaughtUp("meta", "n1");
    cluster.stop("n1");
    // n4 deletes a replica and gets another, at epochs that n1 never sees.
    for (String nodeId : List.of("n4", "n2", "n4")) {
      var _ = operator.setVoters("g1", List.of(nodeId));
    }
    long lostEpoch = operator.catalog().getEpoch();
    List.of("n2", "n3").forEach(cluster::stop);

    operator.recoverMeta("n1");
    assertThat(operator.catalog().getEpoch()).isGreaterThan(lostEpoch);
    TestCluster.eventually(
        30_000,
        "real members of g1 in the catalog",
        () -> assertThat(operator.group("g1").getReplicasList()).containsExactly("n4"));
    var _ = operator.setVoters("meta", List.of("n1", "n4"));
    assertThat(cluster.replica("n4", "g1").getRevision()).isGreaterThanOrEqualTo(written);
  }

  @Test
  void aNodeThatTheRecoveredCatalogLacksJoinsAgainAndItsReplicaSurvives() throws IOException {
    start(create("three", 3).patient());
    cluster.stop("n3");
    cluster.join("n4", operator.joinToken());
    awaitListed("n4");
    var unusedJob = operator.setVoters("g1", List.of("n1", "n4"));
    var _ = operator.put("unknown to n3");
    cluster.stopAll();

    operator.recoverMeta("n3");
    cluster.join("n4", operator.joinToken());
    awaitListed("n4");
    unusedJob = operator.recover("g1", "n4");
    assertThat(operator.value()).isEqualTo("unknown to n3");
  }

  private void awaitListed(String nodeId) {
    TestCluster.eventually(
        30_000,
        "join of " + nodeId,
        () ->
            assertThat(operator.catalog().getNodesList())
                .anyMatch(node -> node.getNodeId().equals(nodeId)));
  }

  @Test
  void aRequestToRecoverMetaIsDroppedIfMetaHasAQuorum() throws IOException {
    start(create("three", 3).patient());
    long epoch = operator.catalog().getEpoch();
    cluster.stop("n1");
    operator.requestRecoveryOfMeta("n1");
    cluster.start("n1");

    Path request = cluster.directoryOf("n1").resolve("recover-meta");
    TestCluster.eventually(20_000, "end of the request", () -> assertThat(request).doesNotExist());
    assertThat(cluster.replica("n1", "meta").getMembersCount()).isEqualTo(3);
    assertThat(cluster.catalog("n1").getEpoch()).isEqualTo(epoch);
  }

  @Test
  void aRestoredClusterContinuesAboveTheLostOneAndItsRecoveries() throws IOException {
    TestCluster old = create("old", 3).patient();
    start(old);
    var _ = operator.put("backed up");
    JobRecord backup =
        operator.run(
            CatalogChange.newBuilder()
                .setCreateBackup(CreateBackupRequest.newBuilder().setTenant("system")));
    // Only a group without a quorum is recovered.
    var unusedJob = operator.setVoters("g1", List.of("n1", "n2"));
    cluster.stop("n2");
    unusedJob = operator.recover("g1", "n1");
    TestCluster.eventually(
        20_000, "raise", () -> assertThat(operator.put("lost")).isGreaterThan(1L << 32));
    Counters lost = issue(3);
    old.stopAll();

    start(create("new", 1).sharing(old));
    RestoreBackupRequest.Builder restore =
        RestoreBackupRequest.newBuilder().setBackupId(backup.getBackup().getBackupId());
    JobRecord job = operator.run(CatalogChange.newBuilder().setRestoreBackup(restore));
    assertThat(job.getJobId()).isGreaterThan(lost.jobId());
    assertThat(operator.value()).isEqualTo("backed up");
    assertThat(operator.get().getCreateRevision()).isGreaterThan(lost.revision());
    assertCompacted(lost.revision());
    issue(1).assertAbove(lost);
  }

  @Test
  void countersAreRaisedByCommandAfterADiskWasRolledBack() throws IOException {
    start(create("one", 1));
    cluster.stopAll();
    copy(cluster.directoryOf("n1"), directory.resolve("image"));
    start(cluster);
    Counters lost = issue(5);
    cluster.stopAll();
    DurableFiles.deleteTree(cluster.directoryOf("n1"));
    copy(directory.resolve("image"), cluster.directoryOf("n1"));
    start(cluster);

    JobRecord job =
        operator.run(
            CatalogChange.newBuilder().setRaiseRevisions(RaiseRevisionsRequest.newBuilder()));
    assertThat(cluster.replica("n1", "g1").getRevision())
        .isGreaterThanOrEqualTo(job.getRevisionFloor());
    issue(1).assertAbove(lost);
  }

  private TestCluster create(String name, int nodes) {
    TestCluster created = new TestCluster(directory.resolve(name), "dev", nodes, 1);
    clusters.add(created);
    return created;
  }

  private void start(TestCluster next) {
    cluster = next;
    operator = new ClusterOperator(next);
    cluster.startAndAwaitReady();
  }

  /** Advances each counter a few times, and returns the last values. */
  private Counters issue(int times) {
    long revision = 0;
    long jobId = 0;
    long tenantId = 0;
    for (int i = 0; i < times; i++) {
      revision = operator.put("value " + i);
      jobId = operator.setVoters("g1", operator.group("g1").getReplicasList()).getJobId();
      CreateTenantRequest.Builder create =
          CreateTenantRequest.newBuilder().setName("t" + tenants++);
      tenantId =
          operator
              .change(CatalogChange.newBuilder().setCreateTenant(create))
              .getTenant()
              .getTenantId();
    }
    CatalogView catalog = operator.catalog();
    return new Counters(revision, jobId, tenantId, catalog.getEpoch(), catalog.getRevision());
  }

  private void assertCompacted(long revision) {
    GetRequest get =
        GetRequest.newBuilder().setKey(ClusterOperator.KEY).setRevision(revision).build();
    TestCluster.eventually(
        5_000,
        "revision_compacted",
        () ->
            assertThat(
                    catchThrowableOfType(
                            Refused.class, () -> operator.callAsWriter(PublicMethods.KV_GET, get))
                        .code())
                .isEqualTo("revision_compacted"));
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }
}
