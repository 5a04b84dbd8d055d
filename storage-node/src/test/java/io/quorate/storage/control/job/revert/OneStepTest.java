package io.quorate.storage.control.job.revert;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertStep;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.storage.background.backup.rows.JobPause;
import io.quorate.storage.background.backup.rows.PauseRollback;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reverts and large deletions of a tenant in three groups. */
final class OneStepTest {
  private static final long LEASE = 0x2a;
  private static final List<String> ALL = List.of("g1", "g2", "g3");

  @TempDir Path directory;
  @AutoClose private RevertCluster cluster;
  private Map<String, Long> before;

  @BeforeEach
  void spread() throws IOException {
    cluster = new RevertCluster(directory, FormatLevel.SUPPORTED);
    cluster.move("g2", 1, 1);
    cluster.move("g3", 2, 3);
    putAll("right");
    cluster.inAllGroups(
        (shard, epoch) -> new Operation.GrantLease(TENANT, shard, epoch, LEASE, 3_600_000));
    before = cluster.position();
  }

  private void putAll(String value) {
    IntStream.range(0, 40).forEach(i -> cluster.put("k/" + i, value));
  }

  private JobRecord revert() {
    return cluster.begin(before, cluster.position());
  }

  private JobRecord delete(String prefix, String requestId) {
    ByteString start = ByteString.copyFromUtf8(prefix);
    RevertScope.Builder scope = RevertScope.newBuilder().setKeys(start);
    scope
        .getDeletionBuilder()
        .setRequestId(requestId)
        .getRangeBuilder()
        .setStart(start)
        .setEnd(ByteString.copyFrom(KeyPrefix.end(start.toByteArray())));
    return cluster.begin(scope);
  }

  private void rollBack(JobRecord job) {
    for (Group group : cluster.groups.values()) {
      new PauseRollback(
              new JobPause(group, TENANT, job.getJobId()),
              BackgroundThrottle.unlimited(),
              () -> false)
          .run();
    }
  }

  @Test
  void noGroupServesUntilAllHaveWritten() throws InterruptedException {
    putAll("wrong");
    revert();
    cluster.finishPhase();
    assertThat(cluster.pausedGroups()).isEmpty();

    assertThat(cluster.record(cluster.run("g1")).getRevert().getCommitting()).isFalse();
    assertThat(cluster.finishPhase().getRevert().getCommitting()).isTrue();
    assertThat(cluster.pausedGroups()).isEqualTo(ALL);

    assertThat(cluster.finish().getResult()).isEqualTo("ok");
    assertThat(cluster.pausedGroups()).isEmpty();
    assertThat(cluster.keys().values()).hasSize(40).containsOnly("right");
  }

  @Test
  void oneGroupsFailureRollsAllBackWithTheirLeases() throws InterruptedException {
    IntStream.range(0, 40).forEach(i -> cluster.put("k/" + i, "later", Lifetime.ofLease(LEASE)));
    JobRecord job = revert();
    cluster.finishPhase();
    cluster.record(cluster.run("g1"));
    RevertStep failed = cluster.run("g2").toBuilder().setError("conflict").setDetail("why").build();

    JobRecord ended = cluster.record(failed);
    rollBack(job);

    assertThat(ended.getEndedAtMs()).isPositive();
    assertThat(ended.getError()).startsWith("nothing was changed");
    assertThat(cluster.pausedGroups()).isEmpty();
    assertThat(cluster.keys().values()).hasSize(40).containsOnly("later");
    assertThat(cluster.keys().keySet()).allMatch(key -> cluster.version(key).leaseId() == LEASE);
  }

  @Test
  void aRevertThatDoesNotFitPausesNothing() throws InterruptedException {
    putAll("wrong");
    cluster.groups.get("g2").limitJobsTo(() -> 100);
    revert();

    assertThat(cluster.finish().getError())
        .startsWith("nothing was changed")
        .contains("rollback need");
    assertThat(cluster.pausedGroups()).isEmpty();
  }

  @Test
  void aLiveLeaseComesBackAndLocksStayOut() throws InterruptedException {
    cluster.put("token", "right", Lifetime.ofLease(LEASE));
    cluster.put("released/2a", "", Lifetime.ofLease(LEASE));
    before = cluster.position();
    cluster.delete("token");
    cluster.delete("released/2a");
    cluster.put("locks/{held}/000000000000002a", "", Lifetime.ofLease(LEASE));
    revert();

    assertThat(cluster.finish().getRevert().getDone())
        .isEqualTo(RevertCounts.newBuilder().setRestored(1).build());
    assertThat(cluster.version("token").leaseId()).isEqualTo(LEASE);
    assertThat(cluster.keys())
        .containsKey("locks/{held}/000000000000002a")
        .doesNotContainKey("released/2a");
  }

  @Test
  void theKeyOfARevokedLeaseCountsAsSkipped() throws InterruptedException {
    cluster.put("token", "right", Lifetime.ofLease(LEASE));
    before = cluster.position();
    cluster.inAllGroups((shard, epoch) -> new Operation.RevokeLease(TENANT, shard, epoch, LEASE));
    revert();

    assertThat(cluster.finish().getRevert().getDone().getSkipped()).isOne();
  }

  @Test
  void aDeletionWritesOnlyAfterAllGroupsHavePaused() throws InterruptedException {
    cluster.put("other", "stays");
    JobRecord job = delete("k/", "first");
    cluster.finishPhase();
    cluster.put("k/late", "goes");
    cluster.finishPhase();
    assertThat(cluster.pausedGroups()).isEqualTo(ALL);
    assertThat(cluster.keys()).hasSize(42);

    // Another leader repeats the step.
    cluster.run("g1");
    JobRecord ended = cluster.finish();

    assertThat(ended.getRevert().getDone().getDeleted()).isEqualTo(41);
    assertThat(cluster.keys()).containsOnlyKeys("other");
    assertThat(delete("k/", "first").getJobId()).as("a retry").isEqualTo(job.getJobId());
    cluster.begin(ended.getRevert().getPausedAtMap(), cluster.position());
    assertThat(cluster.finish().getRevert().getDone().getRestored()).isEqualTo(41);
  }

  @Test
  void aSecondJobPausesOnlyAfterTheFirst() throws InterruptedException {
    delete("k/1", "first");
    cluster.finishPhase();
    JobRecord second = delete("k/2", "second");
    RevertStep planned =
        RevertStep.newBuilder().setJobId(second.getJobId()).setGroupId("g1").build();

    assertThatThrownBy(() -> cluster.record(planned))
        .hasMessageContaining("paused for another job");
  }
}
