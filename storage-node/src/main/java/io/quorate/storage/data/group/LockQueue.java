package io.quorate.storage.data.group;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.platform.memory.MemoryAccount;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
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

  /** Most of these wait for admission, which is cheaper than a rejection and a retry. */
  private static final int MAX_COORDINATED = 8_192;

  private static final long MAX_BYTES = 32 << 20;
  private static final int ALL_TENANTS = 0;

  private final Supplier<OpenTransactions> published;
  private final TaskTimer timer;
  private final MemoryAccount memory;

  /** The state at the last check; a publication that leaves it unchanged needs none. */
  private volatile OpenTransactions seen = OpenTransactions.NONE;

  // Guarded by this.
  private final Map<Integer, TenantTickets> queues = new TreeMap<>();
  private final Deque<Ticket> due = new ArrayDeque<>();
  private boolean isGivingTurns;
  private long arrivals;

  private static final class TenantTickets {
    /** By arrival. Coordinated transactions block nothing, so they are only counted. */
    final NavigableMap<Long, Ticket> ordered = new TreeMap<>();

    /** Those without a turn, in the same order. */
    final Set<Ticket> waiting = new LinkedHashSet<>();

    int coordinated;
    long bytes;
  }

  /** A place in the queue. */
  public final class Ticket {
    private final LockWait request;
    private final long number;
    private final CompletableFuture<Boolean> turn = new CompletableFuture<>();

    // Guarded by the queue.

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
        .thenCompose(hasTurn -> {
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
      TenantTickets queue =
          Objects.requireNonNullElseGet(queues.get(request.tenantId()), TenantTickets::new);
      requireRoom(queue, request);
      queues.put(request.tenantId(), queue);
      queue.bytes += request.bytes();
      ticket = new Ticket(request, arrivals++);
      if (request.kind() == LockWait.Kind.COORDINATE) {
        queue.coordinated++;
      } else {
        queue.ordered.put(ticket.number, ticket);
        if (isBlocked(ticket, published.get())) {
          queue.waiting.add(ticket);
          return ticket;
        }
      }
    }
    ticket.turn.complete(true);
    return ticket;
  }

  /** The number of requests whose turn has not come. */
  public synchronized long waiting() {
    return queues.values().stream().mapToLong(queue -> queue.waiting.size()).sum();
  }

  /** A request without bytes is a step of work that was admitted before, or of a move or a cut. */
  private void requireRoom(TenantTickets queue, LockWait request) {
    if (request.bytes() == 0) {
      return;
    }
    boolean isFull =
        request.kind() == LockWait.Kind.COORDINATE
            ? queue.coordinated >= MAX_COORDINATED
            : queue.ordered.size() >= MAX_REQUESTS;
    if (isFull
        || queue.bytes + request.bytes() > MAX_BYTES
        || !memory.tryReserve(request.bytes())) {
      throw ErrorCode.OVERLOADED.error(
          "too many of the tenant's requests are in transactions over several groups, or wait for one; retry later");
    }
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
            : waitsIn(queues.get(tenantId), ticket) || waitsIn(queues.get(ALL_TENANTS), ticket);
    return waits || waitsForIntent(ticket, open);
  }

  private static boolean waitsIn(@Nullable TenantTickets queue, Ticket ticket) {
    if (queue == null) {
      return false;
    }
    for (Ticket other : queue.ordered.headMap(ticket.number, false).descendingMap().values()) {
      if (ticket.request.waitsFor(other.request)) {
        ticket.isStillBlocked = open -> !other.hasLeft;
        return true;
      }
    }
    return false;
  }

  private static boolean waitsForIntent(Ticket ticket, OpenTransactions open) {
    int tenantId = ticket.request.tenantId();
    OpenTransactions.Intent intent = open.blocker(tenantId, ticket.request.locks());
    if (intent != null) {
      ticket.isStillBlocked = later -> intent.equals(later.intent(tenantId, intent.id()));
    }
    return intent != null;
  }

  private void remove(Ticket ticket) {
    int tenantId = ticket.request.tenantId();
    synchronized (this) {
      if (ticket.hasLeft) {
        return;
      }
      TenantTickets queue = Objects.requireNonNull(queues.get(tenantId));
      queue.bytes -= ticket.request.bytes();
      queue.waiting.remove(ticket);
      if (queue.ordered.remove(ticket.number) == null) {
        queue.coordinated--;
      }
      if (queue.ordered.isEmpty() && queue.coordinated == 0) {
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
          tenantId -> tenantId == ALL_TENANTS || open.hasChangedSince(before, tenantId),
          waiting -> !isBlocked(waiting, open));
    }
  }

  /** Gives all requests their turn, in which they learn that this replica no longer leads. */
  void endWaits() {
    release(tenantId -> true, waiting -> true);
  }

  private void release(IntPredicate ofTenant, Predicate<Ticket> mayProceed) {
    synchronized (this) {
      queues.forEach((tenantId, queue) -> {
        if (ofTenant.test(tenantId)) {
          queue.waiting.removeIf(ticket -> mayProceed.test(ticket) && due.add(ticket));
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
