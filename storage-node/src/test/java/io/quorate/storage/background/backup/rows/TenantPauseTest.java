package io.quorate.storage.background.backup.rows;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.ShardMove;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.ReadFrames;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.background.backup.GroupHarness;
import io.quorate.storage.data.apply.MachineFixture;
import io.quorate.storage.data.apply.state.StoredHolds;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.apply.state.TenantPause.Phase;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.Command.Pause.Step;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.DeletionSpace;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pause of a tenant in a group without Raft, as its clients and its job see it. */
class TenantPauseTest {
  private static final JobRecord REVERT = JobRecord.getDefaultInstance();
  private static final JobRecord RESTORE =
      JobRecord.newBuilder().setOverwrite(BackupWork.newBuilder().setPauses(true)).build();
  private static final int TENANT = 11;
  private static final int OTHER = 12;
  private static final long JOB = 7;
  private static final byte[] NOTHING = {};
  private static final Outcome PAUSED = new Outcome.Refused(ErrorCode.STALE_EPOCH);
  private static final Outcome FENCED = new Outcome.Refused(ErrorCode.CONFLICT);

  @TempDir Path directory;
  private Group group;
  private JobPause job;
  private long before;
  private volatile boolean isDiskFull;

  @BeforeEach
  void open() {
    group = GroupHarness.group(directory, () -> isDiskFull);
    job = new JobPause(group, TENANT, JOB);
    apply(new Command.AssignShards(TENANT, 0, 0, 1, true));
    apply(new Command.AssignShards(OTHER, 0, 0, 1, true));
    write(new Operation.Revise(TENANT, 0, 1, Operation.Revise.Action.TRACK, 0));
    write(put(TENANT, "a", "old"));
    write(put(TENANT, "b", "old"));
    before = group.machine().tenantRevision(TENANT).lastChange();
  }

  @AfterEach
  void close() {
    group.close();
  }

  private CommandResult apply(Command command) {
    return group.propose(command).toCompletableFuture().join();
  }

  private Outcome write(Operation operation) {
    return ((CommandResult.Data) apply(new Command.Data(operation))).outcome();
  }

  private Outcome writeAsJob(long token, Operation operation) {
    WriteContext context = WriteContext.change(new Author("ann", "", JOB), VersionRules.NONE);
    return ((CommandResult.Data) apply(new Command.Data(operation.withEpoch(token), context)))
        .outcome();
  }

  private static Operation put(int tenantId, String key, String value) {
    return new Operation.Put(
        tenantId, 0, 1, Condition.ALWAYS, key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  private CompletableFuture<ReadResult> read(ReadOperation read, boolean isStale) {
    CompletableFuture<Reply<ReadResult>> reply = new CompletableFuture<>();
    group.read(new ReadFrames.Request("g1", isStale, List.of(read)), reply::complete);
    return reply.thenApply(done -> ((Reply.Results<ReadResult>) done).results().get(0));
  }

  /** The value, {@code absent}, or the code of the error. */
  private String get(String key, long revision) {
    ReadResult result =
        read(new ReadOperation.Get(TENANT, 0, 1, revision, false, key.getBytes(UTF_8)), true)
            .join();
    if (result instanceof ReadResult.Refused refused) {
      return refused.code().code();
    }
    return result instanceof ReadResult.Absent
        ? "absent"
        : new String(((ReadResult.Found) result).entry().value(), UTF_8);
  }

  private CompletableFuture<ReadResult> watch(long after, int waitMs) {
    return read(
        new ReadOperation.Changes(
            TENANT,
            new int[] {0},
            1,
            false,
            after,
            NOTHING,
            NOTHING,
            ChangeFilter.ALL,
            1 << 20,
            waitMs,
            List.of()),
        false);
  }

  private TenantPause pause() {
    return group.machine().ownership().pause(TENANT);
  }

  private long revision() {
    return group.machine().position().revision();
  }

  private void rollBack() {
    new PauseRollback(job, BackgroundThrottle.unlimited(), () -> false).run();
  }

  @Test
  void theRecordKeepsItsBytes() {
    TenantPause record = new TenantPause(TENANT, 300, 9, 20, 18, 1_000, Phase.ROLLING_BACK, 25, 4);
    byte[] golden = HexFormat.of().parseHex("01ac02091412e807021904");

    assertThat(record.value()).isEqualTo(golden);
    assertThat(TenantPause.read(TENANT, golden)).isEqualTo(record);
    assertThat(TenantPause.storeKey(TENANT)).asHexString().isEqualTo("0000000000120000000B");
  }

  @Test
  void clientsWaitButRenewTheirLeasesAndOtherTenantsContinue() {
    write(new Operation.GrantLease(TENANT, 0, 1, 300, 60_000));
    CompletableFuture<ReadResult> open = watch(revision(), 60_000);
    long last = revision();

    writeAsJob(job.begin(1, () -> false), put(TENANT, "a", "new"));

    assertThat(open).isCompletedWithValue(new ReadResult.Changed(last, List.of()));
    assertThat(watch(last, 60_000).join()).isInstanceOf(ReadResult.Refused.class);
    assertThat(get("a", 0)).isEqualTo("stale_epoch");
    assertThat(write(put(TENANT, "c", "client"))).isEqualTo(PAUSED);
    assertThat(write(new Operation.RevokeLease(TENANT, 0, 1, 300))).isEqualTo(PAUSED);
    assertThat(write(new Operation.KeepLease(TENANT, 0, 1, 300)))
        .isInstanceOf(Outcome.Leased.class);
    assertThat(read(new ReadOperation.TenantState(TENANT, 0, 1, false), false).join())
        .isInstanceOfSatisfying(
            ReadResult.TenantState.class, state -> assertThat(state.revision()).isEqualTo(before));
    assertThat(write(put(OTHER, "a", "other"))).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void aCommitEndsAllWatchesAndHidesThePartialStates() {
    long token = job.begin(1, () -> false);
    writeAsJob(token, put(TENANT, "a", "new"));
    long partial = revision();
    writeAsJob(token, put(TENANT, "b", "new"));

    job.commit(REVERT);

    long after = group.machine().tenantRevision(TENANT).lastChange();
    assertThat(List.of(get("a", after), get("b", 0), get("a", before), get("a", partial)))
        .containsExactly("new", "new", "old", "revision_compacted");
    assertThat(watch(before, 60_000).join()).isEqualTo(new ReadResult.Compacted(before, after - 1));
    assertThat(writeAsJob(token, put(TENANT, "a", "late"))).isEqualTo(FENCED);
    write(put(TENANT, "c", "client"));
    assertThat(((ReadResult.Changed) watch(after - 1, 0).join()).changes()).hasSize(1);
  }

  @Test
  void theCommitOfARestoreCompactsTheTenantOnce() {
    writeAsJob(job.begin(1, () -> false), put(TENANT, "a", "new"));

    job.commit(RESTORE);
    long committed = revision();
    job.commit(RESTORE);
    rollBack();

    assertThat(revision()).isEqualTo(committed);
    assertThat(List.of(get("a", 0), get("a", before))).containsExactly("new", "revision_compacted");
  }

  @Test
  void aRollbackReturnsToTheStartDespiteCompactions() {
    write(
        new Operation.Put(
            TENANT,
            0,
            1,
            Condition.ALWAYS,
            "t".getBytes(UTF_8),
            "old".getBytes(UTF_8),
            Lifetime.ofTtl(3_600_000)));
    long token = job.begin(1, () -> false);
    writeAsJob(token, put(TENANT, "a", "new"));
    assertThat(job.begin(2, () -> false)).as("the token of a new leader").isEqualTo(token);
    writeAsJob(token, new Operation.Delete(TENANT, 0, 1, Condition.ALWAYS, "b".getBytes(UTF_8)));
    writeAsJob(token, put(TENANT, "c", "new"));
    writeAsJob(token, put(TENANT, "t", "new"));
    apply(new Command.Compact(revision()));
    apply(new Command.Pause(Step.ROLL_BACK, TENANT, JOB));
    assertThat(writeAsJob(token, put(TENANT, "d", "late"))).isEqualTo(FENCED);
    assertThatThrownBy(() -> job.commit(REVERT)).isInstanceOf(QuorateException.class);

    rollBack();

    assertThat(Stream.of("a", "b", "c", "d", "t").map(key -> get(key, 0)))
        .containsExactly("old", "old", "absent", "absent", "old");
    assertThat(group.machine().nextExpiryMs()).isLessThan(Long.MAX_VALUE);
    assertThat(watch(pause().startRevision() - 1, 0).join())
        .isInstanceOf(ReadResult.Compacted.class);
    assertThatThrownBy(() -> job.begin(3, () -> false)).hasMessageContaining("given up");
  }

  @Test
  void aRollbackWithoutWritesEndsNoWatch() {
    var _ = job.begin(1, () -> false);

    rollBack();
    write(put(TENANT, "c", "client"));

    assertThat(((ReadResult.Changed) watch(before, 0).join()).changes()).hasSize(1);
  }

  @Test
  void anotherJobWaitsUntilTheFirstHasReadItsCommit() {
    JobPause next = new JobPause(group, TENANT, JOB + 1);
    apply(
        new Command.CatalogUpdate(
            List.of(),
            List.of(StoredHolds.hold(JOB, new StoredHolds.HeldRevision(before, 1, TENANT)))));
    var _ = job.begin(1, () -> false);
    assertThatThrownBy(() -> next.begin(1, () -> false)).hasMessageContaining("another job");
    job.commit(REVERT);
    assertThatThrownBy(() -> next.begin(1, () -> false)).hasMessageContaining("another job");

    apply(new Command.CatalogUpdate(List.of(), List.of(StoredHolds.release(JOB))));

    assertThat(next.begin(1, () -> false)).isEqualTo(pause().token());
  }

  @Test
  void aMoveHandsNoPausedTenantOver() {
    ShardMove move = ShardMove.newBuilder().setMoveId(1).setTenantId(TENANT).build();
    apply(new Command.Move(MoveCommand.newBuilder().setMove(move).setBeginExport(true).build()));
    Command freeze =
        new Command.Move(MoveCommand.newBuilder().setMove(move).setFreeze(true).build());
    var _ = job.begin(1, () -> false);

    apply(freeze);
    assertThat(group.machine().ownership().move(TENANT).isPaused()).isFalse();
    job.commit(REVERT);
    apply(freeze);

    assertThat(group.machine().ownership().move(TENANT).isPaused()).isTrue();
  }

  @Test
  void aRecoveryRulesTheCommitOutAndThePauseEnds() {
    writeAsJob(job.begin(1, () -> false), put(TENANT, "a", "new"));

    apply(new Command.RaiseRevision(1_000, revision()));

    assertThatThrownBy(() -> job.commit(REVERT)).hasMessageContaining("recovered");
    rollBack();
    assertThat(job.isActive()).isFalse();
  }

  @Test
  void anyOtherRaiseWaitsForTheEndOfThePause() {
    writeAsJob(job.begin(1, () -> false), put(TENANT, "a", "new"));

    apply(new Command.RaiseRevision(1_000));
    rollBack();

    assertThat(get("a", 0)).isEqualTo("old");
    apply(new Command.RaiseRevision(1_000));
    assertThat(revision()).isEqualTo(1_000);
  }

  @Test
  void aFloorHoldsTheGroupOnlyAfterThePause() {
    long token = job.begin(1, () -> false);

    group.hold().below(1_000);

    assertThat(group.hold().isActive()).isFalse();
    writeAsJob(token, put(TENANT, "a", "new"));
    job.commit(REVERT);
    assertThat(group.hold().isActive()).isTrue();
  }

  @Test
  void theImportOfAnotherTenantLeavesTheHistoryOfARollback() {
    writeAsJob(job.begin(1, () -> false), put(TENANT, "a", "new"));
    write(new Operation.Revise(OTHER, 0, 1, Operation.Revise.Action.RAISE, 1_000_000_000_000L));
    write(new Operation.Revise(OTHER, 0, 1, Operation.Revise.Action.COMPACT, 0));

    rollBack();

    assertThat(get("a", 0)).isEqualTo("old");
  }

  @Test
  void aRollbackEndsOnAFullDiskAndDiscardsNoHistory() {
    long token = job.begin(1, () -> false);
    writeAsJob(token, put(TENANT, "a", "new"));
    List<String> created = List.of("c", "d", "e", "f", "g", "h");
    created.forEach(key -> writeAsJob(token, put(TENANT, key, "x".repeat(500_000))));
    isDiskFull = true;
    group.limitDeletionsTo(() -> new DeletionSpace(0, 0, true));
    AtomicInteger checks = new AtomicInteger();

    new PauseRollback(job, BackgroundThrottle.unlimited(), () -> checks.incrementAndGet() > 30)
        .run();

    assertThat(get("a", 0)).isEqualTo("old");
    assertThat(created).map(key -> get(key, 0)).containsOnly("absent");
    assertThat(group.machine().position().compactRevision()).isZero();
  }

  @Test
  void aJobWhoseDeletionsFindNoSpaceFails() {
    group.limitDeletionsTo(() -> new DeletionSpace(0, 0, true));
    AtomicInteger minutes = new AtomicInteger();
    WriteBatch batch =
        new WriteBatch(
            group,
            BackgroundThrottle.unlimited(),
            () -> minutes.get() > 30,
            () -> TimeUnit.MINUTES.toNanos(minutes.incrementAndGet()));
    apply(
        new Command.CatalogUpdate(
            List.of(),
            List.of(StoredHolds.hold(JOB, new StoredHolds.HeldRevision(before, 1, TENANT)))));
    batch.delete(new WriteBatch.Destination(TENANT, 0, 1), "a".getBytes(UTF_8), Condition.ALWAYS);

    assertThatThrownBy(batch::flush).hasMessageContaining("disk may be full");
  }

  @Test
  void theRemovalOfATenantDeletesItsPause() {
    var _ = job.begin(1, () -> false);

    apply(new Command.RemoveTenant(TENANT, 100));

    assertThat(group.machine().ownership().pauses()).isEmpty();
  }

  @Test
  void aRestartKeepsThePause(@TempDir Path other) {
    MachineFixture fixture = new MachineFixture(other);
    fixture.apply(
        new Command.AssignShards(TENANT, 0, 0, 1, true),
        new Command.Pause(Step.BEGIN, TENANT, JOB, 1));

    fixture.restartTrusted();

    assertThat(fixture.apply(put(TENANT, "a", "client"))).isEqualTo(PAUSED);
  }
}
