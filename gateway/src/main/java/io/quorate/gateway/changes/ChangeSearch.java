package io.quorate.gateway.changes;

import io.quorate.model.kv.NewestChanges;
import io.quorate.model.routing.GroupRoute;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ChangeCursor;
import io.quorate.proto.op.ChangeQuery;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Finds one page of a prefix's changes. It searches the history windows of the current and former
 * owners, and then, unless they fill the page, the current and kept versions. The groups take
 * turns, with one step in flight. For one request, on its event loop.
 */
final class ChangeSearch {
  /** The budget of each of the two phases: about 200,000 rows with short keys. */
  static final long MAX_WORK = 32 << 20;

  /** The least cost of a step, which bounds their number. */
  private static final long STEP_WORK = 16 << 10;

  private record Step(TenantRoute.GroupShards owner, long epoch, ChangeCursor cursor) {}

  /**
   * What a search has found.
   *
   * @param revisions for each group, the revision above which its history has nothing for later
   *     pages
   * @param completeSinceMs the time from which the history windows have every change
   * @param isPartial whether the search has ended at its budget, or without a former owner
   */
  record Result(
      NewestChanges changes,
      Map<String, Long> revisions,
      long completeSinceMs,
      boolean isPartial) {}

  private final BiFunction<GroupRoute, ReadOperation, Future<ReadResult>> send;
  private final BooleanSupplier hasTime;
  private final int tenantId;
  private final TenantRoute tenant;
  private final ChangeQuery query;
  private final NewestChanges found;
  private final Deque<Step> steps = new ArrayDeque<>();
  private final Map<String, Long> revisions = new HashMap<>();
  private long completeSinceMs;
  private long work;
  private boolean isPartial;

  ChangeSearch(
      RoutingTable table,
      int tenantId,
      ChangeQuery query,
      BiFunction<GroupRoute, ReadOperation, Future<ReadResult>> send,
      BooleanSupplier hasTime) {
    this.send = send;
    this.hasTime = hasTime;
    this.tenantId = tenantId;
    this.tenant = table.tenant(tenantId);
    this.query = query;
    this.found = new NewestChanges(query.limit());
    ShardLayout first = tenant.layout(new byte[0], new byte[0]);
    while (first.hasPrevious()) {
      first = first.previous();
    }
    this.completeSinceMs = Math.max(table.createdAtMs(tenantId), first.begunBy().getAtMs());
  }

  long work() {
    return work;
  }

  /** Searches below the {@link Result#revisions} of the previous page. */
  Future<Result> run(Map<String, Long> below) {
    tenant.groups().forEach(owner -> addWindow(owner, tenant.epoch(), Long.MAX_VALUE, below));
    tenant
        .formerOwners()
        .forEach(former ->
            addWindow(former.shards(), ReadOperation.FORMER_OWNER, former.lastRevision(), below));
    return drain()
        .compose(windows -> {
          if (isPartial || thresholdMs() < completeSinceMs) {
            tenant
                .groups()
                .forEach(owner ->
                    steps.add(
                        new Step(owner, tenant.epoch(), new ChangeCursor.InRows(new byte[0]))));
          }
          return drain();
        })
        .map(rows -> new Result(found, revisions, completeSinceMs, isPartial));
  }

  private void addWindow(
      TenantRoute.GroupShards owner, long epoch, long last, Map<String, Long> below) {
    long upTo = Math.min(last, below.getOrDefault(owner.groupId(), last));
    steps.add(new Step(owner, epoch, new ChangeCursor.InWindow(upTo, Long.MAX_VALUE)));
  }

  private long thresholdMs() {
    return Math.max(query.sinceMs(), found.thresholdMs());
  }

  /** Uses one promise, because a chain of thousands of futures would overflow the stack. */
  private Future<Void> drain() {
    Promise<Void> done = Promise.promise();
    next(work + MAX_WORK, done);
    return done.future();
  }

  private void next(long workLimit, Promise<Void> done) {
    if (steps.isEmpty() || work >= workLimit || !hasTime.getAsBoolean()) {
      steps.forEach(this::abandon);
      steps.clear();
      done.complete();
      return;
    }
    Step step = steps.remove();
    send.apply(
            step.owner().group(),
            new ReadOperation.FindChanges(
                tenantId,
                step.owner().shards(),
                step.epoch(),
                query.since(thresholdMs()),
                step.cursor()))
        .map(result -> Refusals.expect(ReadResult.FoundChanges.class, result))
        .onComplete(
            result -> {
              accept(step, result);
              next(workLimit, done);
            },
            failure -> {
              if (step.epoch() == ReadOperation.FORMER_OWNER
                  && failure instanceof QuorateException) {
                abandon(step);
                next(workLimit, done);
              } else {
                done.fail(failure);
              }
            });
  }

  private void accept(Step step, ReadResult.FoundChanges result) {
    work += Math.max(STEP_WORK, result.work());
    result.entries().forEach(found::add);
    completeSinceMs = Math.max(completeSinceMs, result.windowStartMs());
    if (step.cursor() instanceof ChangeCursor.InWindow) {
      revisions.merge(step.owner().groupId(), result.resumeAt(), Math::max);
    }
    if (!(result.next() instanceof ChangeCursor.AtEnd)) {
      steps.add(new Step(step.owner(), step.epoch(), result.next()));
    }
  }

  private void abandon(Step step) {
    isPartial = true;
    if (step.cursor() instanceof ChangeCursor.InWindow window) {
      revisions.merge(step.owner().groupId(), window.upTo(), Math::max);
    }
  }
}
