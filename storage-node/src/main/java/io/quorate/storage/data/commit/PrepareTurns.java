package io.quorate.storage.data.commit;

import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.frame.Outcomes;
import io.quorate.storage.data.group.LockQueue;
import io.quorate.storage.data.group.LockWait;
import io.quorate.storage.data.group.TaskTimer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps a prepare's place in the {@link LockQueue} from one call to the next. A long wait for a
 * lock takes several calls, and later requests would otherwise overtake it at each. Thread-safe and
 * non-blocking.
 */
final class PrepareTurns {
  /** How long the place of a coordinator that has failed can delay other requests. */
  private static final long KEEP_MS = 500;

  private final LockQueue locks;
  private final TaskTimer timer;

  /** By the id of the attempt; the lock queue bounds them. The thread that removes one owns it. */
  private final Map<Long, KeptPlace> kept = new ConcurrentHashMap<>();

  /** Compared by identity, so that the timer of an earlier call leaves it alone. */
  private static final class KeptPlace {
    final LockQueue.Ticket ticket;

    KeptPlace(LockQueue.Ticket ticket) {
      this.ticket = ticket;
    }
  }

  PrepareTurns(LockQueue locks, TaskTimer timer) {
    this.locks = locks;
    this.timer = timer;
  }

  /**
   * Prepares in the attempt's turn, or replies KEY_LOCKED after the wait.
   *
   * @throws io.quorate.proto.error.QuorateException OVERLOADED if the tenant's queue is full
   */
  CompletionStage<TxnReply> inTurn(
      long id, LockWait request, int waitMs, Supplier<CompletionStage<TxnReply>> prepare) {
    KeptPlace place = kept.remove(id);
    LockQueue.Ticket ticket = place == null ? locks.enter(request) : place.ticket;
    CompletableFuture<Boolean> turn = ticket.turn().toCompletableFuture().copy();
    if (waitMs == 0) {
      turn.complete(false);
    }
    Runnable cancel = turn.isDone() ? () -> {} : timer.after(waitMs, () -> turn.complete(false));
    return turn.thenCompose(hasTurn -> {
      cancel.run();
      if (hasTurn) {
        return turn.thenCompose(now -> prepare.get())
            .whenComplete((reply, error) -> ticket.leave());
      }
      keep(id, new KeptPlace(ticket));
      return CompletableFuture.completedStage(Outcomes.refusal(ErrorCode.KEY_LOCKED));
    });
  }

  private void keep(long id, KeptPlace place) {
    if (kept.putIfAbsent(id, place) != null) {
      place.ticket.leave();
      return;
    }
    timer.after(
        KEEP_MS,
        () -> {
          if (kept.remove(id, place)) {
            place.ticket.leave();
          }
        });
  }

  /** Gives up the place of an attempt, if it has one. */
  void leave(long id) {
    KeptPlace place = kept.remove(id);
    if (place != null) {
      place.ticket.leave();
    }
  }
}
