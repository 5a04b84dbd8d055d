package io.quorate.gateway.etcd;

import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.http.BufferBudget;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Bounds the number and the memory of snapshot streams. Backup jobs start at the same minute, so a
 * stream waits for what it needs, and keeps it until its call is over. One per event loop.
 */
final class SnapshotAdmission {
  private static final int MAX_STREAMS = 8;
  private static final int MAX_WAIT_MS = 120_000;
  private static final int RETRY_MS = 100;

  private final TenantStore store;
  private final BufferBudget responses;

  /** The tenants that have a stream. Each has one at a time. */
  private final Set<Integer> streaming = new HashSet<>();

  private long orderBytes;

  SnapshotAdmission(TenantStore store, BufferBudget responses) {
    this.store = store;
    this.responses = responses;
  }

  Future<Void> takeTurn(EtcdCall call) {
    int tenantId = call.tenantId();
    return await(call, () -> streaming.size() < MAX_STREAMS && streaming.add(tenantId))
        .onSuccess(turn -> call.responses().whenOver(() -> streaming.remove(tenantId)));
  }

  /** Holds bytes of the tenant's response buffer. */
  Future<Void> reserve(EtcdCall call, long bytes) {
    return await(call, () -> call.tryHold(bytes));
  }

  /**
   * Holds memory for ordering keys, and returns how much. One stream gets a quarter of the buffer,
   * and all get a third, so that their tenants keep room for other responses.
   */
  Future<Long> reserveOrder(EtcdCall call, long wanted) {
    long bytes = Math.min(wanted, responses.limitBytes() / 4);
    return await(
            call, () -> orderBytes + bytes <= responses.limitBytes() / 3 && call.tryHold(bytes))
        .map(reserved -> {
          orderBytes += bytes;
          call.responses().whenOver(() -> orderBytes -= bytes);
          return bytes;
        });
  }

  private Future<Void> await(EtcdCall call, BooleanSupplier acquire) {
    int[] waitedMs = {0};
    return Loops.whileTrue(() -> {
      if (call.responses().isOver()) {
        return EtcdError.STOPPED.failure();
      } else if (acquire.getAsBoolean()) {
        return Future.succeededFuture(false);
      }
      waitedMs[0] += RETRY_MS;
      return waitedMs[0] > MAX_WAIT_MS
          ? EtcdError.TOO_MANY_REQUESTS.failure()
          : store.after(RETRY_MS).map(true);
    });
  }
}
