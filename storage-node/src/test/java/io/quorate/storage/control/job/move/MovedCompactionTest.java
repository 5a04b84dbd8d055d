package io.quorate.storage.control.job.move;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MoveReply;
import io.quorate.internal.v1.MoveWork;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Operation.Revise.Action;
import io.quorate.proto.op.ReadOperation;
import io.quorate.storage.data.apply.handover.ShardExport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The compact revision of a tenant that moves from g1 to g2 and back. */
final class MovedCompactionTest {
  @TempDir Path directory;
  private MoveFixture cluster;

  private record AtLevel(MoveFixture cluster, FormatLevel level) implements MoveDriver.Ports {
    @Override
    public CompletionStage<MoveReply> call(MoveCall call, long timeoutMs) {
      return cluster.call(ShardExport.atLevel(call, level.number()), timeoutMs);
    }

    @Override
    public CompletionStage<MoveWork> record(MoveEvent event) {
      return cluster.record(event);
    }

    @Override
    public long monotonicMs() {
      return cluster.monotonicMs();
    }
  }

  @BeforeEach
  void open() throws IOException {
    cluster = new MoveFixture(directory);
    for (int key = 0; key < 5; key++) {
      cluster.put("g1", key, new byte[1], Lifetime.FOREVER);
    }
  }

  private void finish(FormatLevel level) {
    MoveDriver driver =
        new MoveDriver(new AtLevel(cluster, level), cluster.job.getMove().getCurrent());
    for (int steps = 0; cluster.job.getEndedAtMs() == 0; steps++) {
      assertThat(steps).isLessThan(200);
      driver.step(cluster.job.getMove(), true).toCompletableFuture().join();
    }
  }

  private void moveBack(FormatLevel level) {
    cluster.job = cluster.catalog.begin("g1", 0, 3);
    finish(level);
  }

  private void revise(String groupId, long epoch, Action action, long revision) {
    cluster.groups.get(groupId).apply(new Operation.Revise(TENANT, 0, epoch, action, revision));
  }

  private void compactAtOwner(String groupId) {
    revise(groupId, cluster.catalog.view().getEpoch(), Action.COMPACT, 0);
  }

  private void compactAtFormerOwner(long revision) {
    revise("g1", ReadOperation.FORMER_OWNER, Action.COMPACT, revision);
  }

  private long compactRevision(String groupId) {
    return cluster.groups.get(groupId).machine().tenantRevision(TENANT).compactRevision();
  }

  @Test
  void aNewGroupTakesTheCompactRevisionOver() {
    compactAtOwner("g1");
    finish(FormatLevel.MOVE_CONTINUITY);
    assertThat(compactRevision("g2")).isPositive().isEqualTo(compactRevision("g1"));
  }

  @Test
  void aFormerOwnerKeepsTheHistoryThatOnlyClientsGiveUp() {
    finish(FormatLevel.MOVE_CONTINUITY);
    revise("g1", ReadOperation.FORMER_OWNER, Action.COMPACT_FOR_CLIENTS, 4);
    assertThat(compactRevision("g1")).isEqualTo(4);
    assertThat(cluster.groups.get("g1").machine().tenantRevision(TENANT).erasedRevision()).isZero();
  }

  @Test
  void aReturnDoesNotLowerTheCompactRevision() {
    finish(FormatLevel.MOVE_CONTINUITY);
    compactAtFormerOwner(4);
    moveBack(FormatLevel.MOVE_CONTINUITY);
    assertThat(compactRevision("g1")).isEqualTo(4);
  }

  @Test
  void aReturnBelowTheFormatLevelIsAppliedAsOlderNodesDo() {
    finish(FormatLevel.MOVES);
    compactAtFormerOwner(4);
    moveBack(FormatLevel.MOVES);
    assertThat(compactRevision("g1")).isZero();
  }

  @Test
  void aTrackedTenantThatReturnsCanReadItsCurrentRevision() {
    revise("g1", cluster.catalog.view().getEpoch(), Action.TRACK, 0);
    finish(FormatLevel.MOVE_CONTINUITY);
    compactAtFormerOwner(
        cluster.catalog.view().getRoutes(0).getHandovers(0).getSourceRevision() + 1);
    compactAtOwner("g2");
    moveBack(FormatLevel.MOVE_CONTINUITY);
    assertThat(compactRevision("g1"))
        .isEqualTo(cluster.groups.get("g1").machine().tenantRevision(TENANT).lastChange());
  }

  @Test
  void aTrackedTenantReturnsWithItsLaterCompaction() {
    revise("g1", cluster.catalog.view().getEpoch(), Action.TRACK, 0);
    finish(FormatLevel.MOVE_CONTINUITY);
    cluster.put("g2", 0, new byte[1], Lifetime.FOREVER);
    compactAtOwner("g2");
    moveBack(FormatLevel.MOVE_CONTINUITY);
    assertThat(compactRevision("g1")).isPositive().isEqualTo(compactRevision("g2"));
  }
}
