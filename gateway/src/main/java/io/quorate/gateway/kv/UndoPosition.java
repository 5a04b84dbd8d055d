package io.quorate.gateway.kv;

import io.quorate.internal.v1.Handover;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.op.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds the revisions that precede all steps of a deletion. If shards move meanwhile, these are
 * revisions from before the move, because a later position would lack the keys that the source has
 * deleted. Not thread-safe.
 */
final class UndoPosition {
  private final Map<Integer, Outcome.Deleted> firstSteps = new HashMap<>();

  void add(int shard, Outcome.Deleted step) {
    firstSteps.putIfAbsent(shard, step);
  }

  /**
   * @param tenant at least as new as the routes of all steps
   */
  Map<String, Long> revisions(TenantRoute tenant) {
    Map<String, Long> before = new HashMap<>();
    Set<Handover> later = new HashSet<>();
    firstSteps.forEach((shard, step) -> {
      ShardLayout then = tenant.layout(shard);
      while (then.hasPrevious() && step.revision() < then.begunBy().getTargetRevision()) {
        later.add(then.begunBy());
        then = then.previous();
      }
      long revision = step.count() == 0 ? step.revision() : step.revision() - 1;
      before.merge(then.groupIds().get(0), revision, Math::min);
    });
    ShardLayout first = tenant.layout(-1);
    while (!later.isEmpty() && first.hasPrevious()) {
      later.remove(first.begunBy());
      first = first.previous();
    }
    Map<String, Long> position = new HashMap<>();
    for (String groupId : first.groupIds()) {
      position.put(
          groupId,
          Math.min(before.getOrDefault(groupId, Long.MAX_VALUE), first.lastRevision(groupId)));
    }
    return position;
  }
}
