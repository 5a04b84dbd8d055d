package io.quorate.storage.data.commit;

import static io.quorate.storage.data.commit.TxnCluster.KEYS;
import static io.quorate.storage.data.commit.TxnCluster.SPREAD;
import static io.quorate.storage.data.commit.TxnCluster.WAIT_MS;
import static io.quorate.storage.data.commit.TxnCluster.add;
import static io.quorate.storage.data.commit.TxnCluster.await;
import static io.quorate.storage.data.commit.TxnCluster.bytes;
import static io.quorate.storage.data.commit.TxnCluster.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.ShardMove;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.key.KeptNames;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Compare;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.VersionRules;
import io.quorate.proto.op.WriteContext;
import io.quorate.storage.Await;
import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.CommandResult;
import io.quorate.storage.data.group.Admission;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.LockWait;
import io.quorate.storage.data.group.WaitingCalls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks, lost messages, retries and changes of leader. */
class TwoPhaseCommitTest {
  private static final Outcome.Refused FULL =
      new Outcome.Refused(ErrorCode.KEY_QUOTA_EXCEEDED, "9 of 9 keys");
  private static final String AT_HOME = KEYS.get(0);
  private static final String IN_G2 = KEYS.get(1);
  private static final String IN_G3 = KEYS.get(3);
  private static final Txn TRANSFER = txn(add(AT_HOME, -1), add(IN_G2, 1));
  private static final Outcome LOCKED = new Outcome.Refused(ErrorCode.KEY_LOCKED);

  private TxnCluster cluster;

  @BeforeEach
  void open(@TempDir Path directory) {
    cluster = new TxnCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private Operation once(Txn txn) {
    return Operation.Idempotent.of(RequestId.of(SPREAD, "once", 0), cluster.operation(SPREAD, txn));
  }

  @Test
  void aReadWaitsForATransactionThatIsVisibleElsewhere() {
    CompletableFuture<Outcome> transfer = cluster.commitWithoutResolve(TRANSFER);

    assertThat(cluster.value(AT_HOME)).isEqualTo("-1");
    assertThat(await(cluster.get(IN_G2, 0, false, 1))).isEqualTo("key_locked");
    assertThat(await(cluster.get(IN_G2, 0, true, 1))).as("a stale read").isEqualTo("absent");
    assertThat(cluster.value(KEYS.get(2))).as("another key of the group").isEqualTo("absent");
    CompletableFuture<String> waiting = cluster.get(IN_G2, 0, false, WAIT_MS);
    assertThat(transfer).isNotDone();

    cluster.heal();

    assertThat(await(waiting)).isEqualTo("1");
    assertThat(await(transfer)).isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void aComparedRangeCanBeReadButGetsNoNewKey() {
    Compare isEmpty =
        new Compare.OfKeys(bytes("r"), bytes("s"), Compare.Sum.COUNT, Compare.Relation.EQUAL, 0);
    var _ =
        cluster.commitWithoutResolve(
            new Txn(List.of(isEmpty), List.of(add(AT_HOME, 1)), List.of()));
    String inRange = TxnCluster.key("r", 3);

    assertThat(cluster.value(inRange)).isEqualTo("absent");
    assertThat(await(cluster.write(TxnCluster.put(inRange, "1", Lifetime.FOREVER), 1)))
        .isEqualTo(LOCKED);
    assertThat(
            await(cluster.write(cluster.operation(TxnCluster.TOGETHER, txn(add(inRange, 1))), 1)))
        .as("another tenant")
        .isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void transfersInAllDirectionsNeitherDeadlockNorLoseAnything() {
    SplittableRandom random = new SplittableRandom(1);
    List<CompletableFuture<Outcome>> transfers = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      transfers.add(
          cluster.run(
              txn(add(KEYS.get(random.nextInt(4)), -1), add(KEYS.get(random.nextInt(4)), 1))));
    }

    assertThat(transfers).map(TxnCluster::await).hasOnlyElementsOfType(Outcome.Committed.class);
    assertThat(KEYS.stream().mapToLong(key -> Long.parseLong(cluster.value(key))).sum()).isZero();
    cluster.awaitIdle();
  }

  @Test
  void anUnreachableParticipantAbortsTheTransaction() {
    cluster.loses = call -> call.getGroupId().equals("g3");

    Outcome outcome =
        await(
            cluster.write("g1", cluster.operation(SPREAD, txn(add(IN_G2, -1), add(IN_G3, 1))), 50));

    assertUnavailable(outcome, "group g3 (the call was lost)");
    assertThat(cluster.value(IN_G2)).isEqualTo("absent");
  }

  private static void assertUnavailable(Outcome outcome, String cause) {
    assertThat(((Outcome.Refused) outcome).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    assertThat(((Outcome.Refused) outcome).detail()).contains(cause);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void transactionsWaitForAFailedGroupWithoutLocksAndThenCommitOnce(boolean callsArrive) {
    cluster.loses = call -> !callsArrive && call.getGroupId().equals("g3");
    cluster.losesReply = call -> call.getGroupId().equals("g3");
    Operation transfer = cluster.operation(SPREAD, txn(add(IN_G2, -1), add(IN_G3, 1)));
    CompletableFuture<Outcome> first = cluster.write("g1", transfer, WAIT_MS);
    Await.until(() -> cluster.calls.stream().filter(cluster.losesReply).count() > 3);
    assertThat(await(cluster.get(IN_G2, 0, false, 5_000))).isEqualTo("absent");
    cluster.calls.clear();

    CompletableFuture<Outcome> second = cluster.write("g1", transfer, WAIT_MS);
    assertUnavailable(await(cluster.write("g1", transfer, 50)), "group g3");

    assertThat(cluster.calls).noneMatch(call -> call.getCommand().hasPrepare());
    assertThat(await(cluster.run(TRANSFER))).isInstanceOf(Outcome.Committed.class);
    cluster.heal();
    assertThat(List.of(await(first), await(second))).hasOnlyElementsOfType(Outcome.Committed.class);
    assertThat(List.of(cluster.value(IN_G2), cluster.value(IN_G3))).containsExactly("-1", "2");
  }

  @Test
  void aParticipantDiscardsAnIntentWhoseAbortWasLost() {
    cluster.losesReply = call -> call.getCommand().hasPrepare();
    cluster.loses = call -> call.getCommand().hasResolve();

    assertUnavailable(
        await(cluster.write(cluster.operation(SPREAD, TRANSFER), 1)),
        "group g2 (the reply was lost)");

    cluster.awaitIdle();
    assertThat(cluster.calls).anyMatch(call -> call.getCommand().hasInquire());
    assertThat(cluster.value(IN_G2)).isEqualTo("absent");
  }

  @Test
  void ageAloneDiscardsNoIntent() {
    CompletableFuture<Outcome> transfer = cluster.commitWithoutResolve(TRANSFER);
    Await.until(
        () -> cluster.calls.stream().filter(call -> call.getCommand().hasInquire()).count() >= 2);

    cluster.heal();

    assertThat(await(transfer)).isInstanceOf(Outcome.Committed.class);
    assertThat(cluster.value(IN_G2)).isEqualTo("1");
  }

  @ParameterizedTest
  @CsvSource({"g1, g2", "g2, g1"})
  void aGroupThatTheCatalogHasLostLeavesNothingOpenInTheOthers(String lost, String other) {
    var _ = cluster.commitWithoutResolve(TRANSFER);

    cluster.forget(lost);

    Await.until(() -> !cluster.open(other).has(SPREAD));
    assertThat(cluster.open(lost).has(SPREAD)).isTrue();
  }

  @Test
  void aNewLeaderCompletesWhatWasCommittedAndARetryGetsItsResults() {
    cluster.loses = call -> call.getCommand().hasResolve();
    CompletableFuture<Outcome> first = cluster.write(once(TRANSFER), WAIT_MS);
    Await.until(() -> cluster.open("g1").has(SPREAD));

    cluster.replica("g1").electAgain(cluster::heal);
    await(first);
    cluster.awaitIdle();

    Outcome.Committed retried = (Outcome.Committed) await(cluster.write(once(TRANSFER), WAIT_MS));
    assertThat(retried.results())
        .map(result -> ((StepResult.Counted) result).value())
        .containsExactly(-1L, 1L);
    assertThat(cluster.value(IN_G2)).isEqualTo("1");
  }

  @Test
  void anAttemptCommitsOnlyInItsOwnTerm() {
    // The fake replica applies every entry in term 1, so this attempt begins in another term.
    cluster.replica("g1").electAgain(() -> {});

    assertThat(await(cluster.run(TRANSFER))).isEqualTo(new Outcome.Refused(ErrorCode.UNAVAILABLE));
    assertThat(cluster.value(IN_G2)).isEqualTo("absent");
  }

  @Test
  void concurrentRetriesAreAppliedOnceAndGetOneOutcome() {
    AtomicInteger lost = new AtomicInteger();
    cluster.losesReply =
        call -> call.getCommand().getResolve().getCommitsCount() > 0 && lost.incrementAndGet() == 1;
    List<CompletableFuture<Outcome>> attempts =
        Stream.generate(() -> cluster.write(once(TRANSFER), WAIT_MS)).limit(5).toList();

    assertThat(attempts.stream().map(TxnCluster::await).distinct())
        .singleElement()
        .isInstanceOf(Outcome.Committed.class);
    assertThat(cluster.value(IN_G2)).isEqualTo("1");
    assertThat(await(cluster.write(once(txn(add(AT_HOME, 5), add(IN_G3, 5))), WAIT_MS)))
        .isEqualTo(new Outcome.Refused(ErrorCode.IDEMPOTENCY_KEY_REUSED));
  }

  @Test
  void aRetryOfAFailedStepIsNotAppliedLater() {
    await(cluster.write(TxnCluster.put(IN_G2, "text", Lifetime.FOREVER), WAIT_MS));
    Outcome refused = await(cluster.write(once(TRANSFER), WAIT_MS));
    await(cluster.write(TxnCluster.put(IN_G2, "7", Lifetime.FOREVER), WAIT_MS));

    assertThat(await(cluster.write(once(TRANSFER), WAIT_MS)))
        .isEqualTo(refused)
        .isEqualTo(new Outcome.StepRefused(true, 1, ErrorCode.NOT_A_COUNTER));
    assertThat(cluster.value(AT_HOME)).isEqualTo("absent");
  }

  @Test
  void aRetryIsNotAppliedAgainWhenOneGroupHasAllItsKeysByThen() {
    Outcome first = await(cluster.write(once(TRANSFER), WAIT_MS));
    await(cluster.group("g2").propose(new Command.AssignShards(SPREAD, 0, 0, 1, true)));

    assertThat(await(cluster.write("g2", once(TRANSFER), WAIT_MS))).isEqualTo(first);
    assertThat(cluster.value(IN_G2)).isEqualTo("1");
  }

  @Test
  void aRetryWithinTheHomeGroupFindsACommitWithoutParticipants() {
    Operation atHome =
        Operation.Idempotent.of(
            RequestId.of(SPREAD, "once", 0),
            new Operation.TransactShards(SPREAD, 0, 1, TxnCluster.SHARDS, txn(add(AT_HOME, 1))));
    Outcome first = await(cluster.group("g1").coordinator().run(new Command.Data(atHome), WAIT_MS));

    assertThat(await(cluster.write("g1", atHome, WAIT_MS))).isEqualTo(first);
    assertThat(cluster.value(AT_HOME)).isEqualTo("1");
  }

  @Test
  void aRetryGetsTheCommitThatFollowedAFailedStep() {
    await(cluster.write(TxnCluster.put(AT_HOME, "text", Lifetime.FOREVER), WAIT_MS));
    Operation atHome =
        Operation.Idempotent.of(
            RequestId.of(SPREAD, "once", 0),
            new Operation.TransactShards(SPREAD, 0, 1, TxnCluster.SHARDS, txn(add(AT_HOME, 1))));
    assertThat(await(cluster.group("g1").coordinator().run(new Command.Data(atHome), WAIT_MS)))
        .isInstanceOf(Outcome.StepRefused.class);
    await(cluster.write(TxnCluster.put(AT_HOME, "7", Lifetime.FOREVER), WAIT_MS));
    Outcome inOneGroup = await(cluster.write("g1", atHome, WAIT_MS));

    assertThat(await(cluster.group("g1").coordinator().run(new Command.Data(atHome), WAIT_MS)))
        .isEqualTo(inOneGroup);
  }

  @Test
  void lateCopiesOfAPrepareAndAResolveApplyNothing() {
    await(cluster.run(TRANSFER));
    cluster.awaitIdle();

    List.copyOf(cluster.calls).forEach(call -> await(cluster.call(call, WAIT_MS)));

    cluster.awaitIdle();
    assertThat(cluster.value(IN_G2)).isEqualTo("1");
  }

  @Test
  void aMovePausesATenantOnlyAfterItsTransactionsHaveEnded() {
    MoveCommand.Builder move =
        MoveCommand.newBuilder()
            .setMove(
                ShardMove.newBuilder()
                    .setMoveId(2)
                    .setTenantId(SPREAD)
                    .setFirstShard(1)
                    .setLastShard(2));
    Group source = cluster.group("g2");
    await(source.propose(new Command.Move(move.setBeginExport(true).build())));
    CompletableFuture<Outcome> transfer = cluster.commitWithoutResolve(TRANSFER);

    await(source.propose(new Command.Move(move.setFreeze(true).build())));
    assertThat(source.machine().ownership().move(SPREAD).isPaused()).isFalse();
    CompletionStage<CommandResult> freeze =
        source
            .locks()
            .inTurn(
                LockWait.drain(SPREAD),
                WAIT_MS,
                () -> source.propose(new Command.Move(move.build())));
    CompletableFuture<Outcome> later = cluster.run(txn(add(AT_HOME, -1), add(KEYS.get(2), 1)));
    cluster.heal();

    assertThat(((CommandResult.Moved) await(freeze)).status().getPhase())
        .isEqualTo(MovePhase.MOVE_PHASE_FROZEN);
    assertThat(await(transfer)).isInstanceOf(Outcome.Committed.class);
    assertThat(await(later)).isEqualTo(new Outcome.Refused(ErrorCode.STALE_EPOCH));
  }

  @Test
  void admissionControlJudgesAPrepareButNotItsResolve() {
    CompletableFuture<Outcome> transfer = cluster.commitWithoutResolve(TRANSFER);
    cluster
        .group("g2")
        .admitBy(
            new Admission() {
              @Override
              public Outcome.Refused refusalOfWrite(
                  String groupId, Operation operation, GroupStateMachine machine) {
                return FULL;
              }
            });
    cluster.heal();

    assertThat(await(transfer)).isInstanceOf(Outcome.Committed.class);
    assertThat(await(cluster.run(TRANSFER))).isEqualTo(FULL);
    assertThat(cluster.value(AT_HOME)).isEqualTo("-1");
  }

  @Test
  void aSharedFrameLeavesTheAdmissionOfSuchATransactionToItsParts() {
    cluster
        .group("g1")
        .admitBy(
            new Admission() {
              @Override
              public Outcome.Refused refusalOfWrite(
                  String groupId, Operation operation, GroupStateMachine machine) {
                return FULL;
              }
            });
    CompletableFuture<Reply<Outcome>> reply = new CompletableFuture<>();

    cluster.group("g1").write(List.of(new Command.Data(once(TRANSFER)).encode()), reply::complete);

    assertThat(await(reply)).isEqualTo(Reply.of(new Outcome.Refused(ErrorCode.CROSS_SHARD_TXN)));
  }

  @Test
  void aRestoreWaitsItsTurnInsteadOfRacingWithTransactions() {
    var _ = cluster.commitWithoutResolve(TRANSFER);
    CompletableFuture<Reply<Outcome>> restored = new CompletableFuture<>();
    new WaitingCalls(cluster.group("g2"), WAIT_MS)
        .restore(
            List.of(new Command.Data(TxnCluster.put(IN_G2, "10", Lifetime.FOREVER))),
            restored::complete);
    cluster.replica("g2").awaitApplied();
    CompletableFuture<Outcome> later = cluster.run(TRANSFER);

    cluster.heal();

    assertThat(((Reply.Results<Outcome>) await(restored)).results())
        .hasOnlyElementsOfType(Outcome.Written.class);
    assertThat(await(later)).isInstanceOf(Outcome.Committed.class);
    assertThat(cluster.value(IN_G2)).isEqualTo("11");
  }

  @Test
  void aFailedReplicaStopsCoordinating() {
    CompletableFuture<Outcome> transfer = cluster.commitWithoutResolve(TRANSFER);

    cluster.group("g1").machine().fail(new IllegalStateException("planted"));

    assertThat(cluster.group("g1").leaderTerm()).isZero();
    assertThat(await(transfer)).isEqualTo(new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN));
  }

  @Test
  void eachGroupRecordsTheAuthorAndKeepsVersions() {
    TxnCluster.GROUPS.forEach(groupId -> cluster.group(groupId).markTime());
    VersionRules all = new VersionRules(List.of(new VersionRules.Rule(new byte[0], 5)));
    Txn both =
        TxnCluster.txn(
            TxnCluster.add(TxnCluster.KEYS.get(0), 1), TxnCluster.add(TxnCluster.KEYS.get(3), 1));
    for (String user : List.of("ada", "bob")) {
      cluster.context = WriteContext.change(new Author(user, "", 0), all);
      // The group g3 passes it on to the home group.
      await(cluster.write("g3", cluster.operation(TxnCluster.SPREAD, both), WAIT_MS));
    }

    Map.of(0, "g1", 3, "g3")
        .forEach((shard, groupId) -> {
          byte[] key = TxnCluster.bytes(TxnCluster.KEYS.get(shard));
          ReadResult current =
              await(
                  cluster.read(
                      groupId,
                      new ReadOperation.Get(TxnCluster.SPREAD, shard, 1, 0, false, key),
                      false,
                      WAIT_MS));
          ReadResult kept =
              await(
                  cluster.read(
                      groupId,
                      new ReadOperation.KeptVersions(
                          TxnCluster.SPREAD, shard, 1, Long.MAX_VALUE, 0, 1, key),
                      false,
                      WAIT_MS));

          assertThat(((ReadResult.Found) current).entry())
              .extracting("modified.author.user")
              .isEqualTo("bob");
          assertThat(((ReadResult.VersionPage) kept).versions())
              .extracting("entry.modified.author.user")
              .containsExactly("ada");
        });
  }

  @Test
  void aPurgeWaitsForACommittedTransactionThatKeepsAVersion() {
    byte[] key = TxnCluster.bytes(IN_G2);
    cluster.context =
        WriteContext.change(null, new VersionRules(List.of(new VersionRules.Rule(key, 5))));
    await(cluster.write(TxnCluster.put(IN_G2, "1234", Lifetime.FOREVER), WAIT_MS));
    var _ =
        cluster.commitWithoutResolve(
            TxnCluster.txn(TxnCluster.add(TxnCluster.KEYS.get(0), 1), TxnCluster.add(IN_G2, 1)));
    cluster.context = WriteContext.KEPT;
    byte[] names = KeptNames.ofKey(key);
    int shard = Shards.shardOf(key, TxnCluster.SHARDS);

    CompletableFuture<Outcome> purge =
        cluster.write(
            new Operation.DeleteRange(TxnCluster.SPREAD, shard, 1, names, KeyPrefix.end(names), 10),
            WAIT_MS);
    Await.until(() -> purge.isDone() || cluster.group("g2").locks().waiting() > 0);
    cluster.heal();

    assertThat(((Outcome.Deleted) await(purge)).count()).isEqualTo(1);
  }
}
