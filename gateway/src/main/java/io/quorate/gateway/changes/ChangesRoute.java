package io.quorate.gateway.changes;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.kv.NewestChanges;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.ChangeMark;
import io.quorate.proto.op.ChangeQuery;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.time.TimeText;
import io.quorate.proto.time.Timestamps;
import io.quorate.runtime.fair.Work;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** {@code GET /v1/changes?prefix=P}: the changes of a prefix, newest first. */
public record ChangesRoute(DataPlane plane) {
  private static final Set<String> PARAMETERS =
      Set.of("prefix", "deleted", "since", "limit", "page_token");
  private static final int DEFAULT_LIMIT = 100;

  /** A search holds its selection and one group's reply. */
  private static final int SEARCH_BYTES = 2 * NewestChanges.MAX_BYTES;

  /** What counts as one more request for the rate limit, as in a search of keys. */
  private static final long WORK_PER_REQUEST = 4_000L * Work.VISITED_ROW;

  /**
   * Handles a GET or HEAD.
   *
   * @throws QuorateException if the request is invalid or not authorized
   */
  public void handle(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    RawQuery parameters = exchange.query(PARAMETERS);
    byte[] prefix =
        Keys.checkBound(Objects.requireNonNullElse(parameters.bytes("prefix"), new byte[0]));
    Authorizer.requireRead(caller, prefix, KeyPrefix.end(prefix));
    boolean onlyDeletions = parameters.flag("deleted");
    int tenantId = caller.tenantId();
    int fingerprint = ChangeToken.fingerprint(tenantId, prefix, onlyDeletions);
    ChangeToken from = start(parameters, fingerprint);
    int limit = (int) parameters.number("limit", 1, ChangeQuery.MAX_LIMIT, DEFAULT_LIMIT);
    ChangeQuery query = new ChangeQuery(prefix, onlyDeletions, from.sinceMs(), from.after(), limit);
    if (!plane.dispatcher().routing().table().hasChangeSearch()) {
      throw ErrorCode.UNAVAILABLE.error(
          "can't list the changes of a prefix until all nodes are upgraded; finish the upgrade");
    }
    BufferBudget.Share buffers = plane.answers().of(tenantId);
    if (!buffers.reserve(SEARCH_BYTES)) {
      throw ErrorCode.OVERLOADED.error("too many scans in progress at this gateway; retry later");
    }
    long deadlineNanos = plane.deadline();
    plane
        .dispatcher()
        .retryStale(
            tenantId, deadlineNanos, () -> search(exchange, tenantId, query, from, deadlineNanos))
        .compose(result -> plane.toSerializeReserved(tenantId, result.changes().entries(), result))
        .andThen(ended -> buffers.release(SEARCH_BYTES))
        .onComplete(result -> send(exchange, result, from.sinceMs(), fingerprint), exchange::fail);
  }

  private ChangeToken start(RawQuery parameters, int fingerprint) {
    String since = parameters.text("since");
    long sinceMs =
        since == null
            ? 0
            : TimeText.parse("since", since, plane.dispatcher().timer().clusterTimeMs())
                .toEpochMilli();
    String token = parameters.text("page_token");
    return token == null
        ? new ChangeToken(Math.max(0, sinceMs), ChangeMark.START, Map.of())
        : ChangeToken.parse(token, fingerprint);
  }

  private Future<ChangeSearch.Result> search(
      Exchange exchange, int tenantId, ChangeQuery query, ChangeToken from, long deadlineNanos) {
    Dispatcher dispatcher = plane.dispatcher();
    long endNanos = plane.halfwayTo(deadlineNanos);
    // A former owner that is down must leave time for the other groups.
    ChangeSearch search =
        new ChangeSearch(
            dispatcher.routing().table(),
            tenantId,
            query,
            (group, step) ->
                dispatcher.scan(
                    group,
                    step,
                    false,
                    step.epoch() == ReadOperation.FORMER_OWNER
                        ? plane.halfwayTo(endNanos)
                        : deadlineNanos),
            () -> exchange.open() && plane.nanoTime() - endNanos < 0);
    return search
        .run(from.revisions())
        .andThen(
            ended -> plane.rateLimit().more(tenantId, (int) (search.work() / WORK_PER_REQUEST)));
  }

  private void send(Exchange exchange, ChangeSearch.Result result, long sinceMs, int fingerprint) {
    ChangeListing page = ChangeListing.of(result.changes());
    plane.object(
        exchange,
        128 * (1 + page.entries().size()),
        (out, json) -> {
          page.writeItems(out, json);
          json.writeStringField("complete_since", Timestamps.of(result.completeSinceMs()));
          json.writeBooleanField("partial", result.isPartial());
          if (page.hasMore()) {
            json.writeStringField(
                "next_page_token",
                new ChangeToken(sinceMs, page.end(), result.revisions()).text(fingerprint));
          }
        });
  }
}
