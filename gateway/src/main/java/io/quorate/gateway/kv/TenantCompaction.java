package io.quorate.gateway.kv;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.data.TenantWideWrite;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.routing.TenantRoute;
import io.quorate.model.routing.TenantRoute.FormerOwner;
import io.quorate.model.routing.TenantRoute.GroupShards;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Operation.Revise.Action;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Compacts a tenant's history in its groups, and in the groups that had its shards earlier. Each
 * group decides alone which part of its own history can be read. On its event loop only.
 *
 * @param action one of the compactions
 * @param revision from which on the history is kept; 0 for the current one
 * @param raiseTo a revision that the groups first move ahead to; 0 for none
 */
public record TenantCompaction(
    Dispatcher dispatcher,
    RequestKey requestKey,
    Action action,
    long revision,
    long raiseTo,
    long deadlineNanos)
    implements TenantWideWrite.Request {

  /** Returns for each group a revision from which on the tenant's keys can be read. */
  public Future<SortedMap<String, Long>> run() {
    return completed(new TenantWideWrite(dispatcher, requestKey, this, deadlineNanos).run())
        .map(outcomes -> {
          SortedMap<String, Long> revisions = new TreeMap<>();
          outcomes.forEach((groupId, outcome) ->
              revisions.put(groupId, revision == 0 ? revisionOf(outcome) : revision));
          return revisions;
        });
  }

  /**
   * Passes a compaction at a given revision on to the former owners, once the current owner has
   * checked that revision. That is harmless to repeat, and an earlier attempt may have failed
   * between the two steps.
   */
  public <T> Future<T> completed(Future<T> atOwner) {
    return atOwner.transform(ended ->
        revision != 0
                && (ended.succeeded()
                    || Problems.codeOf(ended.cause()) == ErrorCode.REVISION_COMPACTED)
            ? dispatcher
                .retryStale(
                    requestKey.tenantId(), deadlineNanos, () -> compactFormerOwners(route()))
                .recover(failure -> Future.failedFuture(incomplete(failure)))
                .compose(all -> atOwner)
            : atOwner);
  }

  private static QuorateException incomplete(Throwable failure) {
    return ErrorCode.OUTCOME_UNKNOWN.error(
        "a group that had the tenant's keys earlier has not compacted them: %s; repeat the request"
            .formatted(Problems.errorOf(failure).detail()),
        failure);
  }

  private TenantRoute route() {
    return dispatcher.routing().table().tenant(requestKey.tenantId());
  }

  @Override
  public Operation at(int shard) {
    return new Operation.Revise(requestKey.tenantId(), shard, 0, action, revision);
  }

  @Override
  public boolean prepares(TenantRoute route) {
    return revision == 0 && route.hasMoved();
  }

  @Override
  public Future<?> prepare(TenantRoute route) {
    if (revision == 0) {
      return raise(route).compose(raised -> compactFormerOwners(route));
    } else if (route.groups().size() > 1) {
      throw QuorateException.invalid(
          "the tenant is in several groups, and each counts its own revisions; leave 'revision' out");
    }
    return Future.succeededFuture();
  }

  private Future<?> raise(TenantRoute route) {
    List<Future<Long>> replies = new ArrayList<>();
    for (GroupShards group : raiseTo == 0 ? List.<GroupShards>of() : route.groups()) {
      int tenantId = requestKey.tenantId();
      Operation raise = new Operation.Revise(tenantId, group.shards()[0], 0, Action.RAISE, raiseTo);
      replies.add(
          dispatcher
              .write(WriteOrigin.of(tenantId), raise, deadlineNanos)
              .map(TenantCompaction::revisionOf));
    }
    return Future.all(replies);
  }

  private Future<Void> compactFormerOwners(TenantRoute route) {
    Set<String> done = new HashSet<>(route.groups().stream().map(GroupShards::groupId).toList());
    List<Future<Outcome>> replies = new ArrayList<>();
    for (FormerOwner former : route.formerOwners()) {
      if (done.add(former.shards().groupId())) {
        // No further, since the group's later revisions may be those of another owner too.
        long all = former.lastRevision() + 1;
        long upTo = revision == 0 ? all : Math.min(revision, all);
        replies.add(
            dispatcher
                .compactAtFormerOwner(
                    requestKey.tenantId(), former.shards(), action, upTo, deadlineNanos)
                .map(TenantCompaction::requireCompacted));
      }
    }
    return Future.all(replies).mapEmpty();
  }

  static Outcome requireCompacted(Outcome outcome) {
    if (!(outcome instanceof Outcome.Refused refused)
        || refused.code() == ErrorCode.REVISION_COMPACTED) {
      return outcome;
    }
    throw refused.code() == ErrorCode.REVISION_IN_FUTURE
        ? ErrorCode.STALE_EPOCH.error("a former group of the tenant is still in a handover")
        : Refusals.of(outcome);
  }

  static long revisionOf(Outcome outcome) {
    return Refusals.expect(Outcome.Revised.class, outcome).revision();
  }
}
