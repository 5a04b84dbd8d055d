package io.quorate.storage.data.commit;

import static io.quorate.storage.data.commit.TxnCluster.KEYS;
import static io.quorate.storage.data.commit.TxnCluster.SPREAD;
import static io.quorate.storage.data.commit.TxnCluster.WAIT_MS;
import static io.quorate.storage.data.commit.TxnCluster.add;
import static io.quorate.storage.data.commit.TxnCluster.await;
import static io.quorate.storage.data.commit.TxnCluster.bytes;
import static io.quorate.storage.data.commit.TxnCluster.key;
import static io.quorate.storage.data.commit.TxnCluster.txn;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.runtime.fair.Work;
import io.quorate.storage.Await;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.group.LockQueue;
import io.quorate.storage.data.group.LockWait;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Admission, pacing and the order of waiters, with real coordinators. */
class TxnOverloadTest {
  private TxnCluster cluster;

  @BeforeEach
  void open(@TempDir Path directory) {
    cluster = new TxnCluster(directory);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static Txn large(String name) {
    return txn(
        add(key(name, 0), 1), new TxnStep.Append(bytes(key(name, 1)), new byte[2 * Work.TURN]));
  }

  @Test
  void theExcessIsRejectedBeforeItLocksAnything() {
    var admitted =
        List.of(cluster.commitWithoutResolve(large("a")), cluster.commitWithoutResolve(large("b")));
    cluster.calls.clear();

    Outcome excess = await(cluster.write("g1", cluster.operation(SPREAD, large("c")), 20));

    assertThat(((Outcome.Refused) excess).code()).isEqualTo(ErrorCode.OVERLOADED);
    assertThat(cluster.calls).noneMatch(call -> call.getCommand().hasPrepare());
    cluster.heal();
    assertThat(admitted).map(TxnCluster::await).hasOnlyElementsOfType(Outcome.Committed.class);
  }

  @Test
  void aSharedParticipantAppliesCostlyCommitsOneAtATime() {
    await(cluster.write(cluster.operation(TxnCluster.TOGETHER, txn(add("quiet", 1))), WAIT_MS));
    var both =
        List.of(cluster.commitWithoutResolve(large("a")), cluster.commitWithoutResolve(large("b")));
    Predicate<TxnCall> hasBoth = call -> call.getCommand().getResolve().getCommitsCount() == 2;
    Await.until(() -> cluster.calls.stream().anyMatch(hasBoth));

    TxnCall resolve = cluster.calls.stream().filter(hasBoth).findFirst().orElseThrow();

    assertThat(await(cluster.group("g2").coordinator().serve(resolve)).getOutcomesCount()).isOne();
    assertThat(both.get(1)).isNotDone();
    cluster.heal();
    assertThat(await(both.get(1))).isInstanceOf(Outcome.Committed.class);
  }

  @Test
  void aPrepareKeepsItsPlaceBetweenCallsUntilItsCoordinatorIsSilent() {
    List<Runnable> timers = new ArrayList<>();
    LockQueue locks = cluster.group("g2").locks();
    PrepareTurns turns =
        new PrepareTurns(
            locks,
            (delayMs, task) -> {
              timers.add(task);
              return () -> {};
            });
    LockWait hot =
        new LockWait(
            LockWait.Kind.PREPARE,
            SPREAD,
            KeyLocks.of(TxnCluster.put(KEYS.get(1), "", Lifetime.FOREVER)),
            1);
    List<Integer> served = new ArrayList<>();
    BiConsumer<Integer, Integer> call =
        (id, waitMs) ->
            turns.inTurn(
                id,
                hot,
                waitMs,
                () -> {
                  served.add(id);
                  return CompletableFuture.completedStage(TxnReply.getDefaultInstance());
                });
    LockQueue.Ticket holder = locks.enter(hot);
    call.accept(1, 0);
    call.accept(2, 0);
    call.accept(3, 1_000);
    holder.leave();

    call.accept(1, 1_000);
    assertThat(served).containsExactly(1);
    timers.get(1).run();
    assertThat(served).containsExactly(1, 3);
  }
}
