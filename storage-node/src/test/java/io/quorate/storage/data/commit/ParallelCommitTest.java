package io.quorate.storage.data.commit;

import static io.quorate.storage.data.commit.TxnCluster.KEYS;
import static io.quorate.storage.data.commit.TxnCluster.SPREAD;
import static io.quorate.storage.data.commit.TxnCluster.WAIT_MS;
import static io.quorate.storage.data.commit.TxnCluster.add;
import static io.quorate.storage.data.commit.TxnCluster.await;
import static io.quorate.storage.data.commit.TxnCluster.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CommitCommand;
import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.storage.Await;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.group.LockWait;
import io.quorate.storage.data.group.TxnResultCounts;
import io.quorate.storage.data.raft.LocalReplica;
import io.quorate.storage.data.raft.RaftReplica;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commits in two rounds, and what a new leader makes of those that were interrupted. */
class ParallelCommitTest {
  private static final List<String> ONE_IN_EACH = List.of(KEYS.get(0), KEYS.get(1), KEYS.get(3));
  private static final Txn ADD_TO_ALL =
      txn(add(KEYS.get(0), 1), add(KEYS.get(1), 1), add(KEYS.get(3), 1));
  private static final Txn OTHER_KEYS = txn(add(TxnCluster.key("o", 0), 1), add(KEYS.get(2), 1));
  private static final Outcome UNKNOWN = new Outcome.Refused(ErrorCode.OUTCOME_UNKNOWN);

  private TxnCluster cluster;
  private LocalReplica home;

  @BeforeEach
  void open(@TempDir Path directory) {
    cluster = new TxnCluster(directory, FormatLevel.OPERATIONS);
    home = cluster.replica("g1");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private CompletableFuture<Outcome> addOnce() {
    return cluster.write(once(ADD_TO_ALL), WAIT_MS);
  }

  private Operation once(Txn txn) {
    return Operation.Idempotent.of(RequestId.of(SPREAD, "once", 0), cluster.operation(SPREAD, txn));
  }

  private TxnPlan planOf(Operation operation) {
    return new TxnPlan(new Command.Data(operation), cluster.routing());
  }

  private CompletionStage<TxnReply> step(String groupId, CommitCommand.Builder step) {
    return cluster.group(groupId).step(Command.CommitStep.of(step.setTenantId(SPREAD).build()));
  }

  /** Prepares or stages a part of an attempt that no coordinator runs. */
  private CompletionStage<TxnReply> prepare(String groupId, TxnPlan plan, long id) {
    CommitCommand.Builder step = CommitCommand.newBuilder();
    step.getPrepareBuilder().setId(id).setHome("g1").setPart(plan.partOf(groupId).encode());
    if (groupId.equals("g1")) {
      step.getPrepareBuilder().setStage(plan.stage(id, 1));
    }
    return step(groupId, step);
  }

  /** Holds back the calls to g2 until the result is completed. */
  private CompletableFuture<Boolean> delayG2() {
    CompletableFuture<Boolean> gate = new CompletableFuture<>();
    cluster.delays =
        call -> call.getGroupId().equals("g2") ? gate : CompletableFuture.completedStage(true);
    return gate;
  }

  private void awaitIntents(String... groupIds) {
    Await.until(
        () -> Stream.of(groupIds).allMatch(groupId -> cluster.open(groupId).hasIntents(SPREAD)));
  }

  private List<TxnCall> commitCalls() {
    return cluster.calls.stream()
        .filter(call -> call.getCommand().getResolve().getCommitsCount() > 0)
        .toList();
  }

  /**
   * Runs a transaction whose confirm the home group's log rejects, and whose decision reaches only
   * some groups.
   */
  private CompletableFuture<Outcome> decideWithoutConfirm(String... reached) {
    cluster.loses =
        call -> call.getCommand().hasResolve() && !List.of(reached).contains(call.getGroupId());
    CompletableFuture<Boolean> gate = delayG2();
    CompletableFuture<Outcome> outcome = addOnce();
    awaitIntents("g1", "g3");
    home.rejection = RaftReplica.Rejection.NOT_LEADER;
    gate.complete(true);
    Await.until(() ->
        commitCalls().size() >= 2
            && Stream.of(reached)
                .noneMatch(groupId -> cluster.open(groupId).intentsOf(SPREAD).get(0).hasLocks()));
    return outcome;
  }

  private void electNewLeader() {
    home.electAgain(() -> home.entryTerm = 2);
    // Only now, so that the deposed leader has dropped its confirm.
    Await.until(() -> cluster.calls.stream().anyMatch(call -> call.getCommand().hasFence()));
    home.rejection = null;
  }

  private void assertAllAre(String value) {
    assertThat(ONE_IN_EACH).map(cluster::value).containsOnly(value);
  }

  private void awaitCounts(long parallel, long recoveredCommits, long recoveredAborts) {
    TxnResultCounts counts = cluster.group("g1").txnResults();
    Await.until(() ->
        counts.parallelCommits() == parallel
            && counts.recoveredCommits() == recoveredCommits
            && counts.recoveredAborts() == recoveredAborts);
  }

  @Test
  void noGroupWaitsForAnotherWithinARound() {
    CompletableFuture<Boolean> gate = delayG2();
    CompletableFuture<Outcome> outcome = cluster.run(ADD_TO_ALL);
    awaitIntents("g1", "g3");
    home.hold();
    gate.complete(true);

    assertThat(cluster.value(KEYS.get(3))).isEqualTo("1");
    assertThat(cluster.value(KEYS.get(1))).isEqualTo("1");
    assertThat(outcome).isNotDone();
    home.release();
    assertThat(await(outcome)).isInstanceOf(Outcome.Committed.class);
    awaitCounts(1, 0, 0);
    cluster.awaitIdle();
  }

  @Test
  void anUnconfirmedCommitStopsReadsCutsAndMoves() {
    var _ = decideWithoutConfirm("g2", "g3");

    assertThat(await(cluster.get(KEYS.get(0), 0, false, 1))).isEqualTo("key_locked");
    assertThat(cluster.open("g1").oldestRecordsWithin(0, TxnCluster.GROUPS)).containsKey(SPREAD);
    Await.until(
        () -> cluster.calls.stream().filter(call -> call.getCommand().hasInquire()).count() > 3);
    assertThat(cluster.group("g2").locks().enter(LockWait.drain(SPREAD)).turn()).isNotDone();
  }

  @Test
  void aNewLeaderCommitsWhatOneParticipantHasApplied() {
    CompletableFuture<Outcome> first = decideWithoutConfirm("g3");
    electNewLeader();
    cluster.heal();

    assertThat(await(first)).isEqualTo(UNKNOWN);
    assertAllAre("1");
    awaitCounts(0, 1, 0);
    assertThat(((Outcome.Committed) await(addOnce())).results())
        .map(result -> ((StepResult.Counted) result).value())
        .containsExactly(1L, 1L, 1L);
    assertAllAre("1");
    cluster.awaitIdle();
  }

  @Test
  void aNewLeaderAbortsWhatNoneHasAppliedAndLateDecisionsChangeNothing() {
    CompletableFuture<Outcome> first = decideWithoutConfirm();
    cluster.loses = call -> !call.getCommand().hasFence();
    electNewLeader();
    Await.until(() -> !cluster.open("g1").has(SPREAD));
    commitCalls()
        .forEach(late -> await(cluster.group(late.getGroupId()).coordinator().serve(late)));
    cluster.heal();

    assertThat(await(first)).isEqualTo(UNKNOWN);
    assertAllAre("absent");
    awaitCounts(0, 0, 1);
    assertThat(await(addOnce())).isInstanceOf(Outcome.Committed.class);
    assertAllAre("1");
  }

  @Test
  void aLeaderThatResumesInItsTermKeepsItsDecisions() {
    CompletableFuture<Outcome> first = decideWithoutConfirm("g3");
    home.onApplyThread(cluster.group("g1").machine()::leaderStopped);
    assertThat(await(first)).isEqualTo(UNKNOWN);
    home.rejection = null;
    home.onApplyThread(() -> cluster.group("g1").machine().leaderStarted(1));
    cluster.heal();

    assertAllAre("1");
  }

  @Test
  void laterTransactionsWaitWithoutLocksWhileAStageIsInDoubt() {
    var _ = decideWithoutConfirm("g3");
    cluster.loses = call -> call.getGroupId().equals("g3") || call.getCommand().hasResolve();
    electNewLeader();
    cluster.calls.clear();
    Await.until(
        () -> cluster.calls.stream().filter(call -> call.getCommand().hasFence()).count() > 2);

    assertThatThrownBy(() ->
            await(
                cluster
                    .group("g1")
                    .coordinator()
                    .run(new Command.Data(cluster.operation(SPREAD, OTHER_KEYS)), 1)))
        .hasMessageContaining("group g3 does not respond");
    assertThat(cluster.group("g1").txnResults().of(TxnResultCounts.Result.ABORTED)).isOne();
    CompletableFuture<Outcome> later = cluster.run(OTHER_KEYS);
    assertThat(cluster.calls).noneMatch(call -> call.getCommand().hasPrepare());
    cluster.heal();
    assertThat(await(later)).isInstanceOf(Outcome.Committed.class);
    assertAllAre("1");
  }

  @Test
  void aGroupThatTheCatalogHasLostLeavesNoStageInDoubt() {
    var _ = decideWithoutConfirm();
    cluster.forget("g3");
    electNewLeader();

    Await.until(() -> !cluster.open("g1").has(SPREAD) && !cluster.open("g2").has(SPREAD));
    assertThat(cluster.group("g1").machine().usage(SPREAD).keys()).isZero();
  }

  @Test
  void aDecideFollowsTheUnconfirmedDecisions() {
    CompletableFuture<Outcome> first = decideWithoutConfirm("g2", "g3");
    cluster.addMember("g2", true);
    CompletableFuture<Outcome> second = cluster.run(OTHER_KEYS);
    cluster.replica("g2").awaitApplied();
    home.rejection = null;

    assertThat(((Outcome.Committed) await(second)).revisionOf(0))
        .isGreaterThan(((Outcome.Committed) await(first)).revisionOf(0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void groupsWithOtherVotersAreAskedAtOnceButCommitByADecide(boolean votes) {
    cluster.addMember("g3", votes);
    CompletableFuture<Boolean> gate = delayG2();
    CompletableFuture<Outcome> outcome = cluster.run(ADD_TO_ALL);
    awaitIntents("g3");
    gate.complete(true);

    assertThat(await(outcome)).isInstanceOf(Outcome.Committed.class);
    assertThat(commitCalls())
        .map(call -> call.getCommand().getResolve().getCommits(0).hasUnconfirmed())
        .containsOnly(!votes);
  }

  @Test
  void anAttemptThatMeetsALockReleasesItsKeysAndWaitsInOrder() {
    var _ = cluster.commitWithoutResolve(txn(add(TxnCluster.key("o", 0), 1), add(KEYS.get(1), 0)));
    cluster.loses = call -> call.getCommand().getResolve().getCommitsCount() > 0;
    CompletableFuture<Outcome> second = addOnce();
    Await.until(() -> cluster.group("g1").txnResults().of(TxnResultCounts.Result.YIELDED) == 1);

    assertThat(List.of(KEYS.get(0), KEYS.get(3))).map(cluster::value).containsOnly("absent");
    cluster.heal();
    assertThat(await(second)).isInstanceOf(Outcome.Committed.class);
    assertAllAre("1");
  }

  @Test
  void aFailedParticipantLeavesNoKeyLockedAtTheHomeGroup() {
    cluster.loses = call -> call.getGroupId().equals("g3");
    CompletableFuture<Outcome> waiting = cluster.run(ADD_TO_ALL);

    assertThat(await(cluster.run(txn(add(KEYS.get(0), 0), add(KEYS.get(1), 0)))))
        .isInstanceOf(Outcome.Committed.class);
    cluster.heal();
    assertThat(await(waiting)).isInstanceOf(Outcome.Committed.class);
    assertAllAre("1");
  }

  @Test
  void concurrentRetriesOfAReadGetOneOutcome() {
    Operation read =
        Operation.Idempotent.of(
            RequestId.of(SPREAD, "read", 0),
            cluster.operation(
                SPREAD,
                txn(
                    new TxnStep.Get(TxnCluster.bytes(KEYS.get(0)), false),
                    new TxnStep.Get(TxnCluster.bytes(KEYS.get(1)), false))));
    CompletableFuture<Boolean> gate = delayG2();
    List<CompletableFuture<Outcome>> attempts =
        Stream.generate(() -> cluster.write(read, WAIT_MS)).limit(5).toList();
    gate.complete(true);

    assertThat(attempts.stream().map(TxnCluster::await).distinct())
        .singleElement()
        .isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void aRetryThatOnlyAParticipantRemembersDoesNotWaitForItsOwnStage() {
    cluster.loses = call -> call.getCommand().hasInquire();
    TxnReply prepared = await(prepare("g2", planOf(once(ADD_TO_ALL)), -1));
    CommitCommand.Builder resolve = CommitCommand.newBuilder();
    resolve
        .getResolveBuilder()
        .addCommitsBuilder()
        .setId(-1)
        .setSucceeded(true)
        .setIntentRevision(prepared.getVote().getIntentRevision());
    var _ = await(step("g2", resolve));

    // At its deadline, the call would fail instead of returning an outcome.
    assertThat(
            await(
                cluster.group("g1").coordinator().run(new Command.Data(once(ADD_TO_ALL)), WAIT_MS)))
        .isEqualTo(UNKNOWN);
    cluster.awaitIdle();
  }

  @Test
  void abandonedStagesDoNotStarveADecide() {
    TxnPlan withoutHomeKeys =
        planOf(cluster.operation(SPREAD, txn(add(KEYS.get(1), 1), add(KEYS.get(3), 1))));
    AtomicBoolean hasEnded = new AtomicBoolean();
    AtomicLong ids = new AtomicLong();
    // Each log entry brings the next stage.
    cluster
        .group("g1")
        .onPublished(position -> {
          if (!hasEnded.get()) {
            var _ = prepare("g1", withoutHomeKeys, ids.decrementAndGet());
          }
        });
    var _ = await(prepare("g1", withoutHomeKeys, ids.decrementAndGet()));
    cluster.addMember("g2", true);

    Outcome decided = await(cluster.run(OTHER_KEYS));
    hasEnded.set(true);

    assertThat(decided).isInstanceOf(Outcome.Committed.class);
    cluster.awaitIdle();
  }

  @Test
  void aReceiptIsNotReportedAsALock() {
    var _ = decideWithoutConfirm("g3");

    assertThat(cluster.open("g2").oldestIntentMs(Long.MAX_VALUE)).isPositive();
    assertThat(cluster.open("g3").oldestIntentMs(Long.MAX_VALUE)).isZero();
  }

  @Test
  void someClientsOnFewKeysNeitherDeadlockNorLoseAnything() {
    List<String> keys =
        IntStream.range(0, 24).mapToObj(n -> TxnCluster.key("c" + n, n % 4)).toList();
    SplittableRandom random = new SplittableRandom(1);
    List<CompletableFuture<?>> clients = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      CompletableFuture<?> client = CompletableFuture.completedFuture(true);
      for (int n = 0; n < 150; n++) {
        Txn transfer =
            txn(
                IntStream.of(-2, 1, 1)
                    .mapToObj(by -> add(keys.get(random.nextInt(keys.size())), by))
                    .toArray(TxnStep[]::new));
        client =
            client
                .thenCompose(last -> cluster.run(transfer))
                .thenAccept(outcome -> assertThat(outcome).isInstanceOf(Outcome.Committed.class));
      }
      clients.add(client);
    }
    clients.forEach(TxnCluster::await);

    assertThat(keys.stream().mapToLong(key -> Long.parseLong(cluster.value(key))).sum()).isZero();
    cluster.awaitIdle();
  }
}
