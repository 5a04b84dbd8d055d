package io.quorate.gateway.kv;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.gateway.problem.Problems;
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
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * {@code DELETE /v1/kv?prefix=P&confirm=P}: a {@link RangeDeletion} of keys. A failure reports how
 * many keys are known to be deleted; a retry deletes the rest. It does not wait for its audit line,
 * so it works without the catalog.
 */
public record PrefixDeletion(DataPlane plane, RangeDeletionJournal journal, int timeoutMs) {
  private static final Set<String> PARAMETERS = Set.of("prefix", "confirm");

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
    if (query.ambiguous().containsAll(PARAMETERS)) {
      throw invalid(
          "nothing was deleted: the + in the prefix can mean a plus sign or a space; "
              + RawQuery.PLUS_REMEDY);
    }
    ScanRange range = ScanRange.ofPrefix(prefix, true, false);
    Authorizer.requireWrite(caller, range.start(), range.end());
    TenantRoute tenant = plane.dispatcher().routing().table().tenant(caller.tenantId());
    long receivedMs = plane.dispatcher().timer().clusterTimeMs();
    RequestKey requestKey = RequestKey.of(caller, exchange);
    Actor actor = KeyEvents.actor(caller, exchange.request().remoteAddress());
    UndoPosition undo = new UndoPosition();
    RangeDeletion deletion =
        new RangeDeletion(
            plane,
            exchange,
            requestKey::part,
            new KeyRange(range.start(), range.end()),
            (step, shard) -> undo.add(shard, step));
    deletion
        .run(0, tenant.shards(), timeoutMs)
        .map(finished ->
            undo.revisions(
                Objects.requireNonNullElse(
                    plane.dispatcher().routing().table().find(caller.tenantId()), tenant)))
        .andThen(ended -> {
          String result = ended.succeeded() ? "ok" : Problems.codeOf(ended.cause()).code();
          journal.prefixDeleted(
              actor,
              prefix,
              result,
              deletion.deleted(),
              new PriorState(receivedMs, ended.succeeded() ? ended.result() : Map.of()));
        })
        .onComplete(
            revisions -> respond(exchange, deletion.deleted(), revisions),
            failure -> fail(exchange, deletion.deleted(), Problems.errorOf(failure)));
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

  private static void respond(Exchange exchange, long deleted, Map<String, Long> revisionsBefore) {
    if (exchange.open()) {
      exchange.response().putHeader("Quorate-Undo-Position", Positions.of(revisionsBefore).text());
    }
    exchange.json(new JsonObject().put("deleted", deleted));
  }

  private static void fail(Exchange exchange, long deleted, QuorateException error) {
    exchange.problem(
        error.code(),
        error.detail() + "; " + deleted + " or more keys were deleted; retry for the rest",
        new JsonObject().put("deleted", deleted));
  }
}
