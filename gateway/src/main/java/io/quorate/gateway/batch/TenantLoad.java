package io.quorate.gateway.batch;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Backpressure per tenant: bounds its operations in flight on this event loop, and queues its large
 * writes. The bytes in flight follow from how fast they are stored ({@link WriteWindow}): more
 * would only miss their deadlines. Small operations never wait behind large ones. On its event loop
 * only.
 */
final class TenantLoad {
  /** Smaller operations are bounded by their number. */
  private static final int LARGE_BYTES = 16 << 10;

  /** Queued writes may total this multiple of the in-flight byte limit; more are rejected. */
  private static final int WAITING_PART = 8;

  /** Longest wait for admission. The idle timeout does not close the connection meanwhile. */
  static final long PATIENCE_NANOS = 60_000_000_000L;

  private static final class Load {
    int operations;
    long bytes;
    long waitingBytes;
    final Deque<Waiting> waiting = new ArrayDeque<>(0);
    final WriteWindow window;

    Load(long mostBytes) {
      window = new WriteWindow(mostBytes);
    }
  }

  private record Waiting(PendingOperation<?, ?> pending, Runnable submit, long sinceNanos) {}

  private final BatchLimits limits;
  private final LoopTimer timer;
  private final Map<Integer, Load> loads = new HashMap<>();

  TenantLoad(BatchLimits limits, LoopTimer timer) {
    this.limits = limits;
    this.timer = timer;
  }

  /**
   * Admits an operation and submits it, at once or when others have completed; or returns the
   * rejection. Each accepted operation needs a matching {@link #leave}.
   */
  @Nullable QuorateException enter(PendingOperation<?, ?> pending, Runnable submit) {
    Load load = loads.computeIfAbsent(pending.tenantId, _ -> new Load(limits.tenantBytes()));
    boolean waits =
        isLarge(pending.bytes) && !(load.waiting.isEmpty() && hasCapacity(load, pending));
    // A tenant that overloads itself must not lose its leases.
    int most = limits.tenantOperations() * (pending.isRenewal() ? 2 : 1);
    if (load.operations >= most
        || (waits && load.waitingBytes + pending.bytes > WAITING_PART * limits.tenantBytes())) {
      return ErrorCode.TOO_MANY_REQUESTS.error("this tenant has too many requests in flight");
    }
    load.operations++;
    if (waits) {
      load.waitingBytes += pending.bytes;
      load.waiting.add(new Waiting(pending, submit, timer.nanoTime()));
    } else {
      admit(load, pending, submit);
    }
    return null;
  }

  boolean isEmpty() {
    return loads.isEmpty();
  }

  /** Whether a tenant has large writes in flight. Others wait for admission only then. */
  boolean hasLargeWrites(int tenantId) {
    Load load = loads.get(tenantId);
    return load != null && load.bytes > 0;
  }

  static boolean isLarge(int bytes) {
    return bytes >= LARGE_BYTES;
  }

  private static boolean hasCapacity(Load load, PendingOperation<?, ?> pending) {
    return load.bytes == 0 || load.bytes + pending.bytes <= load.window.bytes();
  }

  private void admit(Load load, PendingOperation<?, ?> pending, Runnable submit) {
    if (isLarge(pending.bytes)) {
      load.bytes += pending.bytes;
      pending.admittedNanos = OptionalLong.of(timer.nanoTime());
    }
    submit.run();
  }

  void leave(PendingOperation<?, ?> pending) {
    Load load = loads.get(pending.tenantId);
    if (load == null || load.operations == 0) {
      throw new IllegalStateException("tenant " + pending.tenantId + " has nothing in flight");
    }
    load.operations--;
    if (pending.admittedNanos.isPresent()) {
      load.bytes -= pending.bytes;
      load.window.ended(pending.bytes, pending.admittedNanos.getAsLong(), timer.nanoTime());
    }
    if (load.operations == 0) {
      loads.remove(pending.tenantId);
    }
    for (Waiting next = load.waiting.peek();
        next != null && hasCapacity(load, next.pending());
        next = load.waiting.peek()) {
      load.waiting.remove();
      load.waitingBytes -= next.pending().bytes;
      admit(load, next.pending(), next.submit());
    }
  }

  /** Rejects the writes that have waited too long for admission. */
  void sweep(long nowNanos) {
    List<PendingOperation<?, ?>> overdue = new ArrayList<>(0);
    for (Load load : loads.values()) {
      for (Waiting next = load.waiting.peek();
          next != null && nowNanos - next.sinceNanos() >= PATIENCE_NANOS;
          next = load.waiting.peek()) {
        load.waiting.remove();
        load.waitingBytes -= next.pending().bytes;
        overdue.add(next.pending());
      }
    }
    overdue.forEach(pending ->
        pending.fail(
            ErrorCode.OVERLOADED,
            "large values of this tenant arrive faster than they are stored; send fewer at once"));
  }
}
