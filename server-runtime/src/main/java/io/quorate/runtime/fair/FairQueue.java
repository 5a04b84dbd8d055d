package io.quorate.runtime.fair;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Fair queueing between tenants: one FIFO queue ("line") per tenant, served by deficit round robin
 * by cost (Shreedhar and Varghese, 1995).
 *
 * <p>Each turn gives a line a quantum of credit. Credit that is too little for the next item
 * carries over to the next turn; a line that empties loses it. So competing lines get equal cost
 * over time, whatever their item sizes, and a light tenant waits for at most one turn of each other
 * line, however long those are. A line without competition is served without accounting.
 *
 * <p>Deterministic, as simulations require. Not thread-safe.
 *
 * @param <T> the type of the queued items
 */
public final class FairQueue<T> {
  /** Up to this many lines, an empty line is kept for reuse by its tenant. */
  private static final int MAX_KEPT = 256;

  private final long quantum;
  private final ToLongFunction<T> cost;
  private final Map<Integer, Line<T>> lines = new HashMap<>();
  private final Deque<Line<T>> turns = new ArrayDeque<>();
  private int size;

  private static final class Line<T> {
    final int tenantId;
    final Deque<T> items = new ArrayDeque<>(4);
    long waitingCost;
    long credit;

    Line(int tenantId) {
      this.tenantId = tenantId;
    }
  }

  /**
   * An empty queue.
   *
   * @param quantum the credit per turn: the cost of a few typical items
   * @param cost the cost of an item, which must be positive and must not change
   */
  public FairQueue(long quantum, ToLongFunction<T> cost) {
    this.quantum = quantum;
    this.cost = cost;
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public void add(int tenantId, T item) {
    Line<T> line = lines.computeIfAbsent(tenantId, Line::new);
    if (line.items.isEmpty()) {
      // Credits the first turn now, since next() adds a quantum only when a turn ends.
      line.credit = quantum;
      turns.addLast(line);
    }
    line.items.addLast(item);
    count(line, item, 1);
  }

  /** As {@link #add}, but a line that was empty is served next. */
  public void addUrgent(int tenantId, T item) {
    Line<T> line = lines.get(tenantId);
    if (line == null || line.items.isEmpty()) {
      putBack(tenantId, item);
    } else {
      add(tenantId, item);
    }
  }

  /**
   * The line for a tenant's lease renewals, which must not wait behind its other requests. It has
   * the share of any other line, so a flood of renewals starves nobody.
   */
  public static int renewalsOf(int tenantId) {
    return ~tenantId;
  }

  /** Charges a competing line for what a served item cost beyond its estimate, or refunds it. */
  public void correct(int tenantId, long extraCost) {
    Line<T> line = lines.get(tenantId);
    if (line != null && turns.size() > 1) {
      line.credit -= extraCost;
    }
  }

  /** Requeues a removed item at the head of its tenant's line; an empty line is served next. */
  public void putBack(int tenantId, T item) {
    Line<T> line = lines.computeIfAbsent(tenantId, Line::new);
    if (line.items.isEmpty()) {
      line.credit = quantum;
      turns.addFirst(line);
    }
    line.items.addFirst(item);
    count(line, item, 1);
  }

  /** The item that {@link #poll} would return, without removing it. */
  public @Nullable T peek() {
    return isEmpty() ? null : next().items.peekFirst();
  }

  /** Removes the next item in round-robin order; null if the queue is empty. */
  public @Nullable T poll() {
    if (isEmpty()) {
      return null;
    }
    Line<T> line = next();
    T item = line.items.removeFirst();
    if (turns.size() > 1) {
      line.credit -= cost.applyAsLong(item);
    }
    count(line, item, -1);
    if (line.items.isEmpty()) {
      turns.removeFirst();
      forget(line);
    }
    return item;
  }

  /** The line whose turn it is: the first one whose credit covers its next item. */
  private Line<T> next() {
    Line<T> line = turns.getFirst();
    if (turns.size() == 1) {
      line.credit = 0;
      return line;
    }
    while (line.credit < cost.applyAsLong(line.items.getFirst())) {
      line.credit += quantum;
      turns.addLast(turns.removeFirst());
      line = turns.getFirst();
    }
    return line;
  }

  /**
   * Sheds load from a full queue: evicts the newest item of the tenant with the most queued cost.
   *
   * @param tenantId the tenant that wants to add an item
   * @param wanted the cost of that item
   * @return null if no tenant has more queued cost than that tenant would have with the item
   */
  public @Nullable T displace(int tenantId, long wanted) {
    Line<T> own = lines.get(tenantId);
    long most = (own == null ? 0 : own.waitingCost) + wanted;
    Line<T> longest = null;
    for (Line<T> line : turns) {
      if (line.waitingCost > most) {
        most = line.waitingCost;
        longest = line;
      }
    }
    if (longest == null) {
      return null;
    }
    T item = longest.items.removeLast();
    count(longest, item, -1);
    if (longest.items.isEmpty()) {
      turns.remove(longest);
      forget(longest);
    }
    return item;
  }

  /** Removes the items that match. The predicate is called once per item. */
  public void removeIf(Predicate<T> test) {
    Iterator<Line<T>> each = turns.iterator();
    while (each.hasNext()) {
      Line<T> line = each.next();
      line.items.removeIf(item -> {
        boolean isGone = test.test(item);
        if (isGone) {
          count(line, item, -1);
        }
        return isGone;
      });
      if (line.items.isEmpty()) {
        each.remove();
        forget(line);
      }
    }
  }

  private void count(Line<T> line, T item, int sign) {
    size += sign;
    line.waitingCost += sign * cost.applyAsLong(item);
  }

  private void forget(Line<T> line) {
    if (lines.size() > MAX_KEPT) {
      lines.remove(line.tenantId);
    }
  }
}
