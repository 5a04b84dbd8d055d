package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.gateway.kv.DeletionJob.Deleted;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.scan.WholePosition;
import io.quorate.internal.v1.Actor;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.audit.PriorState;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.model.routing.TenantRoute;
import io.quorate.model.scan.ScanRange;
import io.quorate.model.watch.Positions;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.op.StepResult;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code DELETE /v1/kv?prefix=P&confirm=P}: deletes all keys of a prefix in one step, by a
 * transaction or else by a {@link DeletionJob}. With {@code online}, it is a {@link RangeDeletion}
 * instead, whose failure reports how many keys are known to be deleted. It does not wait for its
 * audit line, so only the job needs the catalog.
 */
public record PrefixDeletion(DataPlane plane, RangeDeletionJournal journal, DeletionJob jobs) {
  private static final Logger LOG = LoggerFactory.getLogger(PrefixDeletion.class);
  private static final Set<String> PARAMETERS = Set.of("prefix", "confirm", "online");

  /** The confirmation for an empty prefix, which matches every key of the tenant. */
  private static final String ALL = "*";

  /**
   * Handles a DELETE.
   *
   * @throws QuorateException if the request is invalid or not authorized
   */
  public void handle(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    RawQuery query = exchange.query(PARAMETERS);
    byte[] prefix = query.bytes("prefix");
    if (prefix == null) {
      throw invalid("name a key in the path, or a prefix in the query");
    }
    requireConfirmation(prefix, query);
    if (query.ambiguous().containsAll(Set.of("prefix", "confirm"))) {
      throw invalid(
          "nothing was deleted: the + in the prefix can mean a plus sign or a space; "
              + RawQuery.PLUS_REMEDY);
    }
    ScanRange range = ScanRange.ofPrefix(prefix, true, false);
    Authorizer.requireWrite(caller, range.start(), range.end());
    long receivedMs = plane.dispatcher().timer().clusterTimeMs();
    RequestKey request = RequestKey.of(caller, exchange);
    Actor actor = KeyEvents.actor(caller, exchange.request().remoteAddress());
    KeyRange keys = new KeyRange(range.start(), range.end());
    UndoPosition undo = new UndoPosition();
    RangeDeletion steps =
        new RangeDeletion(
            plane, exchange, request::part, keys, (step, shard) -> undo.add(shard, step));
    boolean isOnline =
        query.flag("online") || !plane.dispatcher().routing().table().hasSafeDefaults();
    Future<Deleted> deletion =
        isOnline
            ? steps
                .run(0, route(request).shards(), jobs.timeoutMs())
                .map(_ -> new Deleted(steps.deleted(), undo.revisions(route(request))))
            : transact(request, keys)
                .recover(failure ->
                    DeletionJob.isTooLarge(failure)
                        ? jobs.run(actor, request, keys)
                        : Future.failedFuture(failure));
    deletion.onComplete(
        done -> {
          journal.prefixDeleted(
              actor, prefix, "ok", done.keys(), new PriorState(receivedMs, done.before()));
          respond(exchange, done);
        },
        failure -> {
          QuorateException error = Problems.errorOf(failure);
          journal.prefixDeleted(
              actor,
              prefix,
              error.code().code(),
              steps.deleted(),
              new PriorState(receivedMs, Map.of()));
          exchange.problem(
              error.code(),
              error.detail()
                  + (isOnline
                      ? "; " + steps.deleted() + " or more keys were deleted; retry for the rest"
                      : ""),
              new JsonObject().put("deleted", steps.deleted()));
        });
  }

  private TenantRoute route(RequestKey request) {
    return plane.dispatcher().routing().table().tenant(request.tenantId());
  }

  private Future<Deleted> transact(RequestKey request, KeyRange keys) {
    Txn txn =
        new Txn(
            List.of(), List.of(new TxnStep.DeleteRange(keys.start(), keys.end(), true)), List.of());
    return plane
        .dispatcher()
        .transact(request.only(), txn, plane.deadline())
        .map(Refusals::committed)
        .compose(committed -> {
          int count =
              Math.toIntExact(((StepResult.Deleted) committed.results().getFirst()).count());
          return Future.succeededFuture()
              .compose(_ -> before(request, txn, committed, count))
              .otherwise(failure -> {
                LOG.debug(
                    "position before a deletion not found tenant={}", request.tenantId(), failure);
                return Map.of();
              })
              .map(position -> new Deleted(count, position));
        });
  }

  /** Each group's last revision without a committed transaction. */
  private Future<Map<String, Long>> before(
      RequestKey request, Txn txn, Outcome.Committed committed, int count) {
    TenantRoute tenant = route(request);
    if (committed.transactionId() != 0) {
      return new WholePosition(
              plane.dispatcher(), request.tenantId(), tenant.layout(-1), plane.deadline())
          .without(committed.transactionId());
    }
    UndoPosition undo = new UndoPosition();
    txn.shards(tenant.shards()).stream()
        .forEach(shard -> undo.add(shard, new Outcome.Deleted(committed.revision(), count, false)));
    Map<String, Long> position = undo.revisions(tenant);
    // A prefix with a tag is in one shard, and the other groups have no revision here.
    position.values().removeIf(revision -> revision == Long.MAX_VALUE);
    return Future.succeededFuture(position);
  }

  private static void requireConfirmation(byte[] prefix, RawQuery query) {
    byte[] confirm = query.bytes("confirm");
    boolean confirmed =
        prefix.length == 0 ? ALL.equals(query.text("confirm")) : Arrays.equals(prefix, confirm);
    if (!confirmed) {
      throw ErrorCode.CONFIRMATION_NEEDED.error(
          prefix.length == 0
              ? "the prefix is empty: this deletes every key; repeat it with confirm=*"
              : "this deletes every key with the prefix; repeat the prefix as 'confirm'");
    }
  }

  private static void respond(Exchange exchange, Deleted done) {
    if (exchange.open() && !done.before().isEmpty()) {
      exchange.response().putHeader("Quorate-Undo-Position", Positions.of(done.before()).text());
    }
    exchange.json(new JsonObject().put("deleted", done.keys()));
  }
}
