package io.quorate.storage.control.job.move;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.MovePhase;
import io.quorate.proto.key.KeptNames;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Operation.Revise.Action;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.Command.Erase.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which groups erase what, for a tenant that is in g1 and may move to g2. */
final class MovedErasureTest {
  private static final byte[] SECRET = {4, 7, 1, 1};
  private MoveFixture cluster;
  private MachineFixture source;
  private MachineFixture target;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    cluster = new MoveFixture(directory);
    source = cluster.groups.get("g1");
    target = cluster.groups.get("g2");
    cluster.put("g1", 0, SECRET, Lifetime.FOREVER);
    source.apply(new Command.Erase(Step.ENABLE));
    target.apply(new Command.Erase(Step.ENABLE));
  }

  private void moveUntil(BooleanSupplier isReached) {
    MoveDriver driver = new MoveDriver(cluster, cluster.job.getMove().getCurrent());
    for (int steps = 0; !isReached.getAsBoolean(); steps++) {
      assertThat(steps).isLessThan(200);
      driver.step(cluster.job.getMove(), true).toCompletableFuture().join();
    }
  }

  private void move() {
    moveUntil(() -> cluster.job.getEndedAtMs() != 0);
  }

  private void compact(long epoch, long revision) {
    assertThat(source.apply(new Operation.Revise(TENANT, 0, epoch, Action.COMPACT, revision)))
        .isInstanceOf(Outcome.Revised.class);
  }

  private void purge() {
    compact(cluster.catalog.view().getEpoch(), 0);
  }

  /** Returns whether a round was due. */
  private static boolean round(MachineFixture group) {
    long before = group.machine().position().revision();
    group.apply(new Command.Erase(Step.BEGIN), new Command.Erase(Step.FINISH));
    return group.machine().position().revision() > before;
  }

  private static void passWindow(MachineFixture group) {
    group.apply(new Command.Compact(group.machine().position().revision()));
  }

  private boolean sourceHasSecret() {
    return source.content().rows().stream()
        .flatMap(row -> row.versions().stream())
        .anyMatch(version -> Arrays.equals(version.value(), SECRET));
  }

  @Test
  void aCompactionToARevisionIsNoPurge() {
    compact(cluster.catalog.view().getEpoch(), source.machine().position().revision());
    passWindow(source);
    assertThat(round(source)).isFalse();
  }

  @Test
  void purgesShareOneRoundAndAnotherAfterTheWindow() {
    purge();
    purge();
    assertThat(List.of(round(source), round(source))).containsExactly(true, false);
    passWindow(source);
    assertThat(round(source)).isTrue();
    passWindow(source);
    assertThat(round(source)).isFalse();
  }

  @Test
  void aPurgeDuringARoundGetsTheNextOne() {
    purge();
    source.apply(new Command.Erase(Step.BEGIN));
    cluster.put("g1", 0, new byte[1], Lifetime.FOREVER);
    purge();
    source.apply(new Command.Erase(Step.FINISH));
    assertThat(sourceHasSecret()).isTrue();
    assertThat(round(source)).isTrue();
    assertThat(sourceHasSecret()).isFalse();
  }

  @Test
  void onlyTheGroupsOfARemovedTenantEraseIt() {
    source.apply(new Command.RemoveTenant(TENANT, 100));
    target.apply(new Command.RemoveTenant(TENANT, 100));
    assertThat(List.of(round(source), round(target))).containsExactly(true, false);
    assertThat(sourceHasSecret()).isFalse();
  }

  @Test
  void aFormerOwnerErasesWhatItDropsAfterThePurge() {
    moveUntil(
        () -> source.machine().ownership().move(TENANT).phase() == MovePhase.MOVE_PHASE_DROPPING);
    compact(
        ReadOperation.FORMER_OWNER,
        cluster.catalog.view().getRoutes(0).getHandovers(0).getSourceRevision() + 1);
    move();
    assertThat(sourceHasSecret()).isTrue();
    assertThat(round(source)).isTrue();
    assertThat(sourceHasSecret()).isFalse();
  }

  @Test
  void aMoveWithoutAPurgeIsErasedAfterTheWindow() {
    move();
    assertThat(round(source)).isFalse();
    passWindow(source);
    assertThat(round(source)).isTrue();
  }

  @Test
  void aFormerOwnerHidesAPurgedKeyBeforeAndAfterItDropsIt() {
    cluster.put("g1", 1, SECRET, Lifetime.FOREVER);
    long written = source.machine().position().revision();
    Operation purge =
        Operation.Revise.purge(
            TENANT, 0, ReadOperation.FORMER_OWNER, KeptNames.ofKey(new byte[] {0}));
    moveUntil(() -> source.machine().ownership().move(TENANT).isPaused());
    assertThat(source.apply(purge)).isInstanceOf(Outcome.Refused.class);
    moveUntil(
        () -> source.machine().ownership().move(TENANT).phase() == MovePhase.MOVE_PHASE_DROPPING);

    assertThat(source.apply(purge)).isInstanceOf(Outcome.Revised.class);

    assertThat(List.of(isPurged(0, written), isPurged(1, written))).containsExactly(true, false);
    assertThat(round(source)).isTrue();
    move();
    assertThat(round(source)).as("a round for the dropped rows").isTrue();
    assertThat(List.of(isPurged(0, written), isPurged(1, written))).containsExactly(true, false);
  }

  private boolean isPurged(int key, long revision) {
    try (StateView view = source.machine().view().redacted()) {
      return view.get(StoreKeys.of(TENANT, key, new byte[] {(byte) key}), revision).isPurged();
    }
  }
}
