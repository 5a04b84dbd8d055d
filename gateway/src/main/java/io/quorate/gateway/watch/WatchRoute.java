package io.quorate.gateway.watch;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.proto.error.QuorateException.invalidField;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.gateway.scan.ScanRoute;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.scan.ScanRange;
import io.quorate.model.watch.WatchStart;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Keys;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import java.util.Set;

/** {@code GET /v1/watch}: changes as server-sent events. */
public record WatchRoute(DataPlane plane, WatchHub hub) {
  private static final String LAST_EVENT_ID = "Last-Event-ID";
  private static final Set<String> PARAMETERS =
      Set.of(
          "key",
          "prefix",
          "start",
          "end",
          "after",
          "start_revision",
          "previous",
          "filter",
          "transactions",
          "atomic");

  /**
   * Handles GET and HEAD.
   *
   * @throws QuorateException if the request is invalid or not authorized
   */
  public void handle(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    RawQuery query = exchange.query(PARAMETERS);
    WatchedKeys keys = keys(caller.tenantId(), query);
    Authorizer.requireRead(caller, keys.start(), keys.end());
    Runnable access = () -> plane.requireStillReads(caller, exchange, keys.start(), keys.end());
    WatchStart start = start(exchange.request(), query);
    SseSink sink = new SseSink(exchange, hub.budget().of(caller.tenantId()));
    Future<?> opened =
        query.flag("atomic")
            ? hub.openAtomic(keys, start, access, sink)
            : hub.open(keys, start, access, sink);
    opened.onFailure(exchange::fail);
  }

  private static WatchedKeys keys(int tenantId, RawQuery query) {
    byte[] key = query.bytes("key");
    ScanRange range = ScanRoute.range(query, false, false);
    if (key == null) {
      return new WatchedKeys(tenantId, range.start(), range.end(), filter(query));
    }
    if (range.start().length > 0 || range.end().length > 0) {
      throw invalid("watch one of: 'key', 'prefix', or a range of 'start' and 'end'");
    }
    return WatchedKeys.ofKey(tenantId, Keys.check(key), filter(query));
  }

  private static ChangeFilter filter(RawQuery query) {
    boolean previous = query.flag("previous");
    boolean transactions = query.flag("transactions");
    String filter = query.text("filter");
    if (filter == null) {
      return new ChangeFilter(true, true, previous, transactions, false);
    }
    return switch (filter) {
      case "put" -> new ChangeFilter(true, false, previous, transactions, false);
      case "delete" -> new ChangeFilter(false, true, previous, transactions, false);
      default ->
          throw invalidField("filter", "must be put or delete: the kind of event to receive");
    };
  }

  /** Last-Event-ID overrides the query: a reconnecting browser sends it with the original URL. */
  private static WatchStart start(HttpServerRequest request, RawQuery query) {
    String last = request.getHeader(LAST_EVENT_ID);
    String after = query.text("after");
    long revision = query.number("start_revision", 1, Long.MAX_VALUE, 0);
    if (after != null && revision > 0) {
      throw invalidField("after", "excludes 'start_revision'");
    }
    if (last != null && !last.isEmpty()) {
      return new WatchStart.Resume(last);
    }
    if (after != null) {
      return new WatchStart.Resume(after);
    }
    return revision > 0 ? new WatchStart.FromRevision(revision) : new WatchStart.Now();
  }
}
