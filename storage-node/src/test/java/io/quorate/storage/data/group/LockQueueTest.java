package io.quorate.storage.data.group;

import static io.quorate.storage.data.group.GroupFixture.TENANT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.data.apply.state.KeyLocks;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.platform.memory.MemoryAccount;
import io.quorate.storage.platform.memory.MemoryBudget;
import io.quorate.storage.platform.memory.MemoryUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LockQueueTest {
  private final List<Runnable> timers = new ArrayList<>();
  private final MemoryAccount memory = MemoryBudget.ofHeap().account(MemoryUse.WRITES, "g1");
  private OpenTransactions open = OpenTransactions.NONE;
  private final LockQueue queue =
      new LockQueue(
          () -> open,
          (delayMs, task) -> {
            timers.add(task);
            return () -> timers.remove(task);
          },
          memory);

  private static KeyLocks writing(String key) {
    return KeyLocks.of(GroupFixture.put(0, key, ""));
  }

  private static LockWait prepare(int tenantId, KeyLocks locks) {
    return new LockWait(LockWait.Kind.PREPARE, tenantId, locks, 1);
  }

  private static LockWait access(KeyLocks locks) {
    return new LockWait(LockWait.Kind.ACCESS, TENANT, locks, 1);
  }

  private void hold(KeyLocks... locks) {
    open = OpenTransactions.NONE;
    for (int id = 0; id < locks.length; id++) {
      open =
          open.withIntent(
              TENANT, new OpenTransactions.Intent(id, 1, "g9", 1, locks[id], List.of(), 0, 1));
    }
    queue.published();
  }

  private static List<Boolean> turns(LockQueue.Ticket... tickets) {
    return Stream.of(tickets)
        .map(ticket -> ticket.turn().toCompletableFuture().getNow(false))
        .toList();
  }

  @Test
  void sharedLocksDoNotOvertakeAWaitingWrite() {
    KeyLocks shared = KeyLocks.of(GroupFixture.get(0, "a"));
    hold(shared);
    LockQueue.Ticket write = queue.enter(access(writing("a")));
    LockQueue.Ticket reader = queue.enter(prepare(TENANT, shared));
    assertThat(
            turns(
                write,
                reader,
                queue.enter(prepare(TENANT, writing("b"))),
                queue.enter(prepare(2, shared))))
        .containsExactly(false, false, true, true);

    hold();
    assertThat(turns(write, reader)).containsExactly(true, false);

    write.leave();
    assertThat(turns(reader)).containsExactly(true);
  }

  @Test
  void aPauseOfAllTenantsWaitsForEarlierCommitsAndHoldsBackLaterOnes() {
    LockQueue.Ticket earlier = queue.enter(new LockWait(LockWait.Kind.DECIDE, 2, KeyLocks.NONE, 0));
    LockQueue.Ticket pause = queue.enter(LockWait.pause(0, List.of(), Set.of()));
    LockQueue.Ticket later =
        queue.enter(new LockWait(LockWait.Kind.DECIDE, TENANT, KeyLocks.NONE, 0));
    assertThat(turns(earlier, pause, later)).containsExactly(true, false, false);

    earlier.leave();
    assertThat(turns(pause, later)).containsExactly(true, false);

    pause.leave();
    assertThat(turns(later)).containsExactly(true);
  }

  @Test
  void workWhoseWaitHasEndedNeverBegins() {
    hold(writing("a"));
    AtomicBoolean hasBegun = new AtomicBoolean();
    CompletionStage<Boolean> result =
        queue.inTurn(
            access(writing("a")),
            5,
            () -> CompletableFuture.completedStage(hasBegun.getAndSet(true)));

    timers.get(0).run();
    hold();

    assertThatThrownBy(result.toCompletableFuture()::join).hasMessageContaining("locked");
    assertThat(hasBegun).isFalse();
    assertThat(memory.heldBytes()).isZero();
  }

  @Test
  void aFullQueueRejectsOnlyItsTenantAndDrainsWithoutRecursion() {
    hold(writing("a"));
    List<CompletableFuture<Integer>> waiting =
        Stream.generate(() ->
                queue
                    .inTurn(
                        prepare(TENANT, writing("a")),
                        5,
                        () ->
                            CompletableFuture.completedStage(
                                Thread.currentThread().getStackTrace().length))
                    .toCompletableFuture())
            .limit(LockQueue.MAX_REQUESTS)
            .toList();

    assertThatThrownBy(() -> queue.enter(access(writing("b"))))
        .isInstanceOfSatisfying(
            QuorateException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED));
    assertThat(turns(queue.enter(prepare(2, writing("a"))))).containsExactly(true);
    hold();

    assertThat(waiting.stream().map(depth -> depth.getNow(0)).distinct())
        .singleElement()
        .isNotEqualTo(0);
    assertThat(timers).isEmpty();
  }
}
