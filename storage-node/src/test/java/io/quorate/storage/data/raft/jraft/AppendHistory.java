package io.quorate.storage.data.raft.jraft;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that the operations on a replicated list are linearizable. Each write appends a unique
 * value, so the list itself is the only possible order, and no search is needed. It remains to
 * check that all replicas have the same list, and that no operation is ordered before one that had
 * completed when it began. Thread-safe.
 */
final class AppendHistory {
  private final Consumer<String> violations;
  private final Map<Long, String> values = new HashMap<>();
  private final Map<String, Long> positions = new HashMap<>();
  private final Map<String, Long> lengthsAtStart = new HashMap<>();
  private final Set<String> rejected = new HashSet<>();
  private long completedLength;
  private long writes;
  private long reads;

  AppendHistory(Consumer<String> violations) {
    this.violations = violations;
  }

  /** Begins a write, and returns its value. */
  synchronized String beginWrite() {
    String value = "w" + lengthsAtStart.size();
    lengthsAtStart.put(value, completedLength);
    return value;
  }

  /** Records that some replica has appended a value. Positions start at 1. */
  synchronized void applied(long position, String value) {
    String other = values.putIfAbsent(position, value);
    check(other == null || other.equals(value), "replicas differ at position " + position);
    Long earlier = positions.putIfAbsent(value, position);
    check(earlier == null || earlier == position, value + " was applied at two positions");
    check(position > lengthsAtStart.get(value), value + " precedes an earlier operation");
    check(!rejected.contains(value), value + " was rejected and applied");
  }

  synchronized void acknowledged(String value) {
    completedLength = Math.max(completedLength, positions.get(value));
    writes++;
  }

  synchronized void rejected(String value) {
    rejected.add(value);
    check(!positions.containsKey(value), value + " was applied and rejected");
  }

  /** Begins a read, and returns the least length that it may see. */
  synchronized long beginRead() {
    return completedLength;
  }

  synchronized void read(String nodeId, long leastLength, long length) {
    check(
        length >= leastLength,
        "stale read: " + nodeId + " returned " + length + " of " + leastLength + " values");
    completedLength = Math.max(completedLength, length);
    reads++;
  }

  /** Checks the list of a replica that has caught up, which may come from a snapshot. */
  synchronized void checkFinal(String nodeId, long leastLength, List<String> list) {
    check(list.size() >= leastLength, nodeId + " has lost acknowledged writes");
    for (int i = 0; i < list.size(); i++) {
      check(list.get(i).equals(values.get(i + 1L)), nodeId + " has another list");
    }
  }

  synchronized long writes() {
    return writes;
  }

  synchronized long reads() {
    return reads;
  }

  private void check(boolean holds, String violation) {
    if (!holds) {
      violations.accept(violation);
    }
  }
}
