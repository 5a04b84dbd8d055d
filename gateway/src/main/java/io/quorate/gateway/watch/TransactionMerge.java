package io.quorate.gateway.watch;

import io.quorate.model.watch.Positions;
import io.quorate.model.watch.RevisionChanges;
import io.quorate.model.watch.WatchCursor;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.ReadResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Merges one page of each group into events that are whole transactions. It does no I/O.
 *
 * <p>It works towards a target position that has only whole transactions. All groups apply
 * transactions in the order of their ids. So the lowest pending id is complete once every group has
 * either reached the target or has a transaction as its next change. Parts are not counted, so a
 * part without watched keys is never waited for.
 */
final class TransactionMerge {
  private final WatchCursor from;
  private final Map<String, Long> target;
  private final List<Deque<RevisionChanges>> queues = new ArrayList<>();
  private final long[] readUpTo;
  private final List<RevisionChanges> events = new ArrayList<>();
  private Positions at;

  /**
   * Prepares one step.
   *
   * @param target revisions by group, in the newest layout that the cursor knows
   */
  TransactionMerge(WatchCursor from, Map<String, Long> target) {
    this.from = from;
    this.target = target;
    this.at = from.at();
    this.readUpTo = at.revisions().clone();
    at.groups().forEach(group -> queues.add(new ArrayDeque<>()));
  }

  /** The indexes of the groups that have not been read up to the target. */
  List<Integer> unread() {
    return IntStream.range(0, at.count()).filter(this::isUnread).boxed().toList();
  }

  /** Adds a group's page, which may begin before the cursor and end after the target. */
  void add(int part, ReadResult.Changed page) {
    ReadResult.Changed wanted = page.until(limit(part));
    RevisionChanges.split(at, part, wanted).stream()
        .filter(event -> event.revision() > at.at(part))
        .forEach(queues.get(part)::add);
    readUpTo[part] = Math.max(readUpTo[part], wanted.upTo());
  }

  /** Returns the events that are complete. The next step reads the others again. */
  WatchPage merge() {
    do {
      IntStream.range(0, at.count()).forEach(this::takeLocalChanges);
    } while (!isAtMove() && takeTransaction());
    return new WatchPage(from.at(), at, events);
  }

  private long limit(int part) {
    String groupId = at.group(part);
    long beforeMove = from.layout().lastRevision(groupId);
    return beforeMove != Long.MAX_VALUE ? beforeMove : Objects.requireNonNull(target.get(groupId));
  }

  private boolean isUnread(int part) {
    return readUpTo[part] < limit(part);
  }

  /** No transaction straddles a move, but the next one may have parts in the next layout. */
  private boolean isAtMove() {
    return !from.layout().isCurrent() && new WatchCursor(from.layout(), at).drainingPart() < 0;
  }

  private void takeLocalChanges(int part) {
    Deque<RevisionChanges> queue = queues.get(part);
    while (!queue.isEmpty() && queue.element().transaction() == null) {
      RevisionChanges event = queue.remove();
      at = at.with(part, event.revision());
      events.add(event.withPosition(at));
    }
    if (queue.isEmpty()) {
      at = at.with(part, readUpTo[part]);
    }
  }

  private boolean takeTransaction() {
    List<RevisionChanges> heads =
        queues.stream().flatMap(queue -> queue.stream().limit(1)).toList();
    if (heads.isEmpty() || unread().stream().anyMatch(part -> queues.get(part).isEmpty())) {
      return false;
    }
    RevisionChanges first = Collections.min(heads, Comparator.comparingLong(TransactionMerge::id));
    List<Change> changes = new ArrayList<>();
    for (RevisionChanges head : heads) {
      if (id(head) == id(first)) {
        changes.addAll(queues.get(head.part()).remove().changes());
        at = at.with(head.part(), head.revision());
      }
    }
    changes.sort(Comparator.comparing(Change::key, Arrays::compareUnsigned));
    events.add(
        new RevisionChanges(first.part(), first.revision(), at, changes, first.transaction()));
    return true;
  }

  private static long id(RevisionChanges part) {
    return Objects.requireNonNull(part.transaction()).transactionId();
  }
}
