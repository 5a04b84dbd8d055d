package io.quorate.storage.data.group;

import io.quorate.storage.data.apply.state.HistoryHold;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.Command.CompactKeyspace;
import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.HistoryUsage;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides whose history is compacted when a group's history exceeds its byte limit. The largest
 * keyspaces are cut to one size, so a tenant that uses less than that size loses nothing.
 *
 * <p>Deduplication, expiry and lease records count as keyspaces of their own, so they cost no
 * tenant its history. The group's other records, such as the time marks, are compacted only with
 * the whole group, and only if they take half of the limit themselves.
 *
 * @param usage by keyspace
 */
record HistoryShares(SortedMap<Long, HistoryUsage> usage, CompactRevisions compact) {
  /** The bytes of each keyspace that are not compacted. */
  SortedMap<Long, Long> bytes() {
    SortedMap<Long, Long> bytes = new TreeMap<>();
    usage.forEach((keyspace, used) -> bytes.put(keyspace, used.bytesAfter(compact.of(keyspace))));
    bytes.values().removeIf(left -> left == 0);
    return bytes;
  }

  long totalBytes() {
    return bytes().values().stream().mapToLong(Long::longValue).sum();
  }

  /** The group's compact revision that meets a limit if no keyspace can be compacted by itself. */
  long groupRevisionFor(long limitBytes) {
    return HistoryUsage.sum(usage.values()).compactRevisionFor(limitBytes);
  }

  /** The bytes that no compaction can drop because of a hold. */
  long bytesKeptBy(HistoryHold hold) {
    return usage.entrySet().stream()
        .filter(used -> hold.keyspaces().test(used.getKey()))
        .mapToLong(used ->
            used.getValue().bytesAfter(Math.max(hold.revision(), compact.of(used.getKey()))))
        .sum();
  }

  /**
   * The commands that bring the history down to a limit, as far as the holds allow.
   *
   * @param maxRevision no command compacts beyond this revision
   */
  List<Command> compactions(long limitBytes, long maxRevision, List<HistoryHold> holds) {
    if (totalBytes() <= limitBytes) {
      return List.of();
    }
    SortedMap<Long, Long> separate = bytes();
    separate.keySet().removeIf(keyspace -> !CompactKeyspace.isAllowedFor(keyspace));
    SortedMap<Long, HistoryUsage> others = new TreeMap<>(usage);
    others.keySet().removeIf(CompactKeyspace::isAllowedFor);
    HistoryUsage shared = HistoryUsage.sum(others.values());
    long separateBytes = separate.values().stream().mapToLong(Long::longValue).sum();
    long sharedLimit = Math.max(limitBytes / 2, limitBytes - separateBytes);

    List<Command> commands = new ArrayList<>();
    long groupRevision =
        HistoryHold.limit(holds, Math.min(maxRevision, shared.compactRevisionFor(sharedLimit)));
    if (groupRevision > compact.group()) {
      commands.add(new Command.Compact(groupRevision));
    }
    long sharedBytes = Math.min(sharedLimit, shared.bytesAfter(compact.group()));
    long cap = HistoryBudget.cap(separate.values(), limitBytes - sharedBytes);
    usage.forEach((keyspace, used) -> {
      if (separate.getOrDefault(keyspace, 0L) > cap) {
        long revision =
            HistoryHold.limit(holds, keyspace, Math.min(maxRevision, used.compactRevisionFor(cap)));
        if (revision > compact.of(keyspace)) {
          commands.add(new CompactKeyspace(keyspace, revision));
        }
      }
    });
    return List.copyOf(commands);
  }
}
