package io.quorate.storage.group;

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
 * <p>The tension: a frame of a gateway has operations of many tenants and is answered as a whole,
 * so it can't be divided between them. So tenants have no lines here; a frame has a place by
 * start-time fair queuing (Goyal, Vin and Cheng, 1996). Each tenant's operations begin, in a time
 * that counts served cost, where the tenant's last ones ended, and no earlier than what is being
 * served; a frame goes when the first of its tenants would. So whoever has had little goes next,
 * and frames that carry nothing but what a busy tenant wants wait for all others. When there is no
 * room, the last one goes.
 *
 * <p>As long as all that waits fits into the next entry, it goes as it came, and nobody is counted.
 * Not thread-safe.
 */
final class WriteQueue {
  /** What an operation costs besides its bytes, in bytes. */
  static final int OPERATION_COST = 1 << 10;

  private final GroupLimits limits;

  /** In their order, without a place yet. */
  private final Deque<QueuedCommands> arrivals = new ArrayDeque<>();

  private final TreeSet<Place> places =
      new TreeSet<>(Comparator.comparingLong(Place::start).thenComparingLong(Place::number));

  /** By tenant: where its next operations begin. */
  private final Map<Integer, Long> ends = new HashMap<>();

  private long served;
  private long number;
  private int operations;
  private long bytes;

  private record Place(long start, long number, QueuedCommands pending) {}

  WriteQueue(GroupLimits limits) {
    this.limits = limits;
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

  /** Adds a request; returns those that are refused for it, or it. */
  List<QueuedCommands> add(QueuedCommands pending) {
    boolean isAlone = isEmpty();
    arrivals.addLast(pending);
    operations += pending.operations();
    bytes += pending.bytes();
    if (operations <= limits.queuedOperations() && (bytes <= limits.queuedBytes() || isAlone)) {
      return List.of();
    }
    return refuseLast();
  }

  private List<QueuedCommands> refuseLast() {
    arrivals.forEach(this::place);
    arrivals.clear();
    List<QueuedCommands> refused = new ArrayList<>();
    while (operations > limits.queuedOperations()
        || (bytes > limits.queuedBytes() && places.size() > 1)) {
      QueuedCommands last = places.pollLast().pending();
      left(last);
      // It was not served, so it must not count.
      last.costs((tenantId, cost) -> ends.merge(tenantId, -cost, Long::sum));
      refused.add(last);
    }
    return refused;
  }

  /** Takes what goes into the next entry: at least one request, and no more than fit. */
  List<QueuedCommands> take() {
    List<QueuedCommands> taken = new ArrayList<>();
    if (places.isEmpty()
        && operations <= limits.entryOperations()
        && bytes <= limits.entryBytes()) {
      taken.addAll(arrivals);
      arrivals.clear();
      operations = 0;
      bytes = 0;
      return taken;
    }
    arrivals.forEach(this::place);
    arrivals.clear();
    int count = 0;
    long size = 0;
    do {
      Place next = places.pollFirst();
      served = Math.max(served, next.start());
      taken.add(next.pending());
      left(next.pending());
      count += next.pending().operations();
      size += next.pending().bytes();
    } while (!places.isEmpty()
        && count + places.first().pending().operations() <= limits.entryOperations()
        && size + places.first().pending().bytes() <= limits.entryBytes());
    if (places.isEmpty()) {
      served = 0;
      ends.clear();
    }
    return taken;
  }

  /** Takes all, in no order that matters. */
  List<QueuedCommands> clear() {
    List<QueuedCommands> all = new ArrayList<>(arrivals);
    places.forEach(place -> all.add(place.pending()));
    arrivals.clear();
    places.clear();
    ends.clear();
    operations = 0;
    bytes = 0;
    return all;
  }

  /** The node's own commands have no tenant, and go next. */
  private void place(QueuedCommands pending) {
    long[] start = {Long.MAX_VALUE};
    pending.costs(
        (tenantId, cost) -> {
          long begin = Math.max(served, ends.getOrDefault(tenantId, 0L));
          ends.put(tenantId, begin + cost);
          start[0] = Math.min(start[0], begin);
        });
    places.add(new Place(start[0] == Long.MAX_VALUE ? served : start[0], number++, pending));
  }

  private void left(QueuedCommands pending) {
    operations -= pending.operations();
    bytes -= pending.bytes();
  }
}
