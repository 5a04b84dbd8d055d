package io.quorate.gateway.fair;

import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Admission control for batches and bulk writes. A request waits, in order of arrival, until its
 * tenant has a slot for each operation that it may have in flight. Otherwise an overloaded tenant's
 * requests would all be parsed, and each would lose some operations. On its event loop only.
 */
public final class OperationSlots {
  private static final long SWEEP_MS = 50;

  /** Waiting requests leave this much of the budget to their tenant's other requests. */
  private static final long SPARE_BYTES = 2 << 20;

  private final LoopTimer timer;
  private final BufferBudget requests;
  private final int capacity;
  private final Map<Integer, Tenant> tenants = new HashMap<>();
  private boolean isSweepDue;

  private record Waiter(int operations, long deadlineNanos, Promise<Permit> admitted) {}

  /**
   * Creates the slots of one event loop.
   *
   * @param requests is charged for waiting requests, and so bounds them
   * @param tenantOperations a tenant's limit, of which a quarter is left to its other requests
   */
  public OperationSlots(LoopTimer timer, BufferBudget requests, int tenantOperations) {
    this.timer = timer;
    this.requests = requests;
    this.capacity = tenantOperations - tenantOperations / 4;
  }

  /**
   * Runs a request when it has its slots, which it holds until its future completes. Fails with
   * OVERLOADED if it can't start by the deadline.
   *
   * @param operations an upper bound
   * @param bytes the memory that the request holds while it waits
   */
  public <T> Future<T> run(
      int tenantId,
      int operations,
      long bytes,
      long deadlineNanos,
      Function<Permit, Future<T>> request) {
    return acquire(tenantId, Math.max(1, operations), bytes, deadlineNanos)
        .compose(permit ->
            Future.succeededFuture(permit).compose(request).andThen(ended -> permit.keep(0)));
  }

  private Future<Permit> acquire(int tenantId, int operations, long bytes, long deadlineNanos) {
    Tenant tenant = tenants.computeIfAbsent(tenantId, Tenant::new);
    if (tenant.waiters.isEmpty() && tenant.fits(operations)) {
      return Future.succeededFuture(new Permit(tenant, operations));
    }
    BufferBudget.Share room = requests.of(tenantId);
    if (!room.hasRoom(bytes + SPARE_BYTES)) {
      return Future.failedFuture(overloaded());
    }
    Promise<Permit> admitted = LoopScheduler.promiseOfRequest();
    room.sending(bytes, admitted.future());
    tenant.waiters.add(new Waiter(operations, deadlineNanos, admitted));
    sweepLater();
    return admitted.future();
  }

  private static QuorateException overloaded() {
    return ErrorCode.OVERLOADED.error(
        "batches and bulk writes of this tenant arrive faster than they are served; send fewer at once");
  }

  private void sweepLater() {
    if (!isSweepDue) {
      isSweepDue = true;
      timer.schedule(SWEEP_MS, this::sweep);
    }
  }

  private void sweep() {
    isSweepDue = false;
    long nowNanos = timer.nanoTime();
    List<Waiter> overdue = new ArrayList<>();
    for (Tenant tenant : List.copyOf(tenants.values())) {
      tenant.waiters.removeIf(
          waiter -> nowNanos - waiter.deadlineNanos() >= 0 && overdue.add(waiter));
      tenant.changed();
      if (!tenant.waiters.isEmpty()) {
        sweepLater();
      }
    }
    overdue.forEach(waiter -> waiter.admitted().fail(overloaded()));
  }

  private final class Tenant {
    final int id;
    final Deque<Waiter> waiters = new ArrayDeque<>(0);
    int used;

    Tenant(int id) {
      this.id = id;
    }

    boolean fits(int operations) {
      return used == 0 || used + operations <= capacity;
    }

    void changed() {
      while (!waiters.isEmpty() && fits(waiters.getFirst().operations())) {
        Waiter next = waiters.removeFirst();
        Permit permit = new Permit(this, next.operations());
        // Requests that fail at once would otherwise nest as deeply as the queue is long.
        timer.soon(() -> next.admitted().complete(permit));
      }
      if (used == 0) {
        tenants.remove(id, this);
      }
    }
  }

  /** The slots of one request. */
  public static final class Permit {
    private final Tenant tenant;
    private int held;

    private Permit(Tenant tenant, int operations) {
      this.tenant = tenant;
      this.held = operations;
      tenant.used += operations;
    }

    /** Returns the slots beyond this number, once the request is known to need no more. */
    public void keep(int operations) {
      if (operations < held) {
        tenant.used -= held - operations;
        held = operations;
        tenant.changed();
      }
    }
  }
}
