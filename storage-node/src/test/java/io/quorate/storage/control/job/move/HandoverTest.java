package io.quorate.storage.control.job.move;

import static io.quorate.storage.control.job.move.MoveCatalog.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveEvent;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveReply;
import io.quorate.internal.v1.MoveWork;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.apply.state.Ownership;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.mvcc.MvccStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases of a move that the simulation's small keys and lasting tenants don't reach. */
final class HandoverTest {
  private static final Lifetime MINUTE = Lifetime.ofTtl(60_000);

  @TempDir Path directory;
  private MoveFixture cluster;

  @BeforeEach
  void open() throws IOException {
    cluster = new MoveFixture(directory);
    cluster.put("g1", 0, new byte[] {7}, MINUTE);
  }

  @Test
  void largeValuesAreCopiedInBoundedPagesWithTheirRevisionsAndTtls() {
    cluster.pageRows = 1_000;
    byte[] large = new byte[1 << 20];
    IntStream.range(0, 6).forEach(key -> cluster.put("g1", key, large, MINUTE));
    cluster.runUntil(() -> cluster.isIn("g1", MovePhase.MOVE_PHASE_EXPORTING));
    IntStream.range(3, 9).forEach(key -> cluster.put("g1", key, large, MINUTE));
    List<MvccStore.KeyVersion> before = cluster.keys("g1");
    cluster.groups.get("g2").stampMs = 500_000;
    cluster.finish();

    assertThat(cluster.largestPage).isLessThan(2 << 20);
    assertThat(cluster.keys("g1")).isEmpty();
    assertThat(cluster.keys("g2"))
        .hasSize(9)
        .zipSatisfy(
            before,
            (copy, original) -> {
              assertThat(copy.version().visibleRevision())
                  .isEqualTo(original.version().visibleRevision());
              assertThat(copy.version().expiresAtMs()).isEqualTo(560_001);
              assertThat(copy.version().value()).isEqualTo(large);
            });
  }

  /** Starts the copy, which sends two changes in five seconds, 150 changes behind. */
  private void catchUp(int writesPerStep) {
    cluster.runUntil(() -> cluster.isIn("g2", MovePhase.MOVE_PHASE_IMPORTING));
    IntStream.range(0, 150).forEach(key -> cluster.put("g1", key, new byte[1], MINUTE));
    cluster.runUntil(() -> {
      cluster.nowMs += 5_000;
      IntStream.range(0, writesPerStep).forEach(key -> cluster.put("g1", key, new byte[1], MINUTE));
      return !cluster.events.isEmpty();
    });
  }

  @Test
  void aMoveThatCatchesUpSlowlyContinues() {
    catchUp(0);
    assertThat(cluster.events.get(0).hasCommit()).isTrue();
  }

  @Test
  void aMoveThatFallsBehindIsAborted() {
    catchUp(3);
    assertThat(cluster.events.get(0).getAbort()).contains("change faster than they are copied");
  }

  @Test
  void aMoveThatWaitsForABackupIsReadyUntilItsHandover() {
    MoveDriver driver = new MoveDriver(cluster, cluster.job.getMove().getCurrent());
    assertThat(driver.isReadyToHandOver()).isFalse();
    IntStream.range(0, 10).forEach(step -> driver.step(cluster.job.getMove(), false));
    assertThat(driver.isReadyToHandOver()).isTrue();
    IntStream.range(0, 3).forEach(step -> driver.step(cluster.job.getMove(), true));
    assertThat(cluster.events).singleElement().matches(MoveEvent::hasCommit);
    assertThat(driver.isReadyToHandOver()).isFalse();
  }

  @Test
  void aFreezeThatTheSourceIgnoresIsNoPause() {
    List<Long> timeoutsMs = new ArrayList<>();
    MoveDriver driver =
        new MoveDriver(
            new MoveDriver.Ports() {
              @Override
              public CompletionStage<MoveReply> call(MoveCall call, long timeoutMs) {
                timeoutsMs.add(timeoutMs);
                MoveCall.Builder applied = call.toBuilder();
                if (call.getCommand().hasFreeze()) {
                  applied.getCommandBuilder().setBeginExport(true);
                }
                return cluster.call(applied.build(), timeoutMs);
              }

              @Override
              public CompletionStage<MoveWork> record(MoveEvent event) {
                return cluster.record(event);
              }

              @Override
              public long monotonicMs() {
                return cluster.nowMs;
              }
            },
            cluster.job.getMove().getCurrent());
    IntStream.range(0, 10).forEach(step -> driver.step(cluster.job.getMove(), true));
    long ofFreeze = timeoutsMs.get(timeoutsMs.size() - 1);
    var _ = driver.step(cluster.job.getMove(), false);
    assertThat(timeoutsMs.get(timeoutsMs.size() - 1))
        .isEqualTo(timeoutsMs.get(0))
        .isGreaterThan(ofFreeze);
    assertThat(cluster.events).isEmpty();
  }

  @Test
  void aMoveThatWaitsForOtherJobsHasADeadline() {
    MoveDriver driver = new MoveDriver(cluster, cluster.job.getMove().getCurrent());
    IntStream.range(0, 10).forEach(step -> driver.step(cluster.job.getMove(), false));
    cluster.nowMs += MoveDriver.WAITING_MS;
    IntStream.range(0, 2).forEach(step -> driver.step(cluster.job.getMove(), false));
    assertThat(cluster.events).isEmpty();
    cluster.nowMs++;
    IntStream.range(0, 4).forEach(step -> driver.step(cluster.job.getMove(), false));
    assertThat(cluster.events.get(0).getAbort()).contains("has waited for 10m");
    assertThat(cluster.groups.get("g1").machine().storedHolds().with(cluster.ownership("g1")))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFullDiskOfTheSourceEndsOnlyAMoveThatWaits(boolean mayPause) {
    cluster.isSourceDiskFull = true;
    MoveDriver driver = new MoveDriver(cluster, cluster.job.getMove().getCurrent());
    for (int step = 0; step < 20 && cluster.events.isEmpty(); step++) {
      driver.step(cluster.job.getMove(), mayPause);
    }
    assertThat(cluster.events).singleElement().matches(event -> event.hasCommit() == mayPause);
  }

  @Test
  void eachKeyCountsInTheGroupThatOwnsIt() {
    Usage all = cluster.groups.get("g1").machine().usage(TENANT);
    cluster.runUntil(() -> {
      cluster.groups.forEach((id, group) ->
          assertThat(group.machine().usage(TENANT))
              .isEqualTo(cluster.ownership(id).since(TENANT, 0) > 0 ? all : Usage.NONE));
      return cluster.job.getEndedAtMs() > 0;
    });
  }

  @Test
  void aCopyThatDiffersFromItsSourceIsMadeAgain() {
    cluster.runUntil(() -> cluster.isIn("g2", MovePhase.MOVE_PHASE_IMPORTING));
    MoveCall.Builder stray = MoveCall.newBuilder().setGroupId("g2");
    stray
        .getCommandBuilder()
        .setMove(cluster.job.getMove().getCurrent())
        .getStageBuilder()
        .addKeysBuilder()
        .setKey(ByteString.copyFromUtf8("stray"))
        .setVersion(1)
        .setModRevision(1)
        .setCreateRevision(1);
    cluster.serve(stray.build());
    cluster.finish();

    assertThat(cluster.events.get(0).getAbort()).contains("differs from the source");
    assertThat(cluster.job.getResult()).isEqualTo("ok");
    assertThat(cluster.keys("g2")).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource(names = {"MOVE_PHASE_IMPORTING", "MOVE_PHASE_SEALED", "MOVE_PHASE_KEEPING"})
  void aTenantThatIsPurgedDuringItsMoveLeavesNothingBehind(MovePhase phase) {
    cluster.groups.get("g1").apply(new Operation.GrantLease(TENANT, 0, 1, 5, 5_000));
    cluster.runUntil(() -> cluster.isIn("g2", phase));
    cluster.groups.values().forEach(group -> group.apply(new Command.RemoveTenant(TENANT, 1_000)));
    cluster.finish();

    cluster.groups.forEach((id, group) -> {
      assertThat(cluster.ownership(id).removal(TENANT)).isEqualTo(Ownership.Removal.DONE);
      assertThat(cluster.keys(id)).isEmpty();
      assertThat(stored(id, 9)).isEmpty();
      assertThat(stored(id, 10)).isEmpty();
    });
  }

  @Test
  void theStoredFormatsStayAsReleased() {
    cluster.groups.get("g1").apply(new Operation.GrantLease(TENANT, 0, 1, 5, 5_000));
    cluster.runUntil(() -> cluster.isIn("g2", MovePhase.MOVE_PHASE_SEALED));
    List<String> sealed = List.of(stored("g2", 9), stored("g2", 10));
    cluster.groups.values().forEach(MachineFixture::restartTrusted);
    cluster.finish();

    assertThat(sealed)
        .containsExactly(
            "010100030408e807"
                + "00000000000000010000000000000002a583493cae92c813".repeat(2)
                + "10010005000a00000000000200000003050000",
            "010100000000000000058827f12e");
    assertThat(stored("g2", 9)).isEqualTo("01010003000000" + "00".repeat(48) + "00020200080400");
  }

  /** A group's own rows of a kind: 9 is the state of moves, and 10 the staged leases. */
  private String stored(String groupId, int kind) {
    return cluster.rows(groupId, new byte[] {0, 0, 0, 0, 0, (byte) kind}).stream()
        .map(row -> HexFormat.of().formatHex(row.version().value()))
        .collect(Collectors.joining());
  }

  private void putAs(String user, int key, String value) {
    MachineFixture source = cluster.groups.get("g1");
    source.wallMs = 1_700_000_000_000L + source.machine().appliedIndex();
    VersionRules all = new VersionRules(List.of(new VersionRules.Rule(new byte[0], 3)));
    Operation put =
        new Operation.Put(
            TENANT,
            key % 4,
            cluster.catalog.view().getEpoch(),
            Condition.ALWAYS,
            new byte[] {(byte) key},
            value.getBytes(StandardCharsets.UTF_8));
    source.apply(new Command.Data(put, WriteContext.change(new Author(user, "", 0), all)));
  }

  private List<String> rowsWithAuthors(String groupId) {
    try (StateView view = cluster.groups.get(groupId).machine().view()) {
      return cluster.keys(groupId).stream()
          .map(row ->
              HexFormat.of().formatHex(row.key())
                  + HexFormat.of().formatHex(row.version().value())
                  + view.modified(TENANT, row.version().stamp()))
          .toList();
    }
  }

  @Test
  void authorsAndKeptVersionsMoveWithTheirKeys() {
    IntStream.range(0, 12).forEach(i -> putAs("before-" + i, 1 + i % 4, "v" + i));
    cluster.runUntil(() -> cluster.isIn("g1", MovePhase.MOVE_PHASE_EXPORTING));
    IntStream.range(0, 6).forEach(i -> putAs("during-" + i, 3 + i % 3, "w" + i));
    List<String> before = rowsWithAuthors("g1");
    Usage usage = cluster.groups.get("g1").machine().usage(TENANT);

    cluster.finish();

    assertThat(before).hasSize(6 + 9).anyMatch(row -> row.contains("before-0"));
    assertThat(rowsWithAuthors("g2")).isEqualTo(before);
    assertThat(cluster.groups.get("g2").machine().usage(TENANT)).isEqualTo(usage);
    assertThat(cluster.keys("g1")).isEmpty();
    assertThat(cluster.groups.get("g1").machine().usage(TENANT)).isEqualTo(Usage.NONE);
  }
}
