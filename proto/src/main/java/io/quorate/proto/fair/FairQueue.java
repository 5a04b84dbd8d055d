package io.quorate.proto.fair;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Fair queueing between tenants: one FIFO line per tenant, served by deficit round robin by cost
 * (Shreedhar and Varghese, 1995).
 *
 * <p>A turn is worth a quantum of cost. What a line did not use of it, because its next item costs
 * more, it has for its next turn; a line that ends loses it. So over time lines that compete get
 * the same cost, whatever their items are like, and who comes with little waits for one turn of
 * each of the others at most, however long their lines are. A line that is alone has all the turns
 * and no accounts.
 *
 * <p>Deterministic, as a simulation needs it. Not thread-safe.
 *
 * @param <T> what waits
 */
public final class FairQueue<T> {
  /** Lines that ended and are kept for their tenants' next items. */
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
   * @param quantum what a turn is worth: some usual items
   * @param cost of an item, positive and always the same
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
      // With a turn at hand: the one whose turn it is has had its own.
      line.credit = quantum;
      turns.addLast(line);
    }
    line.items.addLast(item);
    count(line, item, 1);
  }

  /** Puts something back that was taken: before all others of its tenant, whose turn it is. */
  public void putBack(int tenantId, T item) {
    Line<T> line = lines.computeIfAbsent(tenantId, Line::new);
    if (line.items.isEmpty()) {
      line.credit = quantum;
      turns.addFirst(line);
    }
    line.items.addFirst(item);
    count(line, item, 1);
  }

  /** What {@link #poll} would take. */
  public @Nullable T peek() {
    return isEmpty() ? null : next().items.peekFirst();
  }

  /** Takes what is next by turns, null when nothing waits. */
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
   * Makes room where there is none: takes the newest item of who has the most waiting, by cost.
   *
   * @param tenantId who wants the room
   * @param wanted the cost of what that tenant would add
   * @return null when nobody has more than that tenant would have then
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

  /** Removes what the test is true for; it is asked once for each item. */
  public void removeIf(Predicate<T> test) {
    Iterator<Line<T>> each = turns.iterator();
    while (each.hasNext()) {
      Line<T> line = each.next();
      line.items.removeIf(
          item -> {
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
