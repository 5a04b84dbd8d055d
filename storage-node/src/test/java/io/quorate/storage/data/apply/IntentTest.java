package io.quorate.storage.data.apply;

import static io.quorate.storage.data.commit.TxnCluster.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnPart;
import io.quorate.internal.v1.TxnParticipant;
import io.quorate.internal.v1.TxnRecord;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Outcomes;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RangeQuery;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.command.GroupPart;
import io.quorate.storage.data.mvcc.MvccStore;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Intents and commit records in the state machine: their bytes, restarts, expiry and removal. */
class IntentTest {
  private static final int TENANT = 7;
  private static final long LEASE = 300;
  private static final byte[] KEY = bytes("{a}k");
  private static final int SHARD = Shards.shardOf(KEY, 2);
  private static final Outcome LOCKED = new Outcome.Refused(ErrorCode.KEY_LOCKED);

  private MachineFixture fixture;

  @BeforeEach
  void open(@TempDir Path directory) {
    fixture = new MachineFixture(directory);
    fixture.apply(new Command.AssignShards(TENANT, 0, 1, 1, true));
  }

  private static TxnPart part(TxnStep step) {
    return part(new Txn(List.of(), List.of(step), List.of()));
  }

  private static TxnPart part(Txn txn) {
    return new GroupPart(
            new Operation.TransactShards(TENANT, 0, 1, 2, txn),
            BitSet.valueOf(new long[] {3}),
            WriteContext.NONE)
        .encode();
  }

  private TxnReply step(CommitCommand.Builder command) {
    return ((CommandResult.Stepped)
            fixture.apply(Command.CommitStep.of(command.setTenantId(TENANT).build())).get(0))
        .reply();
  }

  private TxnReply prepare(long id, TxnStep step) {
    return step(
        CommitCommand.newBuilder()
            .setPrepare(
                CommitCommand.Prepare.newBuilder().setId(id).setHome("g9").setPart(part(step))));
  }

  private Outcome commit(long id, TxnReply prepared) {
    CommitCommand.Builder command = CommitCommand.newBuilder();
    command
        .getResolveBuilder()
        .addCommitsBuilder()
        .setId(id)
        .setIntentRevision(prepared.getVote().getIntentRevision())
        .setSucceeded(true)
        .setNumber(500 + id)
        .setWriters(2);
    return Outcomes.decode(step(command).getOutcomes(0));
  }

  private TxnReply decide(long lastCommit) {
    CommitCommand.Builder command = CommitCommand.newBuilder();
    command
        .getDecideBuilder()
        .setId(2)
        .setTerm(1)
        .setPart(part(new TxnStep.Put(bytes("other"), bytes("v"))))
        .addParticipants(TxnParticipant.newBuilder().setGroupId("g8").setIntentRevision(5))
        .getOthersBuilder()
        .setLastCommit(lastCommit)
        .getSuccessBuilder()
        .setWriters(1);
    return step(command);
  }

  private Outcome put(Lifetime lifetime) {
    return fixture.apply(
        new Operation.Put(TENANT, SHARD, 1, Condition.ALWAYS, KEY, bytes("1"), lifetime));
  }

  private boolean exists() {
    try (StateView view = fixture.machine().view()) {
      return view.get(StoreKeys.of(TENANT, SHARD, KEY), view.position().revision()) != null;
    }
  }

  private void expireAt(long stampMs) {
    fixture.stampMs = stampMs;
    fixture.apply(new Command.Expire(stampMs, Limits.MAX_EXPIRE_STEP));
  }

  /** The rows of the kinds that transactions use. */
  private List<String> rows() {
    try (StateView view = fixture.machine().view()) {
      byte[] start = StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.INTENTS, new byte[0]);
      return view
          .scan(
              start,
              StoreKeys.startOfTenants(),
              view.position().revision(),
              new MvccStore.ScanBudget(10, 1 << 20, false, false))
          .stream()
          .map(row ->
              HexFormat.of().formatHex(row.key())
                  + " "
                  + HexFormat.of().formatHex(row.version().value()))
          .toList();
    }
  }

  @Test
  void theStoredBytesAreFixed() {
    prepare(1, new TxnStep.Put(KEY, bytes("v"), Lifetime.ofLease(LEASE)));
    decide(0);

    assertThat(rows())
        .containsExactly(
            "00000000000b000000070000000000000001 010a27090100000000000000120267391a180a130c0700010100010600ac02047b617d6b0176001201031202ac0218e807",
            "00000000000c000000070000000000000003 01090200000000000000100318012001280232060a0267381005",
            "00000000000d00000007 010302");
  }

  /** Leaves a receipt, a stage of the current term, and a fence; and returns the receipt. */
  private TxnRecord commitInParallel() {
    TxnRecord decision =
        TxnRecord.newBuilder()
            .setId(1)
            .setNumber(9)
            .setSucceeded(true)
            .setTerm(4)
            .setStageRevision(8)
            .build();
    CommitCommand.Builder command = CommitCommand.newBuilder();
    command
        .getResolveBuilder()
        .addCommits(
            Command.CommitStep.commitOf(decision)
                .setIntentRevision(
                    prepare(1, new TxnStep.Put(KEY, bytes("v"))).getVote().getIntentRevision())
                .setUnconfirmed(decision));
    step(command);
    command
        .getPrepareBuilder()
        .setId(3)
        .setHome("g1")
        .setPart(part(new TxnStep.Delete(KEY)))
        .getStageBuilder()
        .setId(3)
        .setTerm(1);
    step(command);
    step(command.setFence(300));
    return decision;
  }

  @Test
  void theBytesOfReceiptsStagesAndFencesAreFixed() {
    commitInParallel();

    assertThat(rows())
        .containsExactly(
            "00000000000b000000070000000000000001 010a0d0901000000000000001202673918e80722110901000000000000001009200158046008",
            "00000000000b000000070000000000000003 010a2f090300000000000000120267311a130a0e0c07000101000102047b617d6b00120103220b090300000000000000580118e807",
            "00000000001100000007 01ac02");
  }

  @Test
  void receiptsAndStagesSurviveARestartButNotTheirTenant() {
    TxnRecord receipt = commitInParallel();
    fixture.restartTrusted();

    assertThat(step(CommitCommand.newBuilder().setFence(1)).getRecordsList())
        .containsExactly(receipt);
    assertThat(fixture.machine().transactions().stagesInDoubt(TENANT, 2))
        .map(TxnRecord::getId)
        .containsExactly(3L);
    assertThat(put(Lifetime.FOREVER)).isEqualTo(LOCKED);
    fixture.apply(new Command.RemoveTenant(TENANT, 100));
    assertThat(rows()).isEmpty();
    assertThat(fixture.machine().transactions().committingTenants()).isEmpty();
  }

  @Test
  void aFenceOfARemovedTenantLeavesNoRow() {
    fixture.apply(new Command.RemoveTenant(TENANT, 100));

    step(CommitCommand.newBuilder().setFence(300));

    assertThat(rows()).isEmpty();
  }

  @Test
  void locksPinsAndRecordsSurviveARestart() {
    fixture.apply(new Operation.GrantLease(TENANT, 0, 1, LEASE, 1_000));
    TxnReply prepared = prepare(1, new TxnStep.Put(KEY, bytes("v"), Lifetime.ofLease(LEASE)));
    TxnRecord record = decide(0).getRecord();

    fixture.restartTrusted();

    assertThat(fixture.machine().transactions().recordsOf(TENANT)).containsExactly(record);
    assertThat(put(Lifetime.FOREVER)).isEqualTo(LOCKED);
    assertThat(fixture.apply(new Operation.RevokeLease(TENANT, 0, 1, LEASE))).isEqualTo(LOCKED);
    expireAt(5_000);
    assertThat(commit(1, prepared)).isInstanceOf(Outcome.Committed.class);
    assertThat(exists()).isTrue();
    expireAt(5_001);
    assertThat(exists()).isFalse();
  }

  @Test
  void aLockDelaysAnExpiryButNoFurtherLockDoes() {
    fixture.apply(new Operation.GrantLease(TENANT, 0, 1, LEASE, 20_000));
    TxnStep count = new TxnStep.Range(RangeQuery.of(new byte[0], new byte[0], 0, true, false));
    for (Lifetime lifetime : List.of(Lifetime.ofTtl(1_000), Lifetime.ofLease(LEASE))) {
      put(lifetime);
      TxnReply prepared = prepare(1, count);

      expireAt(fixture.stampMs + 15_000);

      assertThat(exists()).isTrue();
      assertThat(Outcomes.decode(prepare(2, count).getOutcomes(0))).isEqualTo(LOCKED);
      assertThat(((Outcome.Committed) commit(1, prepared)).results())
          .containsExactly(new StepResult.Rows(1, false, List.of()));
      expireAt(fixture.stampMs);
      assertThat(exists()).isFalse();
    }
  }

  @Test
  void aPartWhoseShardsARecoveryHasTakenIsDroppedAndStopsNoReplica() {
    TxnReply prepared = prepare(1, new TxnStep.Put(KEY, bytes("v")));
    fixture.apply(new Command.AssignShards(TENANT, SHARD, SHARD, 2, false));

    assertThat(commit(1, prepared)).isEqualTo(new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN));
    assertThat(rows()).isEmpty();
    assertThat(exists()).isFalse();
  }

  @Test
  void commitNumbersRiseAboveThoseOfAnEarlierHomeGroup() {
    assertThat(decide(1_000).getRecord().getNumber()).isEqualTo(1_001);
  }

  @Test
  void theRemovalOfATenantLeavesNothingOfItsTransactions() {
    fixture.apply(new Operation.GrantLease(TENANT, 0, 1, LEASE, 1_000));
    prepare(1, new TxnStep.Put(KEY, bytes("v"), Lifetime.ofLease(LEASE)));
    decide(0);

    assertThat(fixture.apply(new Command.RemoveTenant(TENANT, 100)))
        .containsExactly(new CommandResult.Removed(true));

    assertThat(rows()).isEmpty();
    assertThat(fixture.machine().leases()).isZero();
  }

  /** Prepares a put of the key that its vote never reads, because a comparison fails first. */
  private TxnReply prepareUnread(long id) {
    Txn txn =
        new Txn(
            List.of(Compare.existence(bytes("other"), Compare.Relation.EQUAL, true)),
            List.of(new TxnStep.Put(KEY, bytes("v"))),
            List.of());
    return step(
        CommitCommand.newBuilder()
            .setPrepare(
                CommitCommand.Prepare.newBuilder().setId(id).setHome("g9").setPart(part(txn))));
  }

  @Test
  void aLockedKeyWhoseTtlAndLeaseEndTogetherStopsNoReplica() {
    fixture.apply(new Operation.GrantLease(TENANT, 0, 1, LEASE, 1_000));
    put(new Lifetime(1_000, LEASE));
    assertThat(prepareUnread(1).hasVote()).isTrue();

    expireAt(5_000);

    assertThat(exists()).isFalse();
  }

  @Test
  void aLockOnAKeyThatIsNotReadDoesNotKeepItAliveEither() {
    put(Lifetime.ofTtl(1_000));
    prepareUnread(1);
    expireAt(5_000);
    step(CommitCommand.newBuilder().setResolve(CommitCommand.Resolve.newBuilder().addAborts(1)));

    assertThat(Outcomes.decode(prepareUnread(2).getOutcomes(0))).isEqualTo(LOCKED);
  }
}
