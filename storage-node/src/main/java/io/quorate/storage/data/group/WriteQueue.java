package io.quorate.storage.data.group;

import io.quorate.storage.platform.memory.MemoryAccount;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Queue of writes that wait for a log entry, with fair queueing between tenants and load shedding.
 *
 * <p>A gateway's frame has operations of many tenants and gets one reply, so it cannot be split
 * into per-tenant queues. Instead, frames are ordered by start-time fair queueing (Goyal, Vin and
 * Cheng, 1996). Virtual time counts served cost. A tenant's start tag is the later of its last
 * finish tag and the virtual time; a frame has the earliest start tag of its tenants. So the
 * least-served tenant goes next, and frames with only a busy tenant's operations wait for all
 * others. When the queue is full, or the group has used up its share of the node's memory budget,
 * the last frames in this order are shed.
 *
 * <p>While everything queued fits into the next entry, the order is FIFO and no cost is charged.
 * Not thread-safe.
 */
final class WriteQueue {

  /** A write is on the heap three times: as it arrived, decoded, and in its log entry. */
  private static final int COPIES = 3;

  /** The heap that an operation's objects and its outcome take. */
  private static final int OPERATION_HEAP_BYTES = 256;

  private final GroupLimits limits;
  private final MemoryAccount memory;

  /** Requests without a start tag yet, in arrival order. */
  private final Deque<QueuedCommands> arrivals = new ArrayDeque<>();

  private final TreeSet<Ticket> places =
      new TreeSet<>(Comparator.comparingLong(Ticket::start).thenComparingLong(Ticket::number));

  /** The finish tag of each tenant's last operations. */
  private final Map<Integer, Long> finishTags = new HashMap<>();

  private long served;
  private long number;
  private int operations;
  private long bytes;
  private long work;

  private record Ticket(long start, long number, QueuedCommands pending) {}

  /**
   * @param memory is charged for each request, until it is shed or {@link #completed}
   */
  WriteQueue(GroupLimits limits, MemoryAccount memory) {
    this.limits = limits;
    this.memory = memory;
  }

  private static long heapBytes(int operations, long bytes) {
    return COPIES * bytes + (long) OPERATION_HEAP_BYTES * operations;
  }

  private static long heapBytes(QueuedCommands pending) {
    return heapBytes(pending.operations(), pending.bytes());
  }

  /** Releases the memory of a batch from {@link #take}. For any thread. */
  void completed(List<QueuedCommands> batch) {
    long heapBytes = 0;
    for (QueuedCommands pending : batch) {
      heapBytes += heapBytes(pending);
    }
    memory.release(heapBytes);
  }

  boolean isEmpty() {
    return arrivals.isEmpty() && places.isEmpty();
  }

  int operations() {
    return operations;
  }

  long bytes() {
    return bytes;
  }

  /** Adds a request; returns the requests that are shed, which may include this one. */
  List<QueuedCommands> add(QueuedCommands pending) {
    boolean isAlone = isEmpty();
    arrivals.addLast(pending);
    operations += pending.operations();
    bytes += pending.bytes();
    work += pending.work();
    long heapBytes = heapBytes(pending);
    // A short queue is admitted even if large entries in flight hold the group's whole share.
    boolean isShort = heapBytes(operations, bytes) <= MemoryAccount.GUARANTEED_BYTES;
    boolean hasMemory = memory.admits(heapBytes, isShort);
    memory.reserve(heapBytes);
    if (hasMemory
        && operations <= limits.queuedOperations()
        && (bytes <= limits.queuedBytes() || isAlone)) {
      return List.of();
    }
    return refuseLast(hasMemory ? 0 : heapBytes);
  }

  /** Sheds requests until the queue is within its limits and this much memory is released. */
  private List<QueuedCommands> refuseLast(long missingBytes) {
    long releasedBytes = 0;
    arrivals.forEach(this::place);
    arrivals.clear();
    List<QueuedCommands> refused = new ArrayList<>();
    while (releasedBytes < missingBytes
        || operations > limits.queuedOperations()
        || (bytes > limits.queuedBytes() && places.size() > 1)) {
      QueuedCommands last = places.pollLast().pending();
      left(last);
      // Refund the cost, since the request was not served.
      last.costs((tenantId, cost) -> finishTags.merge(tenantId, -cost, Long::sum));
      refused.add(last);
      releasedBytes += heapBytes(last);
    }
    memory.release(releasedBytes);
    return refused;
  }

  /** Dequeues the batch for the next entry: as many requests as fit, and at least one. */
  List<QueuedCommands> take(long maxWork) {
    List<QueuedCommands> taken = new ArrayList<>();
    if (places.isEmpty()
        && operations <= limits.entryOperations()
        && bytes <= limits.entryBytes()
        && work <= maxWork) {
      taken.addAll(arrivals);
      arrivals.clear();
      operations = 0;
      work = 0;
      bytes = 0;
      return taken;
    }
    arrivals.forEach(this::place);
    arrivals.clear();
    int count = 0;
    long size = 0;
    long takenWork = 0;
    do {
      Ticket next = places.pollFirst();
      served = Math.max(served, next.start());
      taken.add(next.pending());
      left(next.pending());
      count += next.pending().operations();
      size += next.pending().bytes();
      takenWork += next.pending().work();
    } while (!places.isEmpty()
        && takenWork + places.first().pending().work() <= maxWork
        && count + places.first().pending().operations() <= limits.entryOperations()
        && size + places.first().pending().bytes() <= limits.entryBytes());
    if (places.isEmpty()) {
      served = 0;
      finishTags.clear();
    }
    return taken;
  }

  /** Removes and returns all requests, in no particular order. */
  List<QueuedCommands> clear() {
    List<QueuedCommands> all = new ArrayList<>(arrivals);
    places.forEach(place -> all.add(place.pending()));
    arrivals.clear();
    places.clear();
    finishTags.clear();
    memory.release(heapBytes(operations, bytes));
    operations = 0;
    work = 0;
    bytes = 0;
    return all;
  }

  /** Assigns a start tag. Internal commands have no tenant and go next. */
  private void place(QueuedCommands pending) {
    long[] start = {Long.MAX_VALUE};
    pending.costs((tenantId, cost) -> {
      long begin = Math.max(served, finishTags.getOrDefault(tenantId, 0L));
      finishTags.put(tenantId, begin + cost);
      start[0] = Math.min(start[0], begin);
    });
    places.add(new Ticket(start[0] == Long.MAX_VALUE ? served : start[0], number++, pending));
  }

  private void left(QueuedCommands pending) {
    operations -= pending.operations();
    bytes -= pending.bytes();
    work -= pending.work();
  }
}
