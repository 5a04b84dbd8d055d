package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.platform.memory.MemoryAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The requests at a group's leader that wait for transactions over several groups. Conflicting
 * requests get their turns in arrival order, so none starves, and a request keeps its place until
 * its work is done. Each tenant has a queue and limits of its own.
 *
 * <p>The queue only provides fairness. The state machine checks locks again, so nothing is unsafe
 * if a request bypasses the queue, or if a new leader starts with an empty one.
 *
 * <p>Thread-safe and non-blocking. Turns are given outside the lock, by whichever thread ends a
 * wait.
 */
public final class LockQueue {
  static final int MAX_REQUESTS = 1_024;
  private static final long MAX_BYTES = 32 << 20;
  private static final int ALL_TENANTS = 0;

  private final Supplier<OpenTransactions> published;
  private final TaskTimer timer;
  private final MemoryAccount memory;

  /** The state at the last check; a publication that leaves it unchanged needs none. */
  private volatile OpenTransactions seen = OpenTransactions.NONE;

  // Guarded by this.
  private final Map<Integer, List<Ticket>> queues = new TreeMap<>();
  private final Deque<Ticket> due = new ArrayDeque<>();
  private boolean isGivingTurns;
  private long arrivals;

  /** A place in the queue. */
  public final class Ticket {
    private final LockWait request;
    private final long number;
    private final CompletableFuture<Boolean> turn = new CompletableFuture<>();

    // Guarded by the queue.
    private boolean hasTurn;
    private boolean hasLeft;

    /**
     * Whether what blocked it at the last check is still there, which is cheaper than a new check.
     */
    private Predicate<OpenTransactions> isStillBlocked = open -> false;

    private Ticket(LockWait request, long number) {
      this.request = request;
      this.number = number;
    }

    /** Completes with true when nothing blocks the request, or with false if it leaves before. */
    public CompletionStage<Boolean> turn() {
      return turn;
    }

    /** Gives up the place. Idempotent. */
    public void leave() {
      turn.complete(false);
      remove(this);
    }
  }

  LockQueue(Supplier<OpenTransactions> published, TaskTimer timer, MemoryAccount memory) {
    this.published = published;
    this.timer = timer;
    this.memory = memory;
  }

  /**
   * Does some work in a request's turn.
   *
   * @return fails with KEY_LOCKED if the turn has not come in time, and with OVERLOADED if the
   *     tenant's queue is full; the work has then not begun
   */
  public <T> CompletionStage<T> inTurn(
      LockWait request, long waitMs, Supplier<CompletionStage<T>> work) {
    Ticket ticket;
    try {
      ticket = enter(request);
    } catch (QuorateException full) {
      return CompletableFuture.failedStage(full);
    }
    if (waitMs == 0) {
      ticket.turn.complete(false);
    }
    Runnable cancel =
        ticket.turn.isDone() ? () -> {} : timer.after(waitMs, () -> ticket.turn.complete(false));
    return ticket
        .turn
        .thenCompose(
            hasTurn -> {
              cancel.run();
              return hasTurn
                  ? work.get()
                  : CompletableFuture.<T>failedStage(
                      Refusals.of(new Outcome.Refused(ErrorCode.KEY_LOCKED)));
            })
        .whenComplete((result, error) -> ticket.leave());
  }

  /**
   * Takes a place, which the caller must leave within a bounded time.
   *
   * @throws QuorateException OVERLOADED
   */
  public Ticket enter(LockWait request) {
    Ticket ticket;
    synchronized (this) {
      requireRoom(request);
      ticket = new Ticket(request, arrivals++);
      queues.computeIfAbsent(request.tenantId(), first -> new ArrayList<>()).add(ticket);
      ticket.hasTurn = !isBlocked(ticket, published.get());
      if (!ticket.hasTurn) {
        return ticket;
      }
    }
    ticket.turn.complete(true);
    return ticket;
  }

  /** The number of requests whose turn has not come. */
  public synchronized long waiting() {
    return queues.values().stream().flatMap(List::stream).filter(ticket -> !ticket.hasTurn).count();
  }

  /** A request without bytes is a step of work that was admitted before, or of a move or a cut. */
  private void requireRoom(LockWait request) {
    if (request.bytes() == 0) {
      return;
    }
    List<Ticket> queue = queueOf(request.tenantId());
    long bytes = request.bytes();
    for (Ticket ticket : queue) {
      bytes += ticket.request.bytes();
    }
    if (queue.size() >= MAX_REQUESTS || bytes > MAX_BYTES || !memory.tryReserve(request.bytes())) {
      throw ErrorCode.OVERLOADED.error(
          "too many of the tenant's requests are in transactions over several groups, or wait for one; retry later");
    }
  }

  private List<Ticket> queueOf(int tenantId) {
    return queues.getOrDefault(tenantId, List.of());
  }

  private boolean isBlocked(Ticket ticket, OpenTransactions open) {
    LockWait request = ticket.request;
    int tenantId = request.tenantId();
    if (ticket.isStillBlocked.test(open) || request.waitsForEnd(open)) {
      return true;
    }
    // Waiting for the nearest request makes a long queue on one key a chain, of which one link
    // wakes.
    boolean waits =
        tenantId == ALL_TENANTS
            ? queues.values().stream().anyMatch(queue -> waitsIn(queue, ticket))
            : waitsIn(queueOf(tenantId), ticket) || waitsIn(queueOf(ALL_TENANTS), ticket);
    return waits || waitsForIntent(ticket, open);
  }

  private static boolean waitsIn(List<Ticket> queue, Ticket ticket) {
    for (int i = queue.size() - 1; i >= 0; i--) {
      Ticket other = queue.get(i);
      if (other.number < ticket.number && ticket.request.waitsFor(other.request)) {
        ticket.isStillBlocked = open -> !other.hasLeft;
        return true;
      }
    }
    return false;
  }

  private static boolean waitsForIntent(Ticket ticket, OpenTransactions open) {
    int tenantId = ticket.request.tenantId();
    for (OpenTransactions.Intent intent : open.intentsOf(tenantId)) {
      if (intent.locks().conflictsWith(ticket.request.locks())) {
        ticket.isStillBlocked = later -> later.intent(tenantId, intent.id()) != null;
        return true;
      }
    }
    return false;
  }

  private void remove(Ticket ticket) {
    int tenantId = ticket.request.tenantId();
    synchronized (this) {
      List<Ticket> queue = queues.get(tenantId);
      if (queue == null || !queue.remove(ticket)) {
        return;
      }
      if (queue.isEmpty()) {
        queues.remove(tenantId);
      }
      memory.release(ticket.request.bytes());
      ticket.hasLeft = true;
    }
    if (ticket.request.kind() != LockWait.Kind.COORDINATE) {
      release(
          other -> tenantId == ALL_TENANTS || other == ALL_TENANTS || other == tenantId,
          waiting -> !isBlocked(waiting, published.get()));
    }
  }

  /** Gives turns to the requests that ended transactions have blocked; after each publication. */
  @SuppressWarnings("ReferenceEquality") // Each change yields a new instance.
  void published() {
    OpenTransactions before = seen;
    OpenTransactions open = published.get();
    if (open != before) {
      seen = open;
      release(
          tenantId ->
              tenantId == ALL_TENANTS
                  || before.intentsOf(tenantId) != open.intentsOf(tenantId)
                  || before.recordsOf(tenantId) != open.recordsOf(tenantId),
          waiting -> !isBlocked(waiting, open));
    }
  }

  /** Gives all requests their turn, in which they learn that this replica no longer leads. */
  void endWaits() {
    release(tenantId -> true, waiting -> true);
  }

  private void release(IntPredicate ofTenant, Predicate<Ticket> mayProceed) {
    synchronized (this) {
      queues.forEach(
          (tenantId, queue) -> {
            if (ofTenant.test(tenantId)) {
              for (Ticket ticket : queue) {
                if (!ticket.hasTurn && mayProceed.test(ticket)) {
                  ticket.hasTurn = true;
                  due.add(ticket);
                }
              }
            }
          });
      // Work that fails at once leaves within its turn, and a recursion could exhaust the stack.
      if (isGivingTurns || due.isEmpty()) {
        return;
      }
      isGivingTurns = true;
    }
    for (Ticket ticket = nextDue(); ticket != null; ticket = nextDue()) {
      ticket.turn.complete(true);
    }
  }

  private synchronized @Nullable Ticket nextDue() {
    isGivingTurns = !due.isEmpty();
    return due.poll();
  }

  void close() {
    endWaits();
    memory.close();
  }
}
