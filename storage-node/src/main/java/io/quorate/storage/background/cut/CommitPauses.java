package io.quorate.storage.background.cut;

import io.quorate.internal.v1.ObserveRequest;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.storage.data.apply.state.OpenTransactions;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.LockQueue;
import io.quorate.storage.data.group.LockWait;
import io.quorate.storage.data.group.TaskTimer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * The pauses of commits that cuts have at this node's leaders. Each ends by itself.
 *
 * <p>A pause joins a running one that covers it. Behind that one, it would first wait for all the
 * commits that were held back. Only a pause that has not joined another can be joined, so commits
 * wait for two pauses at most. Thread-safe and non-blocking.
 */
final class CommitPauses {
  static final int MIN_DRAIN_MS = 250;
  private static final int MAX_DRAIN_MS =
      MIN_DRAIN_MS + RoundTimes.DRAIN_ROUNDS * RoundTimes.MAX_ROUND_MS;

  /** With a second drain time, this leaves a cut enough for its two rounds. */
  private static final int ROUNDS_MS = 400;

  private final StuckCommits stuck;

  // Guarded by this.
  private final Map<Key, Place> pauses = new HashMap<>();

  private record Key(long holdId, String groupId) {}

  /** A place in a group's queue, and the pause that took it. */
  private record Place(Key first, Group group, LockWait request, LockQueue.Ticket ticket) {
    boolean covers(Group other, int tenantId, List<String> groupIds) {
      return group.equals(other)
          && (request.tenantId() == 0 || request.tenantId() == tenantId)
          && groupIds.stream()
              .allMatch(id -> id.equals(CatalogKeys.GROUP) || request.groups().contains(id));
    }
  }

  CommitPauses(StuckCommits stuck) {
    this.stuck = stuck;
  }

  /** Completes when the committed transactions are applied in all groups, or are marked stuck. */
  CompletionStage<?> begin(Group group, ObserveRequest request) {
    Key key = new Key(request.getHoldId(), group.groupId());
    int tenantId = request.getTenantId();
    List<String> cutGroups = request.getCutGroupsList();
    int drainMs = Math.max(MIN_DRAIN_MS, Math.min(request.getDrainMs(), MAX_DRAIN_MS));
    LockQueue.Ticket ticket = enter(key, group, tenantId, cutGroups);
    TaskTimer timer = group.clock().timer();
    timer.after(2L * drainMs + ROUNDS_MS, () -> end(key.holdId(), key.groupId()));
    return ticket
        .turn()
        .acceptEither(
            timer.delay(drainMs).thenApply(due -> false),
            isDrained -> {
              if (!isDrained) {
                OpenTransactions open = group.machine().transactions();
                stuck.mark(group.groupId(), open, open.oldestRecordsWithin(tenantId, cutGroups));
              }
            });
  }

  private synchronized LockQueue.Ticket enter(
      Key key, Group group, int tenantId, List<String> cutGroups) {
    Place place = pauses.get(key);
    for (Map.Entry<Key, Place> running : pauses.entrySet()) {
      if (place == null
          && running.getKey().equals(running.getValue().first())
          && running.getValue().covers(group, tenantId, cutGroups)) {
        place = running.getValue();
      }
    }
    if (place == null) {
      OpenTransactions open = group.machine().transactions();
      Set<Integer> skipped = stuck.among(open.oldestRecordsWithin(tenantId, cutGroups)).keySet();
      LockWait request = LockWait.pause(tenantId, cutGroups, skipped);
      place = new Place(key, group, request, group.locks().enter(request));
    }
    pauses.put(key, place);
    return place.ticket();
  }

  /** Idempotent. */
  void end(long holdId, String groupId) {
    Place place;
    synchronized (this) {
      place = pauses.remove(new Key(holdId, groupId));
      if (place == null || pauses.containsValue(place)) {
        return;
      }
    }
    place.ticket().leave();
  }
}
